package httpfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	reference       = regexp.MustCompile(`\{\{[^{}\n]+\}\}`)
	variableName    = regexp.MustCompile(`^[\pL\d_][\pL\d_.-]*$`)
	requestVariable = regexp.MustCompile(`^(.+?)\.((?:request|response)\..*)$`)
)

const escapeBraces = "to send the braces as text, write {{$base64 e3s=}} for {{"

// expand replaces the references in s by their values.
func (b *binder) expand(s string) string {
	return reference.ReplaceAllStringFunc(s, func(ref string) string {
		// A reference has a cost of its own, which bounds the depth of definitions.
		if !b.spend(256) {
			return ""
		}
		name, encoded := strings.CutPrefix(strings.TrimSpace(ref[2:len(ref)-2]), "%")
		value, err := b.lookup(name)
		if b.fail(err); err != nil || !b.spend(len(value)) {
			return placeholder
		}
		if encoded {
			return escape(value)
		}
		return value
	})
}

// placeholder stands for an unknown value. It is valid in any part of a request.
const placeholder = "0"

func (b *binder) spend(bytes int) bool {
	if b.cost += bytes; b.cost > MaxSize {
		b.fail(errTooLarge)
	}
	return b.cost <= MaxSize
}

func (b *binder) lookup(name string) (string, error) {
	if strings.HasPrefix(name, "$") && !strings.HasPrefix(name, "$shared ") {
		return b.dynamic(name)
	}
	m := requestVariable.FindStringSubmatch(name)
	for _, r := range slices.Backward(b.file.Requests[:b.position]) {
		if m != nil && r.Name == m[1] {
			c := Capture{Name: name, From: m[2]}
			if _, err := c.compile(); err != nil {
				return "", err
			}
			return b.captured(r, c)
		}
		for _, c := range slices.Backward(r.Captures) {
			if c.Name == name {
				return b.captured(r, c)
			}
		}
	}
	if m != nil {
		return "", expected("an earlier request named "+excerpt(m[1]), "none", fmt.Sprintf(`put "# @name %s" above it; requests are sent from top to bottom`, m[1]))
	}
	value, ok := b.values[name]
	if ok {
		return value, nil
	}
	value, ok = b.file.definition(name, b.position)
	switch {
	case ok:
	case !variableName.MatchString(name):
		return "", expected("a variable", "{{"+name+"}}", "dst runs no scripts; "+escapeBraces)
	case b.file.environmentErr != nil:
		return "", b.file.environmentErr
	default:
		remedy := fmt.Sprintf(`add a line "@%s = value", or capture it in an earlier request; %s`, name, escapeBraces)
		return "", expected("a definition of {{"+name+"}}", "none", remedy)
	}
	if slices.Contains(b.active, name) {
		return "", expected("a value for {{"+name+"}}", "the cycle "+strings.Join(b.active, " > ")+" > "+name, "define one of them without the others")
	}
	b.active = append(b.active, name)
	value = b.expand(value)
	b.values[name] = value
	b.active = b.active[:len(b.active)-1]
	return value, nil
}

// definition returns a variable's last definition before a request, else its first one after it,
// else its value in the environment.
func (f *File) definition(name string, position int) (value string, ok bool) {
	for _, v := range f.Variables {
		if v.Name == name && (v.Before <= position || !ok) {
			value, ok = v.Value, true
		}
	}
	if !ok {
		value, ok = f.environment[name]
	}
	return value, ok
}

func (b *binder) captured(r *Request, c Capture) (string, error) {
	if b.checking {
		return placeholder, nil
	}
	x := b.exchanges[r]
	if x.resp.Status == 0 {
		return "", expected(fmt.Sprintf("a response to the request at line %d for {{%s}}", r.Line, c.Name), "none", "make that request succeed first")
	}
	value, ok := c.Find(x.sent, x.resp)
	if !ok {
		found := fmt.Sprintf("status %d with the body %s", x.resp.Status, excerpt(string(x.resp.Body)))
		remedy := "correct that request or the path"
		if !r.NoRedirect && !strings.Contains(c.From, ".body") {
			remedy += `, or add "# @no-redirect" there if the value is in a redirect`
		}
		return "", expected(fmt.Sprintf("%v for the request at line %d", c, r.Line), found, remedy)
	}
	return value, nil
}
