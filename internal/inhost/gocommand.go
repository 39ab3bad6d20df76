//go:build dstsim

package inhost

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/sched"
)

// answers are those that the hunt has for the go command so far.
var answers wire.Answers

func readAnswers(file string) error {
	if file == "" {
		return nil
	}
	data, err := os.ReadFile(file)
	return cmp.Or(err, json.Unmarshal(data, &answers))
}

// An unsupportedError says why a go command cannot be imitated.
type unsupportedError string

func (e unsupportedError) Error() string { return string(e) }

// errPrinted is a failure whose message has been printed.
var errPrinted = errors.New("failed")

// goCommand is the main function of the stand-in for the go command.
func goCommand() int {
	args := os.Args[1:]
	if len(args) == 3 && args[0] == "tool" && (args[1] == "-n" || !hunting()) {
		fmt.Println("/bin/true") // tests find out in this way that there is a compiler
		return 0
	} else if !hunting() {
		fmt.Fprintln(os.Stderr, "go: a stand-in, which builds nothing")
		return 2
	}
	verb, args, err := changeDir(args)
	if err == nil {
		err = goVerb(verb, args)
	}
	if why, ok := errors.AsType[unsupportedError](err); ok {
		sentence := fmt.Sprintf("the test runs go %s, but %s", verb, why)
		current.stage.Unsupported(sentence)
		err = errors.New("dst: " + sentence)
	}
	if err == nil {
		return 0
	} else if err != errPrinted {
		fmt.Fprintln(os.Stderr, err)
	}
	return 1
}

// changeDir applies the flag -C, which may precede or follow the verb, and returns the other words.
func changeDir(args []string) (verb string, rest []string, err error) {
	for i := 0; i < min(2, len(args)); i++ {
		name, dir, joined := strings.Cut(args[i], "=")
		if end := i + 1; name == "-C" || name == "--C" {
			if !joined && end < len(args) {
				dir, end = args[end], end+1
			}
			if err := os.Chdir(dir); err != nil {
				return "", nil, fmt.Errorf("go: %w", err)
			}
			args = append(args[:i:i], args[end:]...)
			break
		}
	}
	if len(args) == 0 {
		return "", nil, errors.New("usage: go <command> [arguments]")
	}
	return args[0], args[1:], nil
}

func goVerb(verb string, args []string) error {
	switch {
	case verb == "build":
		return goBuild(args)
	case verb == "install":
		return goInstall(args)
	case verb == "run":
		return goRun(args)
	case verb == "list":
		return goList(args)
	case verb == "env":
		return goEnv(args)
	case verb == "version" && len(args) == 0:
		fmt.Printf("go version %s %s/%s\n", runtime.Version(), runtime.GOOS, runtime.GOARCH)
		return nil
	case verb == "version":
		return unsupportedError("built programs have no build information on the simulated disk")
	}
	return unsupportedError("a hunt imitates only go build, install, run, list, env and version")
}

// parse parses the flags of GOFLAGS that the set knows, and then those of args.
func parse(set *flag.FlagSet, args []string) error {
	set.SetOutput(io.Discard)
	for _, word := range words(os.Getenv("GOFLAGS")) {
		if name, value, hasValue := strings.Cut(strings.TrimLeft(word, "-"), "="); hasValue && set.Lookup(name) != nil {
			if err := set.Set(name, value); err != nil {
				return unsupportedError(fmt.Sprintf("a hunt cannot imitate %s in GOFLAGS (%v)", word, err))
			}
		}
	}
	if err := set.Parse(args); err != nil {
		return unsupportedError(fmt.Sprintf("a hunt cannot imitate its flags (%v)", err))
	}
	return nil
}

// answerTo returns the answer to a query. If the hunt has not given it yet, the real process ends here.
func answerTo(q wire.Query) wire.Answer {
	a, ok := answers.Find(q)
	if !ok {
		send(wire.Line{Query: &q})
		_, _, _ = syscall.RawSyscall(syscall.SYS_EXIT_GROUP, 0, 0, 0) // os.Exit would end the simulated process
	}
	return a
}

// ask returns the answer to a query about the working directory, and prints its output.
func ask(q wire.Query) (wire.Answer, error) {
	var err error
	if q.Dir, err = os.Getwd(); err != nil {
		return wire.Answer{}, fmt.Errorf("go: %w", err)
	}
	if !utf8.ValidString(fmt.Sprint(q)) { // JSON would change the query, so that no answer matched
		return wire.Answer{}, unsupportedError("a hunt takes only arguments in UTF-8")
	}
	if err := checkSource(q); err != nil {
		return wire.Answer{}, err
	}
	sched.Enter() // in kernel context, the run does not depend on the other answers
	a := answerTo(q)
	sched.Leave()
	if a.Unsupported != "" {
		return a, unsupportedError(a.Unsupported)
	}
	fmt.Print(a.Stdout)
	fmt.Fprint(os.Stderr, a.Stderr)
	if a.Failed {
		return a, errPrinted
	}
	return a, nil
}

func goList(args []string) error {
	q, set := wire.Query{List: wire.List{Wanted: true}}, flag.NewFlagSet("list", flag.ContinueOnError)
	sourceFlags(set, &q)
	set.BoolVar(&q.List.Modules, "m", false, "")
	set.BoolVar(&q.List.Deps, "deps", false, "")
	set.BoolVar(&q.List.Tolerant, "e", false, "")
	set.BoolVar(&q.List.Find, "find", false, "")
	set.StringVar(&q.List.Format, "f", "", "")
	set.BoolFunc("json", "", func(value string) error {
		if q.List.JSON = value != "false"; value != "true" {
			q.List.Fields = value
		}
		return nil
	})
	if err := parse(set, args); err != nil {
		return err
	}
	q.Patterns = set.Args()
	_, err := ask(q)
	return err
}

// goVariables are those that go env prints by default.
var goVariables = strings.Fields(`CGO_ENABLED GOARCH GOBIN GOCACHE GOEXE GOFLAGS GOHOSTARCH GOHOSTOS GOMOD GOMODCACHE GOOS
	GOPATH GOROOT GOTOOLCHAIN GOVERSION GOWORK`)

// goVariable returns a setting of the go command, which is the same on every machine.
func goVariable(name string) string {
	set := os.Getenv(name)
	switch name {
	case "CGO_ENABLED":
		return cmp.Or(set, "1")
	case "GOARCH", "GOHOSTARCH":
		return cmp.Or(set, runtime.GOARCH)
	case "GOOS", "GOHOSTOS":
		return cmp.Or(set, runtime.GOOS)
	case "GOCACHE":
		return cmp.Or(set, filepath.Join(os.Getenv("HOME"), ".cache", "go-build"))
	case "GOMOD":
		return cmp.Or(nearest("go.mod"), os.DevNull)
	case "GOMODCACHE":
		return cmp.Or(set, inGOPATH("pkg/mod"))
	case "GOPATH":
		return cmp.Or(set, filepath.Join(os.Getenv("HOME"), "go"))
	case "GOROOT":
		return cmp.Or(set, wire.GOROOT)
	case "GOTOOLCHAIN":
		return cmp.Or(set, "local")
	case "GOVERSION":
		return runtime.Version()
	case "GOWORK":
		return cmp.Or(set, nearest("go.work"))
	}
	return set
}

// inGOPATH returns a path in the first directory of GOPATH.
func inGOPATH(path string) string {
	first, _, _ := strings.Cut(goVariable("GOPATH"), ":")
	return filepath.Join(first, path)
}

// nearest returns the file with a name in the working directory or its closest parent, or "".
func nearest(name string) string {
	dir, _ := os.Getwd() // without one, there is no such file
	for ; ; dir = filepath.Dir(dir) {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && !info.IsDir() {
			return filepath.Join(dir, name)
		} else if dir == filepath.Dir(dir) {
			return ""
		}
	}
}

func goEnv(args []string) error {
	set := flag.NewFlagSet("env", flag.ContinueOnError)
	asJSON := set.Bool("json", false, "")
	if err := parse(set, args); err != nil {
		return err
	}
	names, values := set.Args(), map[string]string{}
	if len(names) == 0 {
		names = goVariables
	}
	for _, name := range names {
		switch values[name] = goVariable(name); {
		case *asJSON:
		case set.NArg() == 0:
			fmt.Printf("%s='%s'\n", name, strings.ReplaceAll(values[name], "'", `'\''`))
		default:
			fmt.Println(values[name])
		}
	}
	if !*asJSON {
		return nil
	}
	e := json.NewEncoder(os.Stdout)
	e.SetIndent("", "\t")
	return e.Encode(values)
}
