package world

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
