package recording

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/requests/httpfile"
)

var (
	variableUse = regexp.MustCompile(`\{\{%?\w+\}\}`)
	uniqueField = regexp.MustCompile(`(?i)(mail|name|login|slug)"?\s*[:=]`)
	loginPath   = regexp.MustCompile(`(?i)/(log.?in|sign.?in|sessions?|tokens?|auth|authenticat\w+)/?$`)
)

// Join concatenates results of capture.List that each began on an empty database, and changes them. On one
// database, a second sign-up under the same name would fail. So a POST with a name or an address is
// dropped if an earlier list has it, and its variables are taken from there.
func Join(lists []*httpfile.File) (f *httpfile.File, dropped int) {
	j := &joiner{created: map[string]*httpfile.Request{}, origins: map[string]*httpfile.Request{}}
	j.file, j.taken = &httpfile.File{Variables: []httpfile.Variable{{Name: "base", Value: origin}}}, map[string]bool{"base": true}
	for _, list := range lists {
		j.names = map[string]string{}
		earlier := j.file.Requests
		for _, r := range list.Requests {
			rename(r, j.names)
			if first := j.created[key(r)]; slices.Contains(earlier, first) {
				j.define(list, *r, first)
				dropped++
				continue
			}
			kept := *r
			kept.Name, kept.Captures = "", nil
			kept.Comment, list.Comment = list.Comment, ""
			j.keep(&kept)
			j.define(list, *r, &kept)
		}
	}
	return j.file, dropped
}

type joiner struct {
	file    *httpfile.File
	taken   map[string]bool              // names of requests and variables
	created map[string]*httpfile.Request // by key: the POSTs that cannot be repeated
	origins map[string]*httpfile.Request // by variable
	names   map[string]string            // of the variables of the current list
}

func key(r *httpfile.Request) string { return r.Method + " " + r.URL + " " + r.Body }

// keep appends a request. After a DELETE, the POST that has created its object can be repeated.
func (j *joiner) keep(r *httpfile.Request) {
	j.file.Requests = append(j.file.Requests, r)
	if r.Method == http.MethodPost && uniqueField.MatchString(r.Body) && !loginPath.MatchString(r.URL) {
		j.created[key(r)] = r
	}
	uses := variableUse.FindAllString(r.URL, -1) // the first is the base
	if creator := j.origins[strings.Trim(uses[len(uses)-1], "{%}")]; creator != nil && r.Method == http.MethodDelete {
		delete(j.created, key(creator))
	}
}

// define takes the variables that r defines in its list from the response to target.
func (j *joiner) define(list *httpfile.File, r httpfile.Request, target *httpfile.Request) {
	name := func(old string) string {
		j.names[old] = j.unique(old)
		j.origins[j.names[old]] = target
		return j.names[old]
	}
	for _, c := range r.Captures {
		c.Name = name(c.Name)
		target.Captures = append(target.Captures, c)
	}
	if r.Name != "" && target.Name == "" {
		target.Name = j.unique(r.Name)
	}
	for _, v := range list.Variables {
		if from, ok := strings.CutPrefix(v.Value, "{{"+r.Name+"."); ok {
			j.file.Variables = append(j.file.Variables, httpfile.Variable{Name: name(v.Name), Value: "{{" + target.Name + "." + from})
		}
	}
}

func (j *joiner) unique(base string) string {
	name := base
	for n := 2; j.taken[name]; n++ {
		name = fmt.Sprint(base, n)
	}
	j.taken[name] = true
	return name
}

// rename replaces the variables that a request uses.
func rename(r *httpfile.Request, names map[string]string) {
	replace := func(s string) string {
		return variableUse.ReplaceAllStringFunc(s, func(use string) string {
			name := strings.Trim(use, "{%}")
			return strings.Replace(use, name, cmp.Or(names[name], name), 1)
		})
	}
	r.URL, r.Body = replace(r.URL), replace(r.Body)
	for i := range r.Header {
		r.Header[i].Value = replace(r.Header[i].Value)
	}
}
