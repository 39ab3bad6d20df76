//go:build linux && (amd64 || arm64)

package native

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/sched"
)

// A System is what the native processes of one world have in common.
type System struct {
	w        *sched.World
	root     *stub.Root // nil until a program runs
	binaries *installed.Manifest
	machines map[*kernel.Machine]*machine
	objects  uint64 // created so far
	stopped  bool
}

// A machine is what the native processes of one boot have in common.
type machine struct {
	boot        int
	futexes     []*thread // that wait, in the order of their arrival
	segments    []*segment
	lastSegment int32
}

// New returns the system of a world. It adds the files that programs load to binaries.
func New(w *sched.World, binaries *installed.Manifest) *System {
	return &System{w: w, binaries: binaries, machines: map[*kernel.Machine]*machine{}}
}

// defaultPath follows the program's own directory in PATH, unless the process has that variable.
const defaultPath = ":/usr/local/bin:/usr/bin:/bin"

// Run makes the calling goroutine the main thread of an installed program, which replaces that of k.
// It is called outside of kernel context, and returns only if the program cannot start.
// If own is not nil, it runs that executable instead of looking for one with the name.
func (s *System) Run(k *kernel.Process, name string, own *linked.Executable) error {
	sched.Enter()
	t, err := s.start(k, name, own)
	sched.Leave()
	if err != nil {
		return err
	}
	t.run()
	for { // the process may have other threads
		new(sched.Waiter).Wait("the end of " + name)
	}
}

// locate makes a program visible to k. It returns the program's first argument and its file.
func (s *System) locate(k *kernel.Process, name string, own *linked.Executable) (program, file string, err error) {
	view := &installed.View{Disk: k.Machine().Disk(), Manifest: s.binaries}
	if own != nil {
		file, err = installEmbedded(view, own)
		return k.Args()[0], file, err
	}
	if program, err = installed.Find(name); err != nil {
		return "", "", err
	}
	file, err = view.Mount(program)
	return program, file, err
}

func (s *System) start(k *kernel.Process, name string, own *linked.Executable) (*thread, error) {
	program, file, err := s.locate(k, name, own)
	if err != nil {
		return nil, err
	}
	if s.root == nil {
		if s.root, err = stub.Start(); err != nil {
			return nil, fmt.Errorf("this machine cannot run installed programs in a simulation: %w", err)
		}
	}
	vars := map[string]string{"PATH": path.Dir(program) + defaultPath}
	maps.Copy(vars, k.Env())
	var env []string
	for _, key := range slices.Sorted(maps.Keys(vars)) {
		env = append(env, key+"="+vars[key])
	}
	p := &process{sys: s, k: k, m: s.machineOf(k.Machine()), tests: own != nil && own.Tests, options: defaultOptions()}
	image, err := p.open(file, append([]string{program}, k.Args()[1:]...), env)
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		err = fmt.Errorf("cannot execute %s: %w", program, errno)
	}
	if err != nil {
		return nil, err
	}
	if k.Adopt(p); own == nil { // the test's own programs keep the user that dst.Main gives them
		k.DropRoot()
	}
	t := p.newThread(k.PID())
	t.load(image)
	return t, nil
}

func (s *System) machineOf(km *kernel.Machine) *machine {
	if m := s.machines[km]; m == nil || m.boot != km.Boots() {
		if m != nil {
			m.removeSegments()
		}
		s.machines[km] = &machine{boot: km.Boots()}
	}
	return s.machines[km]
}

// stop ends the run.
func (s *System) stop(err error) {
	s.stopped = true
	s.w.Stop(err)
}

// Close ends the real processes, after the kernel has been closed.
func (s *System) Close() {
	for _, m := range s.machines {
		m.removeSegments()
	}
	if s.root != nil {
		s.root.Close()
	}
}
