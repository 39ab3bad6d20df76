package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/mattn/go-shellwords"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/service"
)

// With holds the values of the flag -with. It is a [flag.Value].
type With struct {
	wire.With
	values []string // as given, for rerun commands
	items  []item
	none   bool // the hunt makes no guesses
}

// An item is a server or a main package, with its options or arguments.
type item struct {
	name  string
	words []string
}

func (it item) has(option string) bool {
	return slices.ContainsFunc(it.words, func(w string) bool { return strings.HasPrefix(w, option+"=") })
}

// flagValues returns values of -with for some items, as few as their order allows.
func flagValues(items []item) (values []string) {
	var names []string
	for i, it := range items {
		if names = append(names, it.name); len(it.words) > 0 || i == len(items)-1 {
			values, names = append(values, joinWords(append([]string{strings.Join(names, ",")}, it.words...))), nil
		}
	}
	return values
}

// server returns the first server of a kind, or nil.
func (w *With) server(kind customary.Server) *wire.Server {
	if i := slices.IndexFunc(w.Servers, func(s wire.Server) bool { return s.Kind == kind }); i >= 0 {
		return &w.Servers[i]
	}
	return nil
}

func (w *With) String() string { return strings.Join(w.values, "; ") }

// Set adds a list of servers and main packages. The words after the list belong to its last item.
func (w *With) Set(value string) error {
	words, err := splitWords(value)
	if err != nil {
		return err
	} else if len(words) == 0 {
		words = []string{""}
	}
	names := strings.Split(words[0], ",")
	for i, name := range names {
		var rest []string
		if i == len(names)-1 {
			rest = words[1:]
		}
		if err := w.add(name, rest); err != nil {
			return err
		}
		w.items = append(w.items, item{name, rest})
	}
	w.values = append(w.values, value)
	return nil
}

func (w *With) add(name string, words []string) error {
	switch kind := customary.Named(name); {
	case kind != "":
		return w.addServer(kind, name, words)
	case (name == "docker" || name == "none") && len(words) > 0:
		return fmt.Errorf("expected nothing after %s, found %q", name, words[0])
	case name == "docker":
		w.Docker = true
	case name == "none":
		w.none = true
	case isPackage(name):
		w.Services = append(w.Services, service.Program{Package: name, Args: words})
	default:
		return fmt.Errorf("expected postgres, mysql, redis, docker or a main package such as ./cmd/api, found %q", name)
	}
	return nil
}

func isPackage(word string) bool {
	return strings.ContainsAny(word, "./") && !strings.Contains(word, "://") && !strings.HasPrefix(word, "-")
}

func (w *With) addServer(kind customary.Server, name string, options []string) error {
	s := wire.Server{Server: service.Server{Address: customary.Address{Kind: kind, Host: name}}}
	for _, option := range options {
		key, value, ok := strings.Cut(option, "=")
		if !ok || key == "" {
			return fmt.Errorf("expected NAME=VALUE after %s, such as port=%d, found %q; separate servers with commas", name, kind.Port()+1, option)
		}
		if err := setOption(&s, key, value); err != nil {
			return fmt.Errorf("%s %s: %w", name, key, err)
		}
	}
	for _, other := range w.Servers {
		if port := cmp.Or(s.Port, kind.Port()); port == cmp.Or(other.Port, other.Kind.Port()) {
			return fmt.Errorf("expected one server at port %d, found two; name each once, or give one of them port=", port)
		} else if other.Host == s.Host {
			s.Host = fmt.Sprint(name, "-", port)
		}
	}
	s.Program = map[string]string{"valkey": "valkey-server", "mariadb": "mariadbd"}[name] // other names accept either product
	w.Servers = append(w.Servers, s)
	return nil
}

func setOption(s *wire.Server, key, value string) error {
	if slices.Contains([]string{"user", "database", "schema", "migrations", "setup"}, key) {
		if !s.Kind.SQL() {
			return errors.New("only postgres and mysql have this option")
		} else if value == "" {
			return errors.New("expected a value")
		}
	}
	switch key {
	case "port":
		port, err := strconv.ParseUint(value, 10, 16)
		if err != nil || port == 0 {
			return fmt.Errorf("expected a number from 1 to 65535, found %q", value)
		} else if s.Port != 0 {
			s.Ports = append(s.Ports, uint16(port))
		}
		s.Port = cmp.Or(s.Port, uint16(port))
	case "host":
		if !plainHost.MatchString(strings.ToLower(value)) {
			return fmt.Errorf("expected a host name, found %q", value)
		}
		s.Hosts = append(s.Hosts, value)
	case "user":
		s.User, s.Strict.User = value, true
	case "password":
		s.Password, s.Strict.Password = value, true
	case "database":
		s.Database, s.Strict.Database = value, true
	case "schema":
		s.Schema = value
	case "migrations":
		s.Migrations = value
	case "setup":
		words, err := splitWords(value)
		if err != nil || len(words) == 0 || !isPackage(words[0]) {
			return fmt.Errorf("expected a main package and its arguments, such as './cmd/migrate up', found %q", value)
		}
		s.Setup = &service.Program{Package: words[0], Args: words[1:]}
	default:
		if s.Settings == nil {
			s.Settings = map[string]string{}
		}
		s.Settings[key] = value
	}
	return nil
}

// splitWords splits s as a shell does, without variables or operators.
func splitWords(s string) ([]string, error) {
	parser := shellwords.NewParser()
	parser.SetExcludeSeparators([]rune(";&|<>()`")...)
	words, err := parser.Parse(s) //dst:ignore escape it runs commands only with ParseBacktick
	if err != nil {
		return nil, errors.New("expected a closing quote, or a character after the last backslash")
	}
	return words, nil
}

// joinWords is the inverse of [splitWords].
func joinWords(words []string) string {
	var quoted []string
	for _, word := range words {
		if word == "" || strings.ContainsAny(word, " \t\r\n'\"\\") {
			word = `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(word) + `"`
		}
		quoted = append(quoted, word)
	}
	return strings.Join(quoted, " ")
}

// resolve finds the servers' programs and files, and completes their addresses. Paths are relative
// to dir. Env holds the tests' variables.
func (w *With) resolve(dir string, env []string) error {
	w.Servers = slices.Clone(w.Servers)
	for i := range w.Servers {
		s := &w.Servers[i]
		err := s.Locate()
		if err == nil {
			err = errors.Join(locate(&s.Schema, dir, "a file of SQL in schema=", false), locate(&s.Migrations, dir, "a directory in migrations=", true))
		}
		if err != nil {
			return fmt.Errorf("-with %s: %w", s.Host, err)
		}
		if slices.IndexFunc(w.Servers, func(o wire.Server) bool { return o.Kind == s.Kind }) == i {
			w.adopt(s, env)
			s.Clients = clientsOf(s)
		}
		complete(s)
	}
	return nil
}

// clientsOf returns the clients that belong to a server's installation.
func clientsOf(s *wire.Server) (paths []string) {
	program, _ := filepath.EvalSymlinks(s.Program) // it has just been found
	for _, name := range s.Kind.Clients() {
		dir := filepath.Dir(program)
		if path, err := installed.Find(filepath.Join(dir, name), filepath.Join(dir, "..", "bin", name)); err == nil {
			paths = append(paths, path)
		}
	}
	return paths
}

func locate(path *string, dir, expected string, isDir bool) (err error) {
	if *path == "" {
		return nil
	}
	given := *path
	if !filepath.IsAbs(given) {
		if *path, err = filepath.Abs(filepath.Join(dir, given)); err != nil {
			return err
		}
	}
	if info, err := os.Stat(*path); err != nil {
		return fmt.Errorf("expected %s: %w", expected, err)
	} else if info.IsDir() != isDir {
		return fmt.Errorf("expected %s, found %s; schema= takes a file, and migrations= a directory", expected, given)
	}
	return nil
}

// adopt puts a server where the user's variables expect it, as far as its options leave that open.
func (w *With) adopt(s *wire.Server, env []string) {
	for _, v := range env {
		name, value, _ := strings.Cut(v, "=")
		a, ok := customary.Parse(value)
		if kind, part := customary.Variable(name); !ok && (part == customary.Port || part == customary.HostPort || part == customary.Host) {
			if part == customary.Port {
				value = ":" + value
			}
			a, ok = customary.Parse(string(cmp.Or(kind, s.Kind)) + "://" + value)
			ok = ok && (kind != "" || s.Kind.SQL())
		}
		taken := slices.ContainsFunc(w.Servers, func(o wire.Server) bool { return o.Host != s.Host && cmp.Or(o.Port, o.Kind.Port()) == a.Port })
		if !ok || a.Kind != s.Kind || taken {
			continue
		}
		if !a.Local() {
			s.Hosts = append(s.Hosts, a.Host)
		}
		if s.Port == 0 && a.Port != s.Kind.Port() { // setup reaches only the main port
			s.Port, s.Ports = a.Port, append(s.Ports, s.Kind.Port())
		} else {
			s.Ports = append(s.Ports, a.Port)
		}
		if s.User = cmp.Or(s.User, a.User); s.Kind.SQL() {
			s.Database = cmp.Or(s.Database, a.Database)
		}
		// Redis refuses a password that it does not expect, and so does MySQL while setup runs.
		if expects := s.Kind == customary.Redis || s.Kind == customary.MySQL && s.Setup != nil && s.User == a.User; expects && !s.Strict.Password && a.Password != "" {
			s.Password, s.Strict.Password = a.Password, true
		}
	}
}

// complete fills in what neither the options of a server nor the variables have said.
func complete(s *wire.Server) {
	s.Port = cmp.Or(s.Port, s.Kind.Port())
	s.Server = s.WithSetting("port", fmt.Sprint(s.Port)).WithSocket()
	if s.Kind.SQL() {
		// Some suites insist on "test" in the name, and some create a database with just that name.
		s.User, s.Database = cmp.Or(s.User, s.Kind.Superuser()), cmp.Or(s.Database, "dst_test")
	} else if s.Password != "" {
		s.Server = s.WithLogin("", s.Password, "").WithLogin(s.User, s.Password, "") // a client may omit the user
	}
	if root := s.Kind.Superuser(); s.Kind == customary.MySQL && s.User != root {
		s.Roles = map[string]string{root: ""} // it would get the user's password
	}
}

// warmServers starts the servers once. That builds their cached directories outside of the tests'
// time, and reports a bad schema or setting once instead of for each test.
func (p *pkg) warmServers(ctx context.Context) error {
	if len(p.settings.With.Servers) == 0 {
		return nil
	}
	fmt.Fprintln(p.settings.Progress, "preparing the servers")
	seeds, err := p.run(ctx, wire.Request{With: wire.With{Warm: true}}, 1, 1)
	if err != nil || seeds[0].failure == nil {
		return err
	}
	f := seeds[0].failure
	return errors.New(strings.TrimPrefix(f.Message, f.Place.String()+": ")) // the place is in dst
}
