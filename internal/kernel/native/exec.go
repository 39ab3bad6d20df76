//go:build linux && (amd64 || arm64)

package native

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/kernel/native/elf"
	"github.com/dstkit/dst/simfs"
)

// An image is a program that is ready to be loaded.
type image struct {
	name        string // as passed to execve
	args, env   []string
	program     *executable
	interpreter *executable // the dynamic linker, or nil
}

// An executable is an ELF file of the disk.
type executable struct {
	*elf.File
	node       *simfs.Inode
	start, end uintptr // the pages of its segments, before relocation
}

// Limits of execve(2).
const (
	maxArgument  = 32 * pageSize
	maxArguments = stackSize / 4
	maxScripts   = 4 // that name each other as interpreters
)

// sysExecve is execve(2).
func (t *thread) sysExecve(a args) (uintptr, syscall.Errno) {
	name, nameErrno := t.text(a[0], maxPath)
	argv, argsErrno := t.texts(a[1])
	env, envErrno := t.texts(a[2])
	if errno := max(nameErrno, argsErrno, envErrno); errno != 0 {
		return 0, errno
	}
	if len(argv) == 0 {
		argv = []string{""}
	}
	p := t.p
	if p.k.Delegate(name, argv, env) {
		t.endOthers()
		p.resumeVforker()
		return 0, t.sleep(0, uninterruptible, func() bool { return false }) // until the process ends
	}
	image, err := p.open(name, argv, env)
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return 0, errno
	} else if err != nil {
		return t.unsupported(err.Error())
	}
	t.endOthers()
	t.releaseFutexes()
	p.stopTimers(false)
	for sig, old := range p.actions {
		if p.actions[sig] = (action{}); old.Handler == ignore {
			p.actions[sig].Handler = ignore
		}
	}
	if p.space.current == t {
		p.space.current = nil
	}
	p.space.release()
	t.id = p.k.PID()
	t.load(image)
	p.resumeVforker()
	return 0, noResult
}

// endOthers ends the other threads of the process.
func (t *thread) endOthers() {
	for _, other := range slices.Clone(t.p.threads) {
		if other != t {
			other.end()
		}
	}
}

// texts reads a null-terminated array of strings.
func (t *thread) texts(addr uintptr) (list []string, errno syscall.Errno) {
	for size := 0; addr != 0; addr += 8 {
		at, errno := get[uintptr](t, addr)
		if at == 0 || errno != 0 {
			return list, errno
		}
		s, errno := t.text(at, maxArgument)
		if size += len(s) + 9; errno == syscall.ENAMETOOLONG || size > maxArguments {
			return nil, syscall.E2BIG
		} else if errno != 0 {
			return nil, errno
		}
		list = append(list, s)
	}
	return list, 0
}

// open finds and checks a program. The error is an Errno if Linux would fail too.
func (p *process) open(name string, argv, env []string) (*image, error) {
	size := 0
	for _, s := range slices.Concat(argv, env) {
		if size += len(s) + 9; size > maxArguments {
			return nil, syscall.E2BIG
		} else if strings.Contains(s, "\x00") {
			return nil, syscall.EINVAL
		}
	}
	im := &image{name: name, args: argv, env: env}
	for range maxScripts + 1 {
		node, errno := p.k.FindExecutable(name)
		if errno != 0 {
			return nil, errno
		}
		if node.Kind() == simfs.Generated {
			return nil, fmt.Errorf("%s is a Go function (World.Program), which an installed program cannot execute", name)
		}
		interpreter := scriptInterpreter(node)
		if interpreter == nil {
			return im, im.openELF(p, node)
		}
		name, im.args = interpreter[0], slices.Concat(interpreter, []string{name}, im.args[1:])
	}
	return nil, syscall.ELOOP
}

// scriptInterpreter returns the program and the optional argument of a "#!" line, or nil.
func scriptInterpreter(node *simfs.Inode) []string {
	head := make([]byte, 256)
	n, _ := node.ReadAt(head, 0) // if it fails, the file is no ELF file either
	line, _, _ := bytes.Cut(head[:n], []byte("\n"))
	rest, ok := strings.CutPrefix(string(line), "#!")
	if rest = strings.Trim(rest, " \t"); !ok || rest == "" {
		return nil
	}
	if i := strings.IndexAny(rest, " \t"); i >= 0 {
		return []string{rest[:i], strings.TrimLeft(rest[i:], " \t")}
	}
	return []string{rest}
}

func (im *image) openELF(p *process, node *simfs.Inode) (err error) {
	if im.program, err = parseExecutable(node); err != nil {
		return err
	}
	segment := im.program.Find(elf.Interpreter)
	if segment == nil {
		return nil
	}
	name := make([]byte, min(segment.FileSize, maxPath))
	if _, err := (inodeReader{node}).ReadAt(name, int64(segment.Offset)); err != nil {
		return syscall.EIO
	}
	node, errno := p.k.FindExecutable(strings.TrimRight(string(name), "\x00"))
	if errno != 0 {
		return errno
	}
	im.interpreter, err = parseExecutable(node)
	return err
}

func parseExecutable(node *simfs.Inode) (*executable, error) {
	file, err := elf.Parse(inodeReader{node}, node.Size())
	if errors.Is(err, elf.ErrFormat) {
		return nil, syscall.ENOEXEC
	} else if err != nil {
		return nil, fmt.Errorf("%s is %w", path.Base(node.Where()), err)
	}
	const largest = 1 << 40
	x := &executable{File: file, node: node, start: addressLimit}
	for _, s := range file.Segments {
		if s.Type != elf.Load {
			continue
		}
		if s.Addr%pageSize != s.Offset%pageSize || s.Addr > largest || s.Size > maxAllocation {
			return nil, syscall.ENOEXEC
		}
		x.start, x.end = min(x.start, uintptr(s.Addr)&^(pageSize-1)), max(x.end, pageUp(uintptr(s.Addr+s.Size)))
	}
	if x.end <= x.start || file.Header.Type == elf.Executable && x.start < lowestAddress {
		return nil, syscall.ENOEXEC
	}
	return x, nil
}

type inodeReader struct{ node *simfs.Inode }

func (r inodeReader) ReadAt(b []byte, off int64) (int, error) {
	n, errno := r.node.ReadAt(b, off)
	switch {
	case errno != 0:
		return 0, errno
	case n < len(b):
		return n, io.EOF
	}
	return n, nil
}
