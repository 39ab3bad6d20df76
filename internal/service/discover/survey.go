package discover

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/gosource"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/service/observer"
)

const (
	maxGets  = 500
	maxPosts = 50
)

// A Survey is what the source of a service suggests about how to start it. It has only candidates:
// an observation decides whether each is right.
type Survey struct {
	service   programs.Location
	Drivers   []customary.Server // that are linked
	mentioned []customary.Server // in a string

	literals  map[string]bool // short strings
	switches  map[string]bool // the names of boolean flags
	keys      map[string]bool // possible names of variables, perhaps without their prefix
	prefixes  []string        // of variables, the most likely last
	described map[string]bool // less likely ones, as from the module's README and compose files
	read      map[string]bool // variables that a call such as os.Getenv reads
	required  map[string]bool // variables that a struct tag requires
	routes    []routeFile
	examples  examples
}

// A routeFile has the paths that one Go file registers.
type routeFile struct{ gets, posts, groups []string }

var (
	variableName = regexp.MustCompile(`\b[A-Z][A-Z0-9_]{2,}\b`)
	settingName  = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_.-]{1,60}$`)
	routePattern = regexp.MustCompile(`^(?:GET +|POST +)?(/[\w./:{}*$+\[\]^\\-]*)$`)
	parameter    = regexp.MustCompile(`/(\{[^/]*\}|[:*][^/]*)`)
	requiredTag  = regexp.MustCompile(`required|notEmpty`)
	envCall      = regexp.MustCompile(`(?i)(get|lookup|must|required?)env$`)
	apiPrefix    = regexp.MustCompile(`^/(api|v\d)`)
)

// The names of functions, in the usual libraries, whose first string says something.
var (
	routeCalls  = strings.Fields("Handle HandleFunc Handler HandlerFunc Get GET Any All Path Method MethodFunc")
	groupCalls  = strings.Fields("Group Route Mount PathPrefix StripPrefix Party")
	prefixCalls = strings.Fields("SetEnvPrefix Process MustProcess Provider WithEnvVarPrefix PrefixLookuper DefaultEnvars")
)

// NewSurvey reads the packages of a service that belong to its own module.
func NewSurvey(service programs.Location, packages []programs.Sources) *Survey {
	s := &Survey{service: service, literals: map[string]bool{}, switches: map[string]bool{}, keys: map[string]bool{},
		described: map[string]bool{}, read: map[string]bool{}, required: map[string]bool{}}
	for _, p := range packages {
		if server := customary.Driven(p.Path); server != "" {
			s.Drivers = appendNew(s.Drivers, server)
		}
		if p.Module != service.Module {
			continue
		}
		for _, name := range p.Files {
			if file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution); err == nil {
				s.readGo(file)
			}
		}
	}
	for _, dir := range []string{service.ModuleDir, service.Dir} {
		entries, _ := os.ReadDir(dir) // these files are optional
		for _, e := range entries {
			if name := strings.ToLower(e.Name()); e.Type().IsRegular() &&
				(strings.HasPrefix(name, "readme") || strings.Contains(name, ".env") || strings.Contains(name, "compose") || name == "dockerfile") {
				data, _ := os.ReadFile(filepath.Join(dir, e.Name()))
				for _, word := range variableName.FindAllString(string(data), -1) {
					s.described[word] = true
				}
			}
		}
	}
	s.findExamples()
	return s
}

func (s *Survey) readGo(file *ast.File) {
	var routes routeFile
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ImportSpec:
			return false
		case *ast.BasicLit:
			s.readString(stringOf(n))
		case *ast.TypeSpec:
			s.readFields(n.Type, "")
		case *ast.ValueSpec:
			s.readFields(n.Type, "")
		case *ast.CallExpr:
			s.readCall(n, &routes)
		}
		return true
	})
	s.routes = append(s.routes, routes)
}

// stringOf returns the value of a string literal, or "".
func stringOf(e ast.Expr) string {
	if lit, ok := e.(*ast.BasicLit); ok && lit != nil && lit.Kind == token.STRING {
		text, _ := strconv.Unquote(lit.Value) // the parser has checked it
		return text
	}
	return ""
}

func (s *Survey) readString(text string) {
	if len(text) > 300 {
		return
	}
	s.literals[text] = true
	for _, word := range variableName.FindAllString(text, -1) {
		if s.keys[word] = true; strings.HasSuffix(text, "_") && word == text {
			s.addPrefix(word, 0)
		}
	}
	if settingName.MatchString(text) {
		s.keys[upperSnake(text)] = true
	}
	for _, server := range customary.Servers {
		port := fmt.Sprint(server.Port())
		if text == port || strings.Contains(text, ":"+port) || customary.AtSocket(text) == server ||
			slices.ContainsFunc(server.Names(), func(name string) bool { return text == name || strings.Contains(text, name+":") }) {
			s.mentioned = appendNew(s.mentioned, server)
		}
	}
}

// readFields collects the names that libraries such as envconfig and viper derive from the fields
// of a struct. The stem has the names of the enclosing fields.
func (s *Survey) readFields(typ ast.Expr, stem string) {
	st, ok := typ.(*ast.StructType)
	if !ok {
		return
	}
	for _, f := range st.Fields.List {
		tag := reflect.StructTag(stringOf(f.Tag))
		for _, field := range f.Names {
			name, _, _ := strings.Cut(cmp.Or(tag.Get("env"), tag.Get("envconfig"), tag.Get("envPrefix"), tag.Get("mapstructure"), tag.Get("koanf"), field.Name), ",")
			for _, key := range []string{upperSnake(name), strings.ToUpper(name)} {
				s.keys[stem+key] = true
			}
			if requiredTag.MatchString(string(tag)) && validVariable.MatchString(name) && name != field.Name {
				s.required[stem+name] = true
			}
			inner := f.Type
			if star, ok := inner.(*ast.StarExpr); ok {
				inner = star.X
			}
			next := stem + strings.TrimSuffix(upperSnake(name), "_") + "_"
			if _, inline := inner.(*ast.StructType); inline {
				s.readFields(inner, next)
			} else if isAddress(next+"HOST") && !doc.IsPredeclared(gosource.Expr(inner)) { // a struct that is declared elsewhere
				for part := range strings.FieldsSeq("URL DSN ADDR HOST PORT USER USERNAME PASSWORD NAME DATABASE SSLMODE") {
					s.described[next+part] = true
				}
			}
		}
	}
}

func (s *Survey) readCall(call *ast.CallExpr, routes *routeFile) {
	if len(call.Args) == 1 && validVariable.MatchString(stringOf(call.Args[0])) && envCall.MatchString(gosource.Expr(call.Fun)) {
		s.read[stringOf(call.Args[0])] = true
	}
	selector, ok := call.Fun.(*ast.SelectorExpr)
	at := slices.IndexFunc(call.Args, func(e ast.Expr) bool { text := stringOf(e); return text != "" && text != "GET" && text != "POST" })
	if !ok || at < 0 {
		return
	}
	name, text := selector.Sel.Name, stringOf(call.Args[at])
	switch m := routePattern.FindStringSubmatch(text); {
	case m != nil && (strings.EqualFold(name, "POST") || strings.HasPrefix(text, "POST") || stringOf(call.Args[0]) == "POST"):
		routes.posts = appendNew(routes.posts, m[1])
	case m != nil && slices.Contains(routeCalls, name):
		routes.gets = appendNew(routes.gets, m[1])
	case m != nil && slices.Contains(groupCalls, name):
		routes.groups = appendNew(routes.groups, m[1])
	case slices.Contains(prefixCalls, name) && settingName.MatchString(text):
		s.addPrefix(strings.TrimSuffix(strings.ToUpper(text), "_")+"_", len(s.prefixes))
	case strings.HasPrefix(name, "Bool"):
		s.switches[text] = true
	}
}

func (s *Survey) addPrefix(prefix string, at int) {
	if !slices.Contains(s.prefixes, prefix) {
		s.prefixes = slices.Insert(s.prefixes, at, prefix)
	}
}

// mayRead reports whether the source has the name of a variable, perhaps without its prefix.
func (s *Survey) mayRead(name string) bool {
	return s.keys[name] || slices.ContainsFunc(s.prefixes, func(prefix string) bool { return s.keys[strings.TrimPrefix(name, prefix)] })
}

var wordStart = regexp.MustCompile(`([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])`)

// upperSnake turns database.url, database-url and DatabaseURL into DATABASE_URL.
func upperSnake(name string) string {
	name = wordStart.ReplaceAllString(strings.ReplaceAll(name, "ySQL", "ysql"), "$1${3}_$2$4") // MySQL is one word
	return strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(name))
}

// names returns the possible names of the service's variables for which wanted returns true, the
// least likely first. The program's output may name one too.
func (s *Survey) names(output []string, wanted func(name string) bool) (list []string) {
	printed := printedNames(output)
	sorted := func(set map[string]bool) []string {
		return slices.DeleteFunc(slices.Sorted(maps.Keys(set)), func(name string) bool { return !wanted(name) })
	}
	groups := [][]string{sorted(s.described), sorted(s.keys), sorted(printed)}
	var prefixed []string
	const maxPrefixes = 4
	for _, prefix := range last(s.prefixes, maxPrefixes) {
		for _, name := range slices.Concat(groups...) {
			prefixed = append(prefixed, prefix+name)
		}
	}
	for _, name := range slices.Backward(slices.Concat(prefixed, slices.Concat(groups...))) {
		if validVariable.MatchString(name) && wanted(name) {
			list = appendNew(list, name)
		}
	}
	slices.Reverse(list)
	return list
}

var (
	validVariable = regexp.MustCompile(`^[A-Z][A-Z0-9_]*$`)
	printedName   = regexp.MustCompile(`[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]`)
	settingsFile  = regexp.MustCompile(`\.(ya?ml|json|toml|ini|conf|cfg|properties)$`)
)

// printedNames returns the words of a program's output, spelled as variables.
func printedNames(output []string) map[string]bool {
	names := map[string]bool{}
	for _, word := range printedName.FindAllString(strings.Join(last(output, 50), "\n"), -1) {
		if name := upperSnake(word); name == word || strings.Contains(name, "_") && !settingsFile.MatchString(word) {
			names[name] = true
		}
	}
	return names
}

// likelyServers returns the servers that the service may need, the most likely first. The drivers
// that it links say which one a name such as DATABASE_URL means.
func (s *Survey) likelyServers(output []string) (list []customary.Server) {
	for _, server := range slices.Concat(s.Drivers, s.mentioned) {
		list = appendNew(list, server)
	}
	generic := false
	for _, name := range s.names(output, isAddress) {
		if server, _ := customary.Variable(name); server != "" {
			list = appendNew(list, server)
		} else {
			generic = true
		}
	}
	if generic && !slices.ContainsFunc(list, customary.Server.SQL) {
		list = append(list, customary.Postgres)
	}
	return list
}

// paths returns the paths to request from the service with GET and with POST. It returns none if
// nothing suggests a database.
func (s *Survey) paths() (gets, posts []string) {
	if len(s.likelyServers(nil)) == 0 {
		return nil, nil
	}
	gets = s.fullPaths(observer.UsualPaths, func(f routeFile) []string { return slices.Concat(f.gets, f.groups) })
	posts = s.fullPaths(nil, func(f routeFile) []string { return f.posts })
	return gets[:min(len(gets), maxGets)], posts[:min(len(posts), maxPosts)]
}

// fullPaths returns the usual paths, and some routes under each group that they may belong to. The
// most likely come first.
func (s *Survey) fullPaths(usual []string, routes func(routeFile) []string) []string {
	roots := []string{""}
	for _, f := range s.routes {
		for _, g := range f.groups {
			if apiPrefix.MatchString(g) {
				roots = appendNew(roots, g)
			}
		}
	}
	cost := map[string]int{}
	add := func(base int, parts ...string) {
		joined := strings.ReplaceAll(path.Join(parts...), "{$}", "")
		name := parameter.ReplaceAllString(joined, "/1")
		if name != joined {
			base += 2
		}
		if strings.HasSuffix(parts[len(parts)-1], "/") && !strings.HasSuffix(name, "/") {
			name += "/"
		}
		if old, found := cost[name]; (!found || base < old) && !strings.HasPrefix(name, "/debug/") && !strings.ContainsAny(name, `{}[]\^`) {
			cost[name] = base
		}
	}
	for _, name := range usual {
		add(0, name)
	}
	for _, f := range s.routes {
		for _, name := range routes(f) {
			for _, root := range roots {
				add(min(len(root), 1), root, name)
				for _, group := range f.groups {
					add(1+min(len(root), 1), root, group, name)
				}
			}
		}
	}
	return slices.SortedFunc(maps.Keys(cost), func(a, b string) int { return cmp.Or(cost[a]-cost[b], len(a)-len(b), strings.Compare(a, b)) })
}
