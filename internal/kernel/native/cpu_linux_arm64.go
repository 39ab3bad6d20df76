package native

import (
	"syscall"

	"github.com/dstkit/dst/internal/kernel/native/a64"
	"github.com/dstkit/dst/internal/kernel/native/elf"
	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// What the auxiliary vector says about the CPU.
const platform, cpuFeatures = "aarch64", a64.Features

// patch patches the code of a file. Constants share its segment, so the sections say where it is. A
// file without those may have code outside of its known functions, and is not complete.
func patch(file *elf.File, content []byte) (changed, complete bool) {
	code := file.CodeSections(content)
	if complete = code != nil; !complete {
		code = file.Functions(content)
	}
	for _, r := range code {
		if r.Start%a64.Length == 0 {
			changed = a64.Patch(file.Bytes(content, r)) || changed
		}
	}
	return changed, complete
}

// emulate executes the instruction that has faulted, if it is one that the simulator traps.
func (t *thread) emulate(stop stub.Stop) bool {
	if stop.Signal != syscall.SIGILL && (stop.Signal != syscall.SIGSEGV || stop.Code != siKernel) {
		return false
	}
	r := &t.regs
	word, _ := get[uint32](t, r.IP) // zero is no such instruction
	inst := a64.Identify(word)
	switch inst.Kind {
	case a64.Other:
		return false
	case a64.Spin:
		t.pause()
	case a64.Counter:
		inst.Value = t.readCounter()
	}
	if inst.Register < len(r.X) {
		r.X[inst.Register] = uintptr(inst.Value)
	}
	r.IP += a64.Length
	return true
}
