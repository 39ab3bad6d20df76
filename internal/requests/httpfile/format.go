package httpfile

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

var (
	identifier = regexp.MustCompile(`^[\w-]+$`)
	// special matches the text that Parse or Bind would interpret or remove.
	special = regexp.MustCompile(`\{\{+|\r|\A[\s\pZ\v\x85]+|\s+\z|(?m:^(?:` + methods + `) )|(?m:^[\t\v\f\pZ\x85]*(?:[#@>]|//|<[\s@>]))|` +
		`(?m:` + assertionLine.String() + `|` + foreignLine.String() + `|` + foreignOutsideText.String() + `)`)
)

// Quote returns a header value or a body that stands for the literal s. What the format cannot
// express, such as "{{", a line that starts with #, or binary data, becomes {{$base64 ...}}.
func Quote(s string) string {
	encode := func(s string) string { return "{{$base64 " + base64.StdEncoding.EncodeToString([]byte(s)) + "}}" }
	if !utf8.ValidString(s) || strings.Contains(s, "\x00") {
		return encode(s)
	}
	return special.ReplaceAllStringFunc(s, encode)
}

// Format returns the text of f. The body of a fixed response must be one line, unless it was read
// from a file.
func (f *File) Format() []byte {
	var b bytes.Buffer
	writeComment(&b, f.Comment)
	for i, r := range f.Responses {
		body := string(r.Body)
		if name, ok := f.responseFiles[i]; ok {
			body = "< " + name
		}
		fmt.Fprintln(&b, "# @respond", strings.TrimSpace(fmt.Sprintf("%s %s %d %s", r.Method, r.URL, r.Status, body)))
	}
	for _, word := range f.Strict {
		fmt.Fprintln(&b, "# @strict", word)
	}
	for _, word := range f.Harmless {
		fmt.Fprintln(&b, "# @harmless", word)
	}
	f.writeVariables(&b, 0)
	for i, r := range f.Requests {
		if b.Len() > 0 {
			b.WriteString("\n")
		}
		if identifier.MatchString(r.Name) {
			fmt.Fprintln(&b, "###")
		} else {
			fmt.Fprintln(&b, strings.TrimSpace("### "+r.Name))
		}
		if i > 0 {
			f.writeVariables(&b, i)
		}
		r.write(&b)
	}
	if n := len(f.Requests); n > 0 {
		f.writeVariables(&b, n)
	}
	return b.Bytes()
}

func (f *File) writeVariables(b *bytes.Buffer, before int) {
	for _, v := range f.Variables {
		if v.Before == before {
			fmt.Fprintf(b, "@%s = %s\n", v.Name, v.Value)
		}
	}
}

func (r *Request) write(b *bytes.Buffer) {
	writeComment(b, r.Comment)
	if identifier.MatchString(r.Name) {
		fmt.Fprintln(b, "# @name", r.Name)
	}
	if r.NoRedirect {
		fmt.Fprintln(b, "# @no-redirect")
	}
	if r.NoCookieJar {
		fmt.Fprintln(b, "# @no-cookie-jar")
	}
	for _, c := range r.Captures {
		fmt.Fprintln(b, "# @capture", c.Name, c)
	}
	fmt.Fprintln(b, r.Method, r.URL)
	for _, field := range r.Header {
		fmt.Fprintf(b, "%s: %s\n", field.Name, field.Value)
	}
	if r.Body != "" {
		fmt.Fprintf(b, "\n%s\n", r.Body)
	}
}

func writeComment(b *bytes.Buffer, comment string) {
	for line := range strings.Lines(comment) {
		if line = strings.TrimSpace("# " + line); directiveLine.MatchString(line) {
			line = "# " + line
		}
		fmt.Fprintln(b, line)
	}
}
