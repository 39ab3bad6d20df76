package openapi

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/wire"
)

var (
	idName    = regexp.MustCompile(`(^|_|-)ids?$|I[Dd]s?$`)
	plainName = regexp.MustCompile(`^[\w-]+$`)
	separator = regexp.MustCompile(`[^a-z0-9]`)
	plural    = regexp.MustCompile(`(ss|x|ch|sh|tus)es$|([^su])s$`)
)

// normal returns a name in lower case and without separators.
func normal(name string) string { return separator.ReplaceAllString(strings.ToLower(name), "") }

// lastNoun returns the singular of the last segment that has no parameter.
func lastNoun(segments []string) string {
	for _, s := range slices.Backward(segments) {
		if stem, ok := strings.CutSuffix(normal(s), "ies"); ok && !placeholder.MatchString(s) {
			return stem + "y"
		} else if !placeholder.MatchString(s) {
			return plural.ReplaceAllString(normal(s), "$1$2")
		}
	}
	return ""
}

// An object is something in the service that an earlier request has created or listed.
type object struct {
	noun   string
	fields map[string]string // a {{variable}} for each normal name
}

// objects are in the order of their requests.
type objects []object

// add records the object of a request that has worked. That of a list is its first element, and does
// not replace an object that the draft has created.
func (list *objects) add(op *operation, r *httpfile.Request, sent wire.Request, resp wire.Response) {
	if op.phase != creates && (op.phase != lists || list.index(op.noun) >= 0) {
		return
	}
	o := object{op.noun, map[string]string{}}
	o.collect(r.Name+".response.body.$", resp.Body)
	if id := (httpfile.Capture{Name: r.Name + "_id", From: "response.headers.Location", Pattern: `([^/]+)/?$`}); o.fields["id"] == "" {
		if _, ok := id.Find(sent, resp); ok {
			r.Captures, o.fields["id"] = append(r.Captures, id), "{{"+id.Name+"}}"
		}
	}
	if o.collect(r.Name+".request.body.$", sent.Body); len(o.fields) > 0 {
		*list = append(*list, o)
	}
}

// collect adds the strings and numbers of a JSON value. Outer ones take precedence, and inner ones
// count only in an envelope such as {"data": ...}, which has no id itself.
func (o object) collect(path string, value json.RawMessage) {
	var array []json.RawMessage
	if json.Unmarshal(value, &array) == nil && len(array) > 0 {
		o.collect(path+"[0]", array[0])
	}
	var members map[string]json.RawMessage
	_ = json.Unmarshal(value, &members) // other values have no members
	maps.DeleteFunc(members, func(name string, _ json.RawMessage) bool { return !plainName.MatchString(name) })
	names := slices.Sorted(maps.Keys(members))
	for _, name := range names {
		if v := string(members[name]); v != `""` && strings.ContainsAny(v[:1], `"0123456789`) {
			o.fields[normal(name)] = cmp.Or(o.fields[normal(name)], "{{"+path+"."+name+"}}")
		}
	}
	for _, name := range names {
		if o.fields["id"] == "" {
			o.collect(path+"."+name, members[name])
		}
	}
}

// index returns the position of the latest object with a noun, or -1.
func (list objects) index(noun string) int {
	for i, o := range slices.Backward(list) {
		if o.noun == noun {
			return i
		}
	}
	return -1
}

// link returns the variable for a field such as id, appId or user_id, or "". A plain id is that of
// the subject. In a path, the parameter may also be any other field of the subject.
func (list objects) link(name, subject string, inPath bool) string {
	name = normal(name)
	stem, isID := strings.CutSuffix(name, "id")
	for _, o := range slices.Backward(list) {
		id := cmp.Or(o.fields["id"], o.fields[o.noun+"id"], o.fields["uuid"], o.fields["uid"])
		if inPath && o.noun == subject {
			return cmp.Or(o.fields[strings.TrimPrefix(name, o.noun)], o.fields[name], id, o.fields["slug"], o.fields["name"])
		}
		if name == "id" && o.noun == subject || isID && len(stem) > 2 && (strings.HasPrefix(o.noun, stem) || strings.HasSuffix(stem, o.noun)) {
			return id
		}
	}
	return ""
}
