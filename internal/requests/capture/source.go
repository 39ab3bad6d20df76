package capture

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/dstkit/dst/internal/requests/httpfile"
)

// A source is a place in a response from which a value can be captured.
type source struct {
	selection
	name     string // what the value is, such as item_id
	variable string // once it is defined
}

// An index finds the sources of the values in requests.
type index struct {
	sources   map[string][]*source  // by value, the earliest first
	firstSent map[string]int        // the position of the first request with a value
	inJSON    map[slot]bool         // the names and values that have a source in a JSON body
	selected  map[selection]string  // results of Capture.Find, which reads a whole response
	matches   map[string][][][]byte // by pattern, in the page that is being added
}

// A selection is a capture from the response of one step.
type selection struct {
	httpfile.Capture
	step *step
}

func newIndex(steps []*step) *index {
	x := &index{
		sources:   map[string][]*source{},
		firstSent: map[string]int{},
		inJSON:    map[slot]bool{},
		selected:  map[selection]string{},
	}
	for _, s := range steps {
		rewrite(s, func(at slot) string {
			if _, ok := x.firstSent[at.value]; !ok {
				x.firstSent[at.value] = s.position
			}
			return ""
		})
		x.addResponse(s)
	}
	return x
}

// find returns the source of a value that s sends, or nil. A distinctive value comes from its first
// occurrence. A value such as 2 can occur by chance, so the names have to fit too.
func (x *index) find(s *step, at slot) *source {
	name := qualify(at.name, s.resource)
	if !identifying.MatchString(name) && !distinctive(at.value) {
		return nil
	}
	var created []*source
	for _, src := range x.sources[at.value] {
		if src.step.position >= s.position {
			break
		}
		echo := x.firstSent[at.value] <= src.step.position
		fits := identifying.MatchString(name) && entity(name) == entity(src.name) && identifying.MatchString(src.name)
		if fits && (!echo || number.MatchString(at.value)) || distinctive(at.value) && !echo {
			if x.selects(src, at.value) {
				return src
			}
		} else if src.step.Request.Method == http.MethodPost && ownID.MatchString(src.From) {
			created = append(created, src)
		}
	}
	// A reference such as assignee_id does not name its resource. The id 1 is too common to guess.
	if len(created) == 1 && idName.MatchString(name) && number.MatchString(at.value) && at.value != "0" && at.value != "1" {
		return created[0]
	}
	return nil
}

// selects reports whether src captures value. A pattern or an XPath may select another one first.
func (x *index) selects(src *source, value string) bool {
	if strings.HasPrefix(src.From, "response.body.$") {
		return true
	}
	found, ok := x.selected[src.selection]
	if !ok {
		found, _ = src.Find(src.step.Request, src.step.Response)
		x.selected[src.selection] = found
	}
	return found == value
}

var (
	number      = regexp.MustCompile(`^\d+$`)
	date        = regexp.MustCompile(`^\d{4}-\d\d-\d\d`)
	token       = regexp.MustCompile(`^[\w+/=.:|~%$"-]{8,}$`)
	idName      = regexp.MustCompile(`(?i)ids?$`)
	identifying = regexp.MustCompile(`(?i)(uuid|id|slug|key|token|code|csrf|version)s?$`)
	ownID       = regexp.MustCompile(`(?i)^response\.body\.\$(\.data)?\.id$`)
	plural      = regexp.MustCompile(`(ies|y|e?s|e)$`)
	wrapper     = regexp.MustCompile(`(?i)^(|data|results?|items|records|rows|list|content|payload|nodes?)$`)
	plainName   = regexp.MustCompile(`^[\w-]+$`)
)

// distinctive reports whether a value is unlikely to occur twice by chance.
func distinctive(value string) bool {
	mixedCase := strings.ToLower(value) != value && strings.ToUpper(value) != value
	return token.MatchString(value) && !date.MatchString(value) && (strings.ContainsAny(value, "0123456789") || mixedCase && len(value) >= 12)
}

// qualify prefixes a name such as "id" with its owner.
func qualify(name, owner string) string {
	if name == "parent_id" || name == "parentId" {
		name = "id"
	}
	if name == "" || identifying.FindString(name) != name {
		return name
	}
	if stem, ok := strings.CutSuffix(owner, "ies"); ok {
		owner = stem + "y"
	}
	return strings.TrimSuffix(owner, "s") + "_" + name
}

// entity reduces names such as category_ids, categoryId and categories_id to a common stem.
func entity(name string) string {
	name = strings.NewReplacer("_", "", "-", "").Replace(strings.ToLower(identifying.ReplaceAllString(name, "")))
	return plural.ReplaceAllString(name, "")
}

func (x *index) add(s *step, value, name, from, pattern string) {
	if value != "" {
		c := httpfile.Capture{From: "response." + from, Pattern: pattern}
		x.sources[value] = append(x.sources[value], &source{selection: selection{c, s}, name: name})
	}
}

func (x *index) addResponse(s *step) {
	resp := s.Response
	for _, leaf := range jsonLeaves(resp.Body) {
		if wrapper.MatchString(leaf.owner) {
			leaf.owner = s.resource
		}
		// find prefers the first of equal sources, but counts the objects that were created.
		field := slot{name: qualify(leaf.name, leaf.owner), value: leaf.value}
		repeated := x.inJSON[field] && !ownID.MatchString("response.body."+leaf.path)
		if !leaf.isKey && !leaf.unusual && !repeated {
			x.inJSON[field] = true
			x.add(s, field.value, field.name, "body."+leaf.path, "")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(resp.Header)) {
		value := resp.Header.Get(name)
		if name == "Location" || name == "Hx-Redirect" {
			x.addLink(s, value, "headers."+name, "")
		} else if name != "Content-Type" && !strings.HasPrefix(name, "Access-Control-") {
			x.add(s, value, strings.ToLower(name), "headers."+name, "")
			if credentials, ok := strings.CutPrefix(value, "Bearer "); ok {
				x.add(s, credentials, "token", "headers."+name, "^Bearer (.*)")
			}
		}
	}
	if strings.Contains(resp.Header.Get("Content-Type"), "html") {
		x.addPage(s)
	} else if body := string(bytes.TrimSpace(resp.Body)); distinctive(body) {
		x.add(s, body, s.resource, "body", `\S+`)
	}
	for _, c := range (&http.Response{Header: resp.Header}).Cookies() {
		x.add(s, c.Value, "cookie "+c.Name, "headers.Set-Cookie", "^"+regexp.QuoteMeta(c.Name)+`="?([^;"]*)`)
		if decoded, _ := url.PathUnescape(c.Value); decoded != c.Value {
			x.add(s, decoded, c.Name, "cookies."+c.Name, "")
		}
	}
}

// byPosition is a prefix that stands for as many earlier matches as a page has.
const byPosition = "(?s)"

// positionOf extends a pattern with one group, so that it skips its matches before value.
func (x *index) positionOf(value, pattern string, page []byte) string {
	const most = 100
	matches, ok := x.matches[pattern]
	if !ok {
		matches = regexp.MustCompile(pattern).FindAllSubmatch(page, most)
		x.matches[pattern] = matches
	}
	n := slices.IndexFunc(matches, func(m [][]byte) bool { return string(m[1]) == value })
	if n <= 0 {
		return pattern
	}
	return fmt.Sprintf(`(?s)(?:%s\b.*?){%d}%s`, strings.Replace(pattern, "/(", "/(?:", 1), n, pattern)
}

// addLink adds the ids in a URL. The prefix goes before each pattern.
func (x *index) addLink(s *step, link, from, prefix string) {
	u, err := url.Parse(link)
	if err != nil {
		return
	}
	segments := strings.Split(u.Path, "/")
	for i, segment := range segments[1:] {
		shape := `([\w.~-]+)`
		if number.MatchString(segment) {
			shape = `(\d+)`
		} else if !distinctive(segment) {
			continue
		}
		pattern := regexp.QuoteMeta(segments[i]) + "/" + shape
		if prefix == byPosition {
			pattern = x.positionOf(segment, pattern, s.Response.Body)
		} else {
			pattern = prefix + pattern
		}
		x.add(s, segment, qualify("id", segments[i]), from, pattern)
	}
	for pair := range strings.SplitSeq(u.RawQuery, "&") {
		if name, value, _ := strings.Cut(pair, "="); plainName.MatchString(name) {
			x.add(s, value, qualify(name, resource(u.Path)), from, prefix+`[?&;]`+name+`=([\w.~-]+)`)
		}
	}
}

func (x *index) addPage(s *step) {
	x.matches = map[string][][][]byte{}
	page := html.NewTokenizer(bytes.NewReader(s.Response.Body))
	for page.Next() != html.ErrorToken {
		element := page.Token()
		for _, a := range element.Attr {
			i := slices.IndexFunc(element.Attr, func(a html.Attribute) bool { return a.Key == "name" && !strings.ContainsAny(a.Val, "'\"{}\n") })
			switch {
			case i >= 0 && (a.Key == "value" || a.Key == "content"):
				name := element.Attr[i].Val
				x.add(s, a.Val, qualify(name, s.resource), fmt.Sprintf("body.//%s[@name='%s']/@%s", element.Data, name, a.Key), "")
			case strings.HasPrefix(a.Val, "/") || a.Key == "href" || a.Key == "action":
				// A new row is usually the first or the last in a list.
				x.addLink(s, a.Val, "body", "")
				x.addLink(s, a.Val, "body", "(?s).*")
				x.addLink(s, a.Val, "body", byPosition)
			case strings.HasPrefix(a.Key, "data-") && plainName.MatchString(a.Key):
				x.add(s, a.Val, qualify(a.Key[len("data-"):], s.resource), "body.//*/@"+a.Key, "")
			}
		}
	}
}
