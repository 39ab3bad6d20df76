package native

import (
	"bytes"
	"cmp"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel/native/elf"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/internal/kernel/native/x86"
)

// What the auxiliary vector says about the CPU.
const platform, cpuFeatures = "x86_64", x86.Features

// patch patches the executable segments of a file. See [x86.Scan] for complete.
func patch(file *elf.File, content []byte) (changed, complete bool) {
	all := file.Functions(content)
	if file.IsGo(bytes.NewReader(content)) {
		all = append(all, file.GoFunctions(content)...)
		slices.SortStableFunc(all, func(a, b elf.Range) int { return cmp.Compare(a.Start, b.Start) })
	}
	complete = true
	for _, s := range file.Segments {
		if s.Type != elf.Load || s.Flags&elf.Execute == 0 {
			continue
		}
		var functions []x86.Function
		for _, f := range all {
			if f.Start >= s.Addr && f.End <= s.Addr+s.FileSize {
				functions = append(functions, x86.Function{Start: int(f.Start - s.Addr), End: int(f.End - s.Addr)})
			}
		}
		code := content[s.Offset:][:s.FileSize]
		sites, whole := x86.Scan(code, functions)
		calls := x86.Redirect(code, functions, stub.Entry)
		for _, at := range sites {
			code[at] = x86.Patch
		}
		changed, complete = changed || len(sites)+calls > 0, complete && whole
	}
	return changed, complete
}

// emulate executes the instruction that has faulted, if it is one that the simulator traps.
func (t *thread) emulate(stop stub.Stop) bool {
	if stop.Signal != syscall.SIGILL && (stop.Signal != syscall.SIGSEGV || stop.Code != siKernel) {
		return false
	}
	var code [3]byte
	r := &t.regs
	t.p.space.real.Read(code[:], r.IP) // the first two bytes may be enough
	inst := x86.Identify(code)
	switch inst {
	case x86.Other:
		return false
	case x86.CPUID:
		leaf := x86.Describe(uint32(r.AX))
		r.AX, r.BX, r.CX, r.DX = uintptr(leaf.EAX), uintptr(leaf.EBX), uintptr(leaf.ECX), uintptr(leaf.EDX)
	case x86.PAUSE:
		t.pause()
	case x86.RDTSC, x86.RDTSCP:
		tsc := t.readCounter()
		if r.AX, r.DX = uintptr(uint32(tsc)), uintptr(tsc>>32); inst == x86.RDTSCP {
			r.CX = 0
		}
	}
	const resumeFlag = 1 << 16
	r.IP, r.Flags = r.IP+uintptr(inst.Len()), r.Flags&^resumeFlag
	return true
}
