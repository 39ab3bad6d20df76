//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// A Reporter receives the lines that processes write to a special file. Unlike standard error,
// the file is not shared with other output or redirected, and does not split long lines. Unlike
// a file on disk, it is not subject to faults.
type Reporter struct {
	Variable string                              // names the file in every process's environment, unless it is ""
	Line     func(m *sched.Machine, line []byte) // called in kernel context; must not keep line
}

// SetReporter sets the Reporter of all machines in p's world. It is called in kernel context.
func (p *Process) SetReporter(r *Reporter) { p.k.Reporter = r }

const (
	reportPath = "/dev/dst-report"
	reportFD   = 3 // file.fd of that file, whose kind is kindConsole
)

func (f *file) isReport() bool { return f != nil && f.kind == kindConsole && f.fd == reportFD }

// report writes b, which is the program's memory, to the report file f.
func (p *Process) report(f *file, b []byte) {
	old := len(f.content)
	f.content = append(f.content, make([]byte, len(b))...)
	sched.CopyIn(f.content[old:], unsafe.Pointer(unsafe.SliceData(b)))
	end := bytes.LastIndexByte(f.content, '\n') + 1
	for line := range bytes.Lines(f.content[:end]) {
		p.k.Reporter.Line(p.m.sm, line)
	}
	f.content = f.content[end:]
}
