package firsttest

import (
	_ "embed"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/scanner"
	"go/token"
	"path"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"time"

	"github.com/dstkit/dst/internal/firsttest/observer"
	"github.com/dstkit/dst/internal/gocmd"
)

//go:embed test.tmpl
var testTemplate string

// libraryName is the name under which a test imports a library, whose own name may be in use.
const libraryName = "service"

// Source returns the test of a service that has been observed.
func (t *Test) Source() ([]byte, error) {
	var body strings.Builder
	err := template.Must(template.New("test").Parse(testTemplate)).Execute(&body, struct {
		Main, Cgo                   string
		Dependencies, Setup, Checks []string
	}{t.mainExpr(t.place.dir), t.cgoPackage(), t.dependencies(), t.setup(), slices.Concat(t.waits(), t.requests("client", false), t.requests("server", true))})
	if err != nil {
		return nil, err
	}
	decls, err := withHelpers(body.String())
	if err != nil {
		return nil, err
	}
	// An external test package does not run the init functions of a main package.
	return t.goFile(t.target.Name+"_test", decls)
}

// observerTest returns the test that starts package observer, for the directory dir.
func (t *Test) observerTest(dir string) ([]byte, error) {
	return t.goFile("observer", fmt.Sprintf("func TestObserve(t *testing.T) { Run(t, func() func() error { return %s }) }", t.mainExpr(dir)))
}

// mainExpr returns the main of the service's host, for a test in dir.
func (t *Test) mainExpr(dir string) string {
	e := t.target.entry
	if e == nil {
		return "dst." + string(t.runner) + "(" + quote(append([]string{t.target.mainName(dir)}, t.options.Args...)...) + ")"
	}
	body := e.call(libraryName+".") + "\nreturn nil"
	if e.fails {
		body = "return " + e.call(libraryName+".")
	}
	if len(t.options.Args) > 0 {
		body = "os.Args = append(os.Args, " + quote(t.options.Args...) + ")\n" + body
	}
	return "func() error {\n" + body + "\n}"
}

// dependencies returns a declaration to complete for each name that the service dials.
func (t *Test) dependencies() (lines []string) {
	for _, d := range t.seen.dials {
		switch {
		case !slices.Contains(t.seen.lookups, d.Host):
		case d.Port == 443:
			lines = append(lines, fmt.Sprintf("w.HTTPS(%q, handler)", d.Host))
		default:
			lines = append(lines, fmt.Sprintf("w.Host(%q, main).Wait%s(%d)", d.Host, strings.ToUpper(d.Network), d.Port))
		}
	}
	return lines
}

// setup returns the statements that repeat the plan of the observation.
func (t *Test) setup() (lines []string) {
	plan := t.seen.plan
	if len(plan.Env) > 0 {
		lines = append(lines, "server.Env("+quote(plan.Env...)+")")
	}
	for _, dir := range plan.Dirs {
		lines = append(lines, "if err := server.Disk().MkdirAll("+quote(dir)+"); err != nil {\nt.Fatal(err)\n}")
	}
	for _, c := range plan.Copies {
		method := "CopyFile"
		if c.IsDir {
			method = "CopyDir"
		}
		lines = append(lines, "server."+method+"("+quote(path.Clean(relative(t.place.dir, t.dataPath(c))), c.To)+")")
	}
	if slices.ContainsFunc(t.checks, func(c check) bool { return !c.Loopback() }) {
		lines = append(lines, `client := w.Host("client")`)
	}
	return lines
}

// waits returns the statements that wait until the service has opened its ports.
func (t *Test) waits() (lines []string) {
	var calls []string
	var startup time.Duration
	for _, c := range t.checks {
		if startup = max(startup, c.Since); !c.varies {
			calls = appendNew(calls, fmt.Sprintf(".Wait%s(%d)", strings.ToUpper(c.Network), c.Addr.Port()))
		}
	}
	if startup > 30*time.Second { // the waits give up after a minute
		lines = append(lines, fmt.Sprintf("time.Sleep(%d * time.Second) // the service is slow to start", startup/time.Second))
	}
	if calls != nil {
		lines = append(lines, "server"+strings.Join(calls, ""))
	}
	return lines
}

// requests returns the statement with which a host checks the loopback ports, or all others.
func (t *Test) requests(host string, loopback bool) (lines []string) {
	for _, c := range t.checks {
		if c.Loopback() == loopback {
			lines = appendNew(lines, fmt.Sprintf("w.Eventually(%q, time.Minute, func() error {\nreturn %s\n})", c, c.expr()))
		}
	}
	if lines == nil {
		return nil
	}
	start := host + ".Do(func() {"
	if loopback {
		start += " // other hosts cannot reach a loopback address"
	}
	return slices.Concat([]string{start}, lines, []string{"})"})
}

// String says what the check establishes.
func (c check) String() string {
	port, verb := fmt.Sprintf("%s port %d", strings.ToUpper(c.Network), c.Addr.Port()), "responds to"
	if c.varies {
		port = "an ephemeral " + strings.ToUpper(c.Network) + " port"
	}
	if c.Request.Method == observer.Deliver {
		verb = "accepts"
	}
	return port + " " + verb + " " + c.Request.Name
}

// expr returns the call that performs the check.
func (c check) expr() (call string) {
	r := c.Request
	addr, url := quote(c.Target()), quote(r.Scheme+"://"+c.Target()+r.Path)
	if c.varies {
		addr, url = "addr", quote(r.Scheme+"://")+"+addr+"+quote(r.Path)
	}
	switch r.Method {
	case observer.Get:
		call = fmt.Sprintf("expectStatus(%s, %d)", url, c.Status)
	case observer.Exchange:
		call = fmt.Sprintf("exchange(%q, %s, %+q)", c.Network, addr, r.Payload)
	case observer.Deliver:
		call = fmt.Sprintf("deliver(server, %q, %s, %+q)", c.Network, addr, r.Payload)
	}
	if c.varies {
		return fmt.Sprintf("anyPort(server, %q, %q, func(addr string) error { return %s })", c.Network, c.Host, call)
	}
	return call
}

// withHelpers appends the functions of the observer that some declarations use. A helper may call
// those that precede it in its file.
func withHelpers(decls string) (string, error) {
	source, err := observerSource.ReadFile("observer/requests_test.go")
	if err != nil {
		return "", err
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	for _, d := range slices.Backward(file.Decls) {
		if f, ok := d.(*ast.FuncDecl); ok && identifiers(decls)[f.Name.Name] {
			decls += "\n" + string(source[f.Doc.Pos()-file.FileStart:f.End()-file.FileStart]) + "\n"
		}
	}
	return decls, nil
}

// goFile returns a formatted file with the declarations, and the imports that they use.
func (t *Test) goFile(pkg, decls string) ([]byte, error) {
	var imports strings.Builder
	used := identifiers(decls)
	for _, group := range [][]string{
		{"context", "crypto/tls", "errors", "fmt", "net", "net/http", "net/netip", "os", "testing", "time"},
		{gocmd.Module, gocmd.Module + "/simnet"},
	} {
		for _, name := range group {
			if used[path.Base(name)] {
				fmt.Fprintln(&imports, quote(name))
			}
		}
		fmt.Fprintln(&imports)
	}
	if t.target.entry != nil {
		fmt.Fprintln(&imports, libraryName, quote(t.target.ImportPath))
	}
	return format.Source(fmt.Appendf(nil, "//go:build dst\n\npackage %s\n\nimport (\n%s)\n\n%s", pkg, &imports, decls))
}

// identifiers returns the identifiers in Go source, which excludes strings and comments.
func identifiers(source string) map[string]bool {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)
	names := map[string]bool{}
	for _, tok, name := s.Scan(); tok != token.EOF; _, tok, name = s.Scan() {
		if tok == token.IDENT {
			names[name] = true
		}
	}
	return names
}

// quote returns a list of string literals.
func quote(list ...string) string {
	var literals []string
	for _, s := range list {
		literals = append(literals, strconv.Quote(s))
	}
	return strings.Join(literals, ", ")
}
