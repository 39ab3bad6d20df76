package firsttest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/firsttest/observer"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/text"
)

// A Service is what init has observed, for -json.
type Service struct {
	Package string   `json:"package"` // its name
	Path    string   `json:"path"`    // its import path
	Dir     string   `json:"dir"`
	Call    string   `json:"call"` // that runs it
	Hosts   []Host   `json:"hosts"`
	Network string   `json:"network"` // of the first port
	Env     []string `json:"env,omitempty"`
	Data    string   `json:"data,omitempty"` // a directory that init passed to it or created for it

	Ports   []Port   `json:"ports"`
	Missing []string `json:"missing,omitempty"`
	Lookups []string `json:"lookups,omitempty"`
	Dials   []Dial   `json:"dials,omitempty"`
}

// A Host runs the service.
type Host struct {
	Name string   `json:"name"`
	Addr string   `json:"addr"`           // of the first port
	Args []string `json:"args,omitempty"` // with the program's name
}

// A Port is one that the test checks.
type Port struct {
	Network   string          `json:"network"`
	Addr      string          `json:"addr"`
	Check     observer.Method `json:"check"`
	Ephemeral bool            `json:"ephemeral,omitempty"`
}

// Service describes a service that has been observed.
func (t *Test) Service() Service {
	s := Service{
		Package: t.target.Name, Path: t.target.ImportPath, Dir: t.target.Dir, Call: "main()",
		Hosts: []Host{{Name: observer.Server, Addr: t.checks[0].Target()}}, Network: t.checks[0].Network,
		Env: t.options.Env, Missing: t.seen.missing, Lookups: t.seen.lookups, Dials: t.seen.dials,
	}
	if e := t.target.entry; e != nil {
		s.Call, s.Data = e.call(""), e.dataDir
	} else {
		s.Hosts[0].Args = append([]string{t.target.shortName()}, t.options.Args...)
	}
	if dirs := t.seen.plan.Dirs; s.Data == "" && len(dirs) > 0 {
		s.Data = dirs[0]
	}
	for _, c := range t.checks {
		s.Ports = append(s.Ports, Port{c.Network, c.Target(), c.Request.Method, c.varies})
	}
	return s
}

// A table is a list of labelled lines for a terminal.
type table struct{ strings.Builder }

func (t *table) add(label string, lines ...string) {
	for _, line := range lines {
		fmt.Fprintf(t, "  %-9s %s\n", label, text.OneLine(text.Shorten(line, 400)))
	}
}

// abridge keeps the first and last n lines. A program may print its error before its usage text.
func abridge(lines []string, n int) []string {
	if len(lines) <= 2*n+1 {
		return lines
	}
	return slices.Concat(lines[:n], []string{fmt.Sprintf("(%d more)", len(lines)-2*n)}, last(lines, n))
}

// Summary lists what the service did, and what init did for it.
func (t *Test) Summary() string {
	var b table
	o := t.seen
	if pkg := t.cgoPackage(); pkg != "" {
		b.add("cgo", pkg+" calls C, so the test uses dst.Executable: no goroutine schedules, race detector or probes")
	}
	for i, p := range o.Ports {
		if at := slices.IndexFunc(t.checks, func(c check) bool { return c.Network == p.Network && c.Addr == p.Addr }); at >= 0 {
			b.add("serves", t.checks[at].describe())
		} else if p.Request.Method == "" {
			b.add("ignored", fmt.Sprintf("%s %v: no request reached the program there", p.Network, p.Addr))
		}
		for _, a := range o.plan.Skip {
			if a.Port == i {
				b.add("warning", fmt.Sprintf("the program ended after %s to %s %v", a.Request, p.Network, p.Addr))
			}
		}
	}
	b.add("created", o.plan.Dirs...)
	for _, c := range o.plan.Copies {
		b.add("copied", relative(t.cwd, t.dataPath(c))+" to "+c.To)
	}
	b.add("missing", abridge(o.missing, 5)...)
	b.add("looks up", abridge(o.lookups, 5)...)
	var dials []string
	for _, d := range o.dials {
		dials = append(dials, d.String()+" (nothing listens there)")
	}
	b.add("dials", abridge(dials, 5)...)
	return b.String()
}

func (c check) describe() string {
	s := c.String()
	switch c.Request.Method {
	case observer.Get:
		s += fmt.Sprintf(" (GET %s: %d)", c.Request.Path, c.Status)
	case observer.Deliver:
		s += " (no response)"
	}
	if c.Loopback() {
		s += ", on loopback only"
	}
	return s
}

// failure explains why there is nothing to test, and what to try.
func (t *Test) failure() error {
	var b table
	o, name := t.seen, t.target.ImportPath
	switch {
	case o.exit != nil:
		fmt.Fprintf(&b, "%s did not stay up: after %s it %s\n", name, text.Span(o.exit.At), text.OneLine(o.exit.Text))
	case o.failure != "":
		fmt.Fprintf(&b, "the simulation of %s failed: %s\n", name, o.failure)
	default:
		fmt.Fprintf(&b, "%s stayed up, but served no TCP or UDP port\n", name)
	}
	b.WriteString(t.Summary())
	b.add("output", abridge(o.output, 8)...)
	b.add("simulator", abridge(o.notes, 3)...)
	b.WriteString("No test was written. The program starts in /, with an empty environment and none of your files.\n")
	b.WriteString("Pass arguments after --, variables with -env KEY=VALUE, and files with -copy FILE:PATH")
	if len(o.missing) > 0 {
		b.WriteString(",\nfor example -copy " + text.OneLine(rerun.Word("FILE:"+last(o.missing, 1)[0])))
	}
	if len(o.dials)+len(o.lookups) > 0 {
		b.WriteString(".\nIf it cannot start without another service, write a test that declares both with w.Host: see docs/programs.md")
	}
	return errors.New(b.String() + ".")
}
