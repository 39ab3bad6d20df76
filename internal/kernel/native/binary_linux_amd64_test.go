package native

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/kernel/native/elf"
)

// An instruction is a line of a disassembly.
type instruction struct {
	addr, size uint64
	text       string
}

func disassemble(t *testing.T, path string) (list []instruction) {
	listing, err := exec.CommandContext(t.Context(), "objdump", "-d", "--insn-width=16", path).Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(listing)) {
		if fields := strings.Split(strings.TrimSpace(line), "\t"); len(fields) == 3 {
			addr, _ := strconv.ParseUint(strings.TrimSuffix(fields[0], ":"), 16, 64)
			list = append(list, instruction{addr, uint64(len(strings.Fields(fields[1]))), fields[2]})
		}
	}
	return list
}

// TestPatchAgainstObjdump compares the patched instructions with those that a disassembler finds.
// DST_PATCH is a pattern for the files, such as '/usr/lib/x86_64-linux-gnu/lib*.so.?'.
func TestPatchAgainstObjdump(t *testing.T) {
	if _, err := exec.LookPath("objdump"); err != nil {
		t.Skip(err)
	}
	paths, err := filepath.Glob(cmp.Or(os.Getenv("DST_PATCH"), "/lib64/ld-linux-x86-64.so.2"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		original, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if file, err := elf.Parse(bytes.NewReader(original), int64(len(original))); err == nil {
			t.Run(filepath.Base(path), func(t *testing.T) { checkPatch(t, file, original, disassemble(t, path)) })
		}
	}
}

func checkPatch(t *testing.T, file *elf.File, original []byte, listing []instruction) {
	var (
		wanted  = regexp.MustCompile(`^(rdtscp?|cpuid|pause|syscall)\b`)
		padding = regexp.MustCompile(`^((data16 |cs )*nop|xchg +%ax,%ax|int3)`)
		leaves  = regexp.MustCompile(`^((notrack|bnd|repz) )?(jmp|ret)`)
		branch  = regexp.MustCompile(`^(?:bnd )?(?:j|call|loop)\w* +(?:0x)?([0-9a-f]+)\b`)
	)
	targets := map[uint64]bool{}
	for _, inst := range listing {
		if m := branch.FindStringSubmatch(inst.text); m != nil {
			addr, _ := strconv.ParseUint(m[1], 16, 64)
			targets[addr] = true
		}
	}
	patched := slices.Clone(original)
	_, complete := patch(file, patched)
	// undo reports whether an instruction has been changed.
	undo := func(inst instruction) (changed bool) {
		for _, s := range file.Segments {
			if at := s.Offset + inst.addr - s.Addr; s.Type == elf.Load && inst.addr-s.Addr < s.FileSize {
				changed = !bytes.Equal(patched[at:][:inst.size], original[at:][:inst.size])
				copy(patched[at:], original[at:][:inst.size])
			}
		}
		return changed
	}
	var missed []string
	found, dead := 0, false
	for i, inst := range listing {
		dead = dead && !targets[inst.addr] && padding.MatchString(inst.text)
		if dead {
			undo(inst)
			continue
		}
		dead = leaves.MatchString(inst.text)
		switch name := wanted.FindString(inst.text); {
		case name == "":
		case undo(inst), name == "syscall" && strings.HasSuffix(listing[i-1].text, ",%eax") && undo(listing[i-1]):
			found++
		default:
			missed = append(missed, fmt.Sprintf("%s at %#x", name, inst.addr))
		}
	}
	for at := range original {
		if patched[at] != original[at] {
			t.Fatalf("the patch at offset %#x is neither at one of the instructions nor in unreachable padding", at)
		}
	}
	// A disassembler also finds them in data, so these need a look.
	t.Logf("%d patched, complete %v, not patched: %v", found, complete, missed)
}
