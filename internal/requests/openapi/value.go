package openapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/requests/httpfile"
)

// maxSchemas bounds the schemas that one request expands, since they may refer to each other.
const maxSchemas = 500

// A selection says which fields a body has.
type selection int

const (
	allFields  selection = iota
	halfFields           // the required ones, and every other optional one
	requiredFields
	asExample // the example of the whole body
)

// A variant is one way to fill in an operation.
type variant struct {
	fields selection
	serial int // makes values differ from those of other serials; 0 takes the examples as they are
}

// A generator makes the values of one request, as JSON with {{variables}}.
type generator struct {
	variant
	objects  objects
	subject  string    // the noun of the object that a field "id" refers to, or ""
	active   []*schema // being expanded
	expanded int
}

// formats has values by format or field name, in which # stands for the serial.
var formats = []struct {
	name  *regexp.Regexp
	value string
}{
	{regexp.MustCompile(`e?mail(address)?$`), "user#@example.com"},
	{regexp.MustCompile(`(url|uri|link|website)$`), "https://example.com/#"},
	{regexp.MustCompile(`passw(or)?d|^pass$`), "Correct-horse-1"},
	{regexp.MustCompile(`^datetime$|(ed|es|ts|ds|due)at$`), "2099-01-02T15:04:05Z"},
	{regexp.MustCompile(`date$`), "2099-01-02"},
	{regexp.MustCompile(`^uuid$`), "00000000-0000-4000-8000-000000000001"},
	{regexp.MustCompile(`colou?r$`), "336699"},
}

// freeText matches the names of fields whose examples can be changed.
var freeText = regexp.MustCompile(`(name|title|slug|label|description|text|body|message|content|comment|note|mail|url)$`)

// literal returns a value of the specification as JSON, or "" if there is none.
func literal(value json.RawMessage) string {
	if string(value) == "null" {
		return ""
	}
	return httpfile.Quote(string(value))
}

// literal is like the function, but quotes a number or a Boolean that s declares as a string.
func (s *schema) literal(value json.RawMessage) string {
	written := literal(value)
	if written != "" && s.is("string") && !strings.ContainsAny(written, `"[{`) {
		return quoted(written)
	}
	return written
}

func quoted(s string) string {
	data, _ := json.Marshal(s) // a string has no errors
	return literal(data)
}

func (g *generator) parameter(name string, p *parameter) string {
	return cmp.Or(literal(p.Example), g.value(name, p.Schema), "1")
}

// value returns a value for a field, or "" where a schema contains itself.
func (g *generator) value(name string, ref *schema) string {
	if ref == nil || slices.Contains(g.active, ref) || g.expanded > maxSchemas {
		return ""
	}
	g.active = append(g.active, ref)
	defer func() { g.active = g.active[:len(g.active)-1] }()
	s := g.flatten(ref)
	example := cmp.Or(s.literal(s.Example), s.literal(s.Const), s.literal(s.Default))
	if len(s.Examples) > 0 {
		example = s.literal(s.Examples[0])
	}
	switch link := g.objects.link(name, g.subject, false); {
	case s.Items != nil:
		return "[" + g.value(strings.TrimSuffix(name, "s"), s.Items) + "]"
	case len(s.Properties) > 0:
		return "{" + strings.Join(g.members(s, func(name, value string) string { return quoted(name) + ": " + value }), ", ") + "}"
	case s.is("object"): // two updates get different keys
		return fmt.Sprintf(`{"key%d": %s}`, g.serial, cmp.Or(g.value("", s.AdditionalProperties), `"value"`))
	case link != "" && s.is("string"):
		return `"` + link + `"`
	case link != "":
		return link
	case len(s.Enum) > 0:
		return s.literal(s.Enum[g.serial%len(s.Enum)])
	case example != "" && (g.serial == 0 || s.Pattern != ""):
		return example
	case s.is("boolean"):
		return strconv.FormatBool(g.serial%2 == 1)
	case s.is("integer") || s.is("number"):
		n, _ := strconv.ParseFloat(example, 64)
		n = max(n, 1, *cmp.Or(s.Minimum, &n)) + float64(g.serial)
		return strconv.FormatFloat(min(n, *cmp.Or(s.Maximum, &n)), 'f', -1, 64)
	case example != "" && !freeText.MatchString(normal(name)):
		return example
	}
	return quoted(g.text(normal(name), s))
}

// text invents a string for a field.
func (g *generator) text(name string, s *schema) string {
	const longest = 1000
	serial := strconv.Itoa(g.serial)
	for _, key := range []string{normal(s.Format), name} {
		for _, f := range formats {
			if f.name.MatchString(key) {
				return strings.Replace(f.value, "#", serial, 1)
			}
		}
	}
	value := cmp.Or(name, "text") + serial
	value = strings.Repeat("x", max(0, int(min(s.MinLength, longest))-len(value))) + value
	if s.MaxLength != nil && uint64(len(value)) > *s.MaxLength {
		return value[len(value)-int(*s.MaxLength):]
	}
	return value
}

// members formats the selected fields of an object. It omits optional ids without an object.
func (g *generator) members(s *schema, format func(name, value string) string) (list []string) {
	optional := 0
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		ref := s.Properties[name]
		if ref == nil || ref.ReadOnly {
			continue
		}
		if !slices.Contains(s.Required, name) {
			dangling := idName.MatchString(name) && g.objects.link(strings.TrimSuffix(name, "s"), g.subject, false) == ""
			if optional++; dangling || g.fields >= requiredFields || g.fields == halfFields && optional%2 != g.serial%2 {
				continue
			}
		}
		if value := g.value(name, ref); value != "" {
			list = append(list, format(name, value))
		}
	}
	return list
}

// flatten merges a schema with those of its allOf, and with its first alternative.
func (g *generator) flatten(ref *schema) *schema {
	if g.expanded++; ref == nil || g.expanded > maxSchemas {
		return &schema{Properties: map[string]*schema{}}
	}
	s := *ref
	s.Properties = map[string]*schema{}
	maps.Copy(s.Properties, ref.Properties)
	alternatives := slices.Concat(s.OneOf, s.AnyOf)
	for _, ref := range slices.Concat(s.AllOf, alternatives[:min(1, len(alternatives))]) {
		part := g.flatten(ref)
		if s.Type == nil && len(s.Properties) == 0 {
			s = *part
		} else {
			maps.Copy(s.Properties, part.Properties)
			s.Required = slices.Concat(s.Required, part.Required)
		}
	}
	return &s
}
