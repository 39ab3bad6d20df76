//go:build linux && amd64

package native

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/native/elf"
)

// A pointer without a description would reach the kernel as nil, and the call would fail or
// misbehave without a report.
func TestSignaturesCoverTheKernel(t *testing.T) {
	// Package native serves these itself, or the kernel refuses them whatever their arguments.
	elsewhere := strings.Fields(`execve getgroups setgroups mincore rt_sigaction rt_sigprocmask sigaltstack adjtimex getdents memfd_create
		getxattr setxattr listxattr removexattr fgetxattr fsetxattr flistxattr fremovexattr lgetxattr lsetxattr llistxattr lremovexattr`)
	for nr, bits := range kernel.Traps {
		name := kernel.Name(uintptr(nr))
		for i, p := range signatures[nr] {
			if pointer := bits>>i&1 != 0; pointer != (p.kind != number) && !slices.Contains(elsewhere, name) {
				t.Errorf("%s: argument %d is a pointer for the kernel: %v; its signature disagrees", name, i, pointer)
			}
		}
	}
}

// TestPatchAgainstObjdump compares the patched instructions with those that a disassembler finds, in
// the files that match the pattern in DST_PATCH.
func TestPatchAgainstObjdump(t *testing.T) {
	paths, _ := filepath.Glob(os.Getenv("DST_PATCH"))
	if len(paths) == 0 {
		t.Skip("set DST_PATCH to a pattern such as '/usr/lib/x86_64-linux-gnu/lib*.so.?'")
	}
	instruction := regexp.MustCompile(`(?m)^ *([0-9a-f]+):\t(rdtscp?|cpuid|pause)\b`)
	for _, path := range paths {
		original, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		file, err := elf.Parse(bytes.NewReader(original), int64(len(original)))
		if err != nil {
			continue
		}
		listing, err := exec.Command("objdump", "-d", "--no-show-raw-insn", path).Output()
		if err != nil {
			t.Fatal(err)
		}
		patched := slices.Clone(original)
		_, complete := patch(file, patched)
		var missed []string
		found := 0
		for _, m := range instruction.FindAllSubmatch(listing, -1) {
			addr, _ := strconv.ParseUint(string(m[1]), 16, 64)
			for _, s := range file.Segments {
				if at := s.Offset + addr - s.Addr; s.Type != elf.Load || addr-s.Addr >= s.FileSize {
				} else if patched[at] == original[at] {
					missed = append(missed, fmt.Sprintf("%s at %#x", m[2], addr))
				} else {
					patched[at] = original[at]
					found++
				}
			}
		}
		if !bytes.Equal(patched, original) {
			t.Errorf("%s: a patch is not at one of the instructions", path)
		}
		// A disassembler also finds them in data, so these need a look.
		t.Logf("%s: %d patched, complete %v, not patched: %v", path, found, complete, missed)
	}
}
