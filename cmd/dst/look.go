package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/seam"
)

// A service is what init has found out about a package, by reading it.
type service struct {
	Package string   `json:"package"`        // its name
	Path    string   `json:"path"`           // its import path
	Dir     string   `json:"dir"`            // its folder
	Call    string   `json:"call"`           // what runs it
	Fails   bool     `json:"-"`              // the call returns an error
	Hosts   []node   `json:"hosts"`          // one, or as many as there are addresses
	Network string   `json:"network"`        // tcp or udp
	Env     []string `json:"env,omitempty"`  // that it reads
	Data    string   `json:"data,omitempty"` // the folder of its files
}

// A node is a host that runs the service.
type node struct {
	Name string   `json:"name"`
	Addr string   `json:"addr"` // where clients reach it; "" is not known
	Args []string `json:"args,omitempty"`
}

// address matches what a service listens at, and finds the port.
var address = regexp.MustCompile(`^(?:[A-Za-z0-9.-]*|\[[0-9A-Fa-f:]*\]):(\d{1,5})$`)

// Words in names and explanations of what a service can be told.
var (
	listens = regexp.MustCompile(`(?i)listen|addr|bind|http|grpc|serve|port`)
	folders = regexp.MustCompile(`(?i)^dir$|[-_]dir$|folder|data|director|storage`)
	numbers = regexp.MustCompile(`(?i)^(id|node|index|rank|replica)$`)
)

// source is the package, and those of its module that it imports.
type source struct {
	files []*ast.File // of the package
	more  []*ast.File // of the others
}

// look reads a package.
func look(t *seam.Toolchain, pattern string) (*service, error) {
	list := exec.Command(t.Go(), "list", "-deps", "-json=Name,ImportPath,Dir,GoFiles,Standard,DepOnly,Module", "--", pattern)
	out, err := list.Output() //dst:ignore escape the go command knows the package
	if err != nil {
		text := ""
		if ee, ok := errors.AsType[*exec.ExitError](err); ok {
			text = strings.TrimSpace(string(ee.Stderr))
		}
		return nil, fmt.Errorf("init: expected a package, found %s: %w\n%s", pattern, err, text)
	}
	var s *service
	var src source
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p struct {
			Name, ImportPath, Dir string
			GoFiles               []string
			Standard, DepOnly     bool
			Module                *struct{ Main bool }
		}
		if err := dec.Decode(&p); err == io.EOF {
			break
		} else if err != nil {
			return nil, err
		}
		if p.Standard || p.Module == nil || !p.Module.Main {
			continue
		}
		if !p.DepOnly {
			if s != nil {
				return nil, fmt.Errorf("init: expected one package, found several: %s and %s", s.Path, p.ImportPath)
			}
			s = &service{Package: p.Name, Path: p.ImportPath, Dir: p.Dir}
		}
		for _, name := range p.GoFiles {
			f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, 0)
			if err != nil {
				return nil, err
			}
			if p.DepOnly {
				src.more = append(src.more, f)
			} else {
				src.files = append(src.files, f)
			}
		}
	}
	if s == nil {
		return nil, fmt.Errorf("init: expected a package of your module, found %s", pattern)
	}
	return s, s.learn(&src)
}

// learn finds out how the service is run.
func (s *service) learn(src *source) error {
	s.Network = "tcp"
	if src.mentions("ListenUDP", "ListenPacket") && !src.mentions("ListenTCP", "Listen", "ListenAndServe", "ListenAndServeTLS") {
		s.Network = "udp"
	}
	data := "/var/lib/" + filepath.Base(s.Path)
	literal := src.port()
	if s.Package != "main" {
		port := literal
		if port == "" {
			port = "7000"
		}
		s.Hosts = []node{{Name: "server", Addr: "server:" + port}}
		return s.findRun(src.files, ":"+port, data)
	}
	s.Call = "main()"
	server := node{Name: "server", Args: []string{filepath.Base(s.Path)}}
	var cluster []string // ports of several nodes
	var clusterFlag, numberFlag string
	flags := src.flags()
	for _, f := range flags {
		m := address.FindStringSubmatch(f.value)
		parts := strings.Split(f.value, ",")
		switch {
		case len(parts) > 1 && !slices.ContainsFunc(parts, func(p string) bool { return !address.MatchString(p) }):
			clusterFlag = f.name
			for _, p := range parts {
				cluster = append(cluster, address.FindStringSubmatch(p)[1])
			}
		case m != nil && listens.MatchString(f.name+" "+f.usage):
			server.Args = append(server.Args, "-"+f.name+"=:"+m[1]) // by default it may listen to its own host only
			if server.Addr == "" {
				server.Addr = "server:" + m[1]
			}
		case f.kind == "Int" && strings.Contains(strings.ToLower(f.name), "port") && server.Addr == "":
			server.Addr = "server:" + f.value
		case f.kind == "Int" && numbers.MatchString(f.name):
			numberFlag = f.name
		case f.kind == "String" && f.value == "" && folders.MatchString(f.name):
			s.Data = data
			server.Args = append(server.Args, "-"+f.name+"="+data)
		}
	}
	for _, name := range src.variables() {
		switch {
		case name == "PORT" && server.Addr == "":
			s.Env, server.Addr = append(s.Env, "PORT=8080"), "server:8080"
		case folders.MatchString(name):
			s.Env, s.Data = append(s.Env, name+"="+data), data
		}
	}
	if server.Addr == "" && literal != "" {
		server.Addr = "server:" + literal
	}
	if len(cluster) == 0 || numberFlag == "" {
		s.Hosts = []node{server}
		return nil
	}
	var addrs []string
	for i, port := range cluster {
		addrs = append(addrs, fmt.Sprintf("node%d:%s", i, port))
	}
	for i, addr := range addrs {
		args := append(slices.Clone(server.Args), fmt.Sprintf("-%s=%d", numberFlag, i), "-"+clusterFlag+"="+strings.Join(addrs, ","))
		s.Hosts = append(s.Hosts, node{fmt.Sprintf("node%d", i), addr, args})
	}
	return nil
}

// runs are what functions are called that are a service.
var runs = []string{"Run", "Serve", "ListenAndServe", "Main", "Start"}

// findRun finds the function that runs the service, and how to call it.
func (s *service) findRun(files []*ast.File, addr, data string) error {
	types := map[string]*ast.StructType{}
	funcs := map[string]*ast.FuncType{}
	for _, f := range files {
		for _, d := range f.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				if d.Recv == nil {
					funcs[d.Name.Name] = d.Type
				}
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if t, ok := spec.(*ast.TypeSpec); ok {
						types[t.Name.Name], _ = t.Type.(*ast.StructType)
					}
				}
			}
		}
	}
	for _, name := range runs {
		f := funcs[name]
		if f == nil || f.Results.NumFields() > 1 {
			continue
		}
		if s.Fails = f.Results.NumFields() == 1; s.Fails && text(f.Results.List[0].Type) != "error" {
			continue
		}
		var args []string
		for _, p := range f.Params.List {
			for _, n := range p.Names {
				args = append(args, s.argument(types, n.Name, p.Type, addr, data))
			}
		}
		if !slices.Contains(args, "") {
			s.Call = name + "(" + strings.Join(args, ", ") + ")"
			return nil
		}
	}
	return fmt.Errorf("init: package %s has no function that could be run as a service: expected main, or one of %s that takes a context, an address, a directory or a struct of these, and returns nothing or an error",
		s.Path, strings.Join(runs, ", "))
}

// argument returns what to call a service's function with; "" if that is not clear.
func (s *service) argument(types map[string]*ast.StructType, name string, t ast.Expr, addr, data string) string {
	switch text(t) {
	case "context.Context":
		return "context.Background()"
	case "string":
		switch {
		case folders.MatchString(name):
			s.Data = data
			return strconv.Quote(data)
		case listens.MatchString(name):
			return strconv.Quote(addr)
		}
		return ""
	}
	st := types[text(t)]
	if st == nil {
		return ""
	}
	var fields []string
	for _, f := range st.Fields.List {
		for _, n := range f.Names {
			if v := ""; n.IsExported() && text(f.Type) == "string" {
				if v = s.argument(types, n.Name, f.Type, addr, data); v != "" {
					fields = append(fields, n.Name+": "+v)
				}
			}
		}
	}
	return text(t) + "{" + strings.Join(fields, ", ") + "}"
}

// text is the name of a type: "context.Context", "string".
func text(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return text(e.X) + "." + e.Sel.Name
	}
	return ""
}

// An option is a flag that a program defines.
type option struct{ kind, name, value, usage string }

// flags returns the flags that the package defines, by the methods of package flag and of
// others that have taken them over.
func (src *source) flags() (list []option) {
	calls(src.files, func(name string, args []ast.Expr) {
		kind, isVar := strings.CutSuffix(name, "Var")
		if isVar && len(args) > 0 {
			args = args[1:]
		}
		if kind != "String" && kind != "Int" || len(args) != 3 {
			return
		}
		o := option{kind: kind, name: value(args[0]), value: value(args[1]), usage: value(args[2])}
		if o.name != "" {
			list = append(list, o)
		}
	})
	return list
}

// variables returns the environment variables that the package reads.
func (src *source) variables() (list []string) {
	calls(src.files, func(name string, args []ast.Expr) {
		if (name == "Getenv" || name == "LookupEnv") && len(args) == 1 && value(args[0]) != "" {
			list = append(list, value(args[0]))
		}
	})
	return list
}

// mentions reports whether a function of one of these names is called.
func (src *source) mentions(names ...string) (found bool) {
	calls(slices.Concat(src.files, src.more), func(name string, _ []ast.Expr) { found = found || slices.Contains(names, name) })
	return found
}

// port returns the first port that is written somewhere in the package, or "".
func (src *source) port() (port string) {
	for _, f := range src.files {
		ast.Inspect(f, func(n ast.Node) bool {
			if e, ok := n.(ast.Expr); ok && port == "" {
				if m := address.FindStringSubmatch(value(e)); m != nil {
					port = m[1]
				}
			}
			return true
		})
	}
	return port
}

// calls calls f with each call of a function or method of a package, and its name.
func calls(files []*ast.File, f func(name string, args []ast.Expr)) {
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			if c, ok := n.(*ast.CallExpr); ok {
				if sel, ok := c.Fun.(*ast.SelectorExpr); ok {
					f(sel.Sel.Name, c.Args)
				}
			}
			return true
		})
	}
}

// value returns a literal's string, or "".
func value(e ast.Expr) string {
	lit, ok := e.(*ast.BasicLit)
	if !ok {
		return ""
	}
	if s, err := strconv.Unquote(lit.Value); err == nil {
		return s
	}
	return lit.Value
}
