package dst

import (
	"fmt"
	"maps"
	"strings"

	"github.com/dstkit/dst/sched"
)

// programs holds what a world knows about the programs that its hosts run.
type programs struct {
	w          *World
	registered bool        // some are, by World.Program
	loads      []load      // of programs of Main
	executions []execution // of programs of Executable
}

// Program puts a program on every host: a file that os/exec and os.StartProcess can
// run, as which main stands in for the machine's own. A name without a slash is that
// of a file in /usr/bin; any other must be an absolute path. Hosts have a PATH then,
// unless the test set one.
//
// What runs it gets a process of its own, on the same host: with its arguments
// (os.Args), environment, working directory, standard files (pipes, as the Cmd has
// it), pid, signals, memory, and randomness. Its exit status is what
// main returns; os.Exit and log.Fatal work, too. A panic of main ends it as on Linux, and
// fails the seed, unless there is [AllowPanics]. It shares the host's network, disk and
// clock, and ends with the host's own process.
//
// Programs should be there before main of a host begins. It panics if there is one of
// that name already.
func (w *World) Program(name string, main func() int) {
	w.in()
	if main == nil {
		panic(fmt.Sprintf("dst: Program(%q): main is nil", name))
	}
	path := name
	if !strings.Contains(name, "/") {
		path = "/usr/bin/" + name
	}
	sched.Enter()
	defer sched.Leave()
	if err := w.sys.program(path, main); err != nil {
		panic(fmt.Sprintf("dst: Program(%q): %v", name, err))
	}
	w.programs.registered = true
	for _, h := range w.hosts {
		if p := h.m.Process(); p != nil && p.Env()["PATH"] == "" {
			p.Env()["PATH"] = defaultPath
		}
	}
}

// defaultPath is where a shell looks for programs.
const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// environment is what a process of a host begins with.
func (ps *programs) environment(h *Host) map[string]string {
	if !ps.registered {
		return h.env
	}
	env := map[string]string{"PATH": defaultPath}
	maps.Copy(env, h.env)
	return env
}
