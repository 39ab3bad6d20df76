package secret

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/dstkit/dst/internal/base/memory"
)

// An input is something that a host was given. Worlds only note their inputs. The analysis waits until
// there is output, so it neither slows a seed nor fills a cache that the test's body could use.
type input struct {
	kind        kind
	name, value string
}

type kind int

const (
	variable kind = iota
	argument
	file
)

// maxValues bounds the inputs with one name, since a test may draw a new value under each seed.
const maxValues = 128

// A world must not wait for a lock, so this state is replaced and never locked.
var (
	added  = map[string][]string{} // the values of each name, or nil after StopAdding
	own    atomic.Pointer[[]input] // of this process
	shared *os.File                // the inputs of all processes, one in a line; or nil
	latest atomic.Pointer[analysis]
)

// An analysis holds the secrets of the inputs so far.
type analysis struct {
	set       Set
	variables []string
	own       int   // the number of own inputs that it covers
	shared    int64 // likewise, in bytes
}

// AddVariables adds variables, as NAME=value. Calls of the Add functions must not be concurrent.
func AddVariables(env ...string) {
	for _, v := range env {
		name, value, _ := strings.Cut(v, "=")
		add(input{variable, name, value})
	}
}

// AddArguments adds the arguments of a program. A value is named after its flag.
func AddArguments(args ...string) {
	const positional = "argument"
	name := positional
	for _, arg := range args {
		flag, value, hasValue := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		switch {
		case !strings.HasPrefix(arg, "-"):
			add(input{argument, name, arg})
			name = positional
		case hasValue:
			add(input{argument, flag, value})
			name = positional
		default:
			name = flag
		}
	}
}

// AddFile adds a real file, if it may hold settings.
func AddFile(path string, data []byte) {
	if name := filepath.Base(path); holdsSettings(name, int64(len(data))) {
		add(input{file, name, string(data)})
	}
}

// AddPath is like [AddFile] for the files at or below a path. A host cannot get an unreadable one either.
func AddPath(root string) {
	_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && holdsSettings(info.Name(), info.Size()) {
			data, _ := os.ReadFile(path) //nolint:gosec // the user has named it
			AddFile(path, data)
		}
		return nil
	})
}

// StopAdding is for a test binary that works for a command. That command names the user's secrets, and
// has to see the values that it has guessed.
func StopAdding() { added = nil }

func add(in input) {
	values := added[in.name]
	if added == nil || len(values) >= maxValues || slices.Contains(values, in.value) {
		return
	}
	added[in.name] = append(values, in.value)
	own.Store(new(append(ownInputs(), in)))
	if shared != nil {
		_, _ = shared.WriteString(strconv.Itoa(int(in.kind)) + " " + strconv.Quote(in.name) + " " + strconv.Quote(in.value) + "\n")
	}
}

func ownInputs() []input {
	if list := own.Load(); list != nil {
		return *list
	}
	return nil
}

// Share returns a path with which other processes can [Join] this one, or "" if that is impossible. The
// file is in memory, so it ends with the processes, and a full disk cannot reveal a secret.
func Share() string {
	f, err := memory.NewFile()
	if err != nil {
		return ""
	}
	shared = f
	return f.Name()
}

// Join makes this process share its inputs with the one that has called [Share], from now on.
func Join(path string) {
	if path != "" {
		shared, _ = os.OpenFile(path, os.O_RDWR|os.O_APPEND, 0) //nolint:gosec // without it, the own inputs remain
	}
}

// Known returns the secrets of the inputs so far.
func Known() Set {
	var a analysis
	if last := latest.Load(); last != nil {
		a = *last
	}
	all := ownInputs()
	others, size := sharedInputs(a.shared)
	inputs := slices.Concat(all[a.own:], others)
	if len(inputs) == 0 {
		return a.set
	}
	a.own, a.shared = len(all), a.shared+size
	a.variables = slices.Clone(a.variables)
	for _, in := range inputs {
		a.variables = append(a.variables, in.variables()...)
	}
	slices.Sort(a.variables)
	a.variables = slices.Compact(a.variables)
	a.set = Find(a.variables)
	latest.Store(&a)
	return a.set
}

// sharedInputs returns the inputs in the complete lines after an offset, and the size of those lines.
func sharedInputs(offset int64) (inputs []input, size int64) {
	if shared == nil {
		return nil, 0
	}
	data, _ := io.ReadAll(io.NewSectionReader(shared, offset, math.MaxInt64-offset)) // the next call gets the rest
	data = data[:bytes.LastIndexByte(data, '\n')+1]
	for line := range strings.Lines(string(data)) {
		var in input
		if _, err := fmt.Sscanf(line, "%d %q %q", &in.kind, &in.name, &in.value); err == nil {
			inputs = append(inputs, in)
		}
	}
	return inputs, int64(len(data))
}
