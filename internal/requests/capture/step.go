package capture

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/httpfile"
)

// A step is a successful exchange with the service.
type step struct {
	Exchange
	position int
	url      *url.URL
	resource string // the last name in its path: "comments" for /posts/1/comments/2

	location string // the absolute URL to which it redirects
	follows  *step  // the redirect that caused it
	followed bool
	repeated bool // it is a read that was sent before
	needed   bool // a later step uses its response

	cookies []*http.Cookie // those that the jar does not supply
	ownJar  bool           // it is from another client than the one whose cookies are in the jar

	written *httpfile.Request
}

// kept reports whether s is in the list. If a redirect is needed, it is not followed, and its target
// is a request of its own.
func (s *step) kept() bool {
	if s.follows != nil {
		return s.needed || s.follows.needed
	}
	return s.needed || !s.repeated
}

func (s *step) writes() bool {
	return s.Request.Method != http.MethodGet && s.Request.Method != http.MethodHead
}

// nextMethod returns the method with which a hunt follows the redirect of s.
func (s *step) nextMethod() string {
	if s.Request.BecomesGet(s.Response.Status) {
		return http.MethodGet
	}
	return s.Request.Method
}

var (
	assetPath      = regexp.MustCompile(`(?i)\.(m?js|css|map|ico|png|jpe?g|gif|svg|webp|avif|woff2?|[ot]tf|wasm|webmanifest)$|/manifest\.json$`)
	assetType      = regexp.MustCompile(`^(image|font|audio|video)/|^text/(css|event-stream)|javascript`)
	trackingCookie = regexp.MustCompile(`^(_ga|_gid|_gcl|_fbp|_pk_|_hj|ajs_|mp_|ph_)`)
)

// selectSteps drops the exchanges that cannot be of use.
func selectSteps(exchanges []Exchange) (steps []*step, warnings []string) {
	byHost, activity, seen := map[string][]*step{}, map[string]int{}, map[string]bool{}
	for _, x := range exchanges {
		u, err := url.Parse(x.Request.URL)
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || x.Request.Method == http.MethodOptions {
			continue
		}
		s := &step{Exchange: x, url: u, resource: resource(u.Path)}
		asset := assetPath.MatchString(u.Path) || assetType.MatchString(x.Response.Header.Get("Content-Type"))
		if !x.Response.OK() || x.Response.Status < http.StatusOK || asset && !s.writes() {
			continue
		}
		byHost[u.Host] = append(byHost[u.Host], s)
		// A tracker receives many requests, but of one kind.
		if kind := x.Request.Method + " " + u.Host + " " + s.resource; !seen[kind] {
			seen[kind] = true
			activity[u.Host]++
			if s.writes() {
				activity[u.Host] += 3
			}
		}
	}
	hosts := slices.Sorted(maps.Keys(byHost))
	if len(hosts) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(hosts, func(a, b string) int { return activity[b] - activity[a] })
	if len(hosts) > 1 {
		warnings = append(warnings, text.OneLine(fmt.Sprintf("kept the requests to %s, and dropped those to %s", hosts[0], text.List(hosts[1:]))))
	}
	steps = byHost[hosts[0]]
	linkSteps(steps)
	followCookies(steps)
	return steps, warnings
}

// linkSteps finds the targets of redirects, and repeated reads.
func linkSteps(steps []*step) {
	redirects, reads := map[string]*step{}, map[[3]string]bool{}
	for i, s := range steps {
		s.position = i
		target := s.url.String()
		from := redirects[target]
		if from != nil && s.Request.Method == from.nextMethod() {
			s.follows, from.followed = from, true
			delete(redirects, target)
		}
		if location := s.Response.Header.Get("Location"); location != "" && s.Response.Status >= http.StatusMultipleChoices {
			if u, err := s.url.Parse(location); err == nil {
				u.Fragment = ""
				s.location = u.String()
				redirects[s.location] = s
			}
		}
		if !s.writes() && s.Response.Header.Get("Set-Cookie") == "" {
			key := [3]string{target, s.Request.Header.Get("Authorization"), s.Request.Header.Get("Cookie")}
			s.repeated, reads[key] = reads[key], true
		}
	}
}

// followCookies decides which cookies each step has to send by itself.
func followCookies(steps []*step) {
	jar, _ := cookiejar.New(nil) // it never fails
	issued := map[[2]string]bool{}
	for _, s := range steps {
		supplied := map[[2]string]bool{}
		for _, c := range jar.Cookies(s.url) {
			supplied[[2]string{c.Name, c.Value}] = true
		}
		s.cookies = slices.DeleteFunc((&http.Request{Header: s.Request.Header}).Cookies(), func(c *http.Cookie) bool {
			return trackingCookie.MatchString(c.Name)
		})
		s.ownJar = slices.ContainsFunc(s.cookies, func(c *http.Cookie) bool {
			return issued[[2]string{c.Name, c.Value}] && !supplied[[2]string{c.Name, c.Value}]
		})
		if !s.ownJar {
			s.cookies = slices.DeleteFunc(s.cookies, func(c *http.Cookie) bool { return supplied[[2]string{c.Name, c.Value}] })
		}
		for _, c := range (&http.Response{Header: s.Response.Header}).Cookies() {
			issued[[2]string{c.Name, c.Value}] = true
			if !s.ownJar {
				jar.SetCookies(s.url, []*http.Cookie{{Name: c.Name, Value: c.Value, Path: c.Path}})
			}
		}
	}
}

// resource returns the last segment of a path that is not an id.
func resource(path string) string {
	for _, segment := range slices.Backward(strings.Split(path, "/")) {
		if segment != "" && !number.MatchString(segment) && !distinctive(segment) {
			return segment
		}
	}
	return ""
}
