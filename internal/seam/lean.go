package seam

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"runtime"
	"strings"
)

// Most of the compiler's source serves other architectures, or the SIMD experiment. This file leaves
// that code out of the build, which changes nothing that the compiler and the linker write.

// A cut shortens the files that match a pattern below GOROOT/src/cmd.
type cut struct {
	files   string
	shorten func(source string) string
}

// cuts returns the cuts for a toolchain. They have no anchors, so a newer release gets none.
func (t *Toolchain) cuts() []cut {
	if t.Newer() {
		return nil
	}
	list := []cut{
		{"compile/main.go", withoutBackEnds},
		{"link/main.go", withoutBackEnds},
		{"compile/internal/ssa/opGen.go", withoutOpcodes},
	}
	for arch := range strings.FieldsSeq("386 ARM LOONG64 MIPS MIPS64 PPC64 RISCV64 S390X Wasm dec64") {
		for _, part := range []string{"", "latelower", "splitload"} {
			list = append(list, cut{"compile/internal/ssa/rewrite" + arch + part + ".go", withoutRules})
		}
	}
	if t.usesSIMD() {
		return list
	}
	const refuse = `panic("dst: set GOEXPERIMENT=simd before you run dst env")`
	return append(list,
		cut{"compile/internal/ssagen/simd*intrinsics.go", withoutBodies(`^func simd\w*Intrinsics\(`, refuse)},
		cut{"compile/internal/ssa/rewriteAMD64.go", withoutVectorRules},
	)
}

func (t *Toolchain) usesSIMD() bool { return strings.Contains(t.GOEXPERIMENT, "simd") }

// leaveOut adds the shortened files to those with which the tools are built.
func (t *Toolchain) leaveOut(files map[string]file) error {
	root := os.DirFS(t.GOROOT)
	for _, c := range t.cuts() {
		names, _ := fs.Glob(root, "src/cmd/"+c.files) // the pattern is valid
		for _, name := range names {
			source, err := fs.ReadFile(root, name)
			if err != nil {
				return err
			}
			text := string(source)
			if patched, ok := files[name]; ok {
				text = patched.text
			}
			files[name] = file{text: withoutUnusedImports(c.shorten(text))}
		}
	}
	return nil
}

// withoutBackEnds removes the lines of a main package that set up other architectures.
func withoutBackEnds(source string) string {
	setup := regexp.MustCompile(`.*\b(arm|loong64|mips|mips64|ppc64|riscv64|s390x|wasm|x86)\.Init.*\n`)
	return setup.ReplaceAllString(source, "")
}

// withoutBodies replaces the body of each function whose first line matches a pattern.
func withoutBodies(pattern, body string) func(string) string {
	head := regexp.MustCompile(pattern)
	return func(source string) string {
		var kept strings.Builder
		inside := false
		for line := range strings.Lines(source) {
			switch {
			case inside:
				inside = line != "}\n"
			case strings.HasSuffix(line, "{\n") && head.MatchString(line):
				fmt.Fprintf(&kept, "%s\t%s\n}\n", line, body)
				inside = true
			default:
				kept.WriteString(line)
			}
		}
		return kept.String()
	}
}

// withoutRules keeps only the signatures of those rewrite rules that the rest of the compiler calls.
func withoutRules(source string) string {
	entry := regexp.MustCompile(`^func rewrite(Block|Value)[0-9A-Za-z]+\(.*\{\n`)
	kept := "package ssa\n"
	for line := range strings.Lines(source) {
		if entry.MatchString(line) {
			kept += line + "\tpanic(\"not for simulation\")\n}\n"
		}
	}
	return kept
}

// withoutVectorRules removes the rules for vector operations, and their cases in the main switch.
func withoutVectorRules(source string) string {
	const op = `Op(AMD64V\w+|\w*(Int|Uint|Float)\d+x\d+)`
	source = withoutBodies(`^func rewriteValueAMD64_`+op+`\(`, "return false")(source)
	return regexp.MustCompile(`\tcase `+op+`:\n(\t\t.*\n)+`).ReplaceAllString(source, "")
}

// withoutOpcodes empties the entries for the instructions and registers of other architectures.
func withoutOpcodes(source string) string {
	const opening, closing = "\n\t{\n", "\n\t},"
	const foreign = `(arm|loong64|mips|ppc64|riscv|s390x|wasm)\.`
	instruction := regexp.MustCompile(`asm: +` + foreign)
	register := regexp.MustCompile(`\n\t\{\d+, ` + foreign + `.*`)
	entries := strings.Split(register.ReplaceAllString(source, ""), opening)
	for i, entry := range entries {
		fields, rest, closed := strings.Cut(entry, closing)
		if closed && instruction.MatchString(fields) {
			entries[i] = closing + rest
		}
	}
	return strings.Join(entries, opening)
}

// withoutUnusedImports removes the imports whose last use has been cut.
func withoutUnusedImports(source string) string {
	const header = 2000 // bytes that contain the imports
	imports := regexp.MustCompile(`(?m)^(?:import |\t)"(?:.*/)?(\w+)"\n`)
	for _, match := range imports.FindAllStringSubmatch(source[:min(header, len(source))], -1) {
		if !regexp.MustCompile(match[1] + `\.[A-Z]`).MatchString(source) {
			source = strings.Replace(source, match[0], "", 1)
		}
	}
	return source
}

// quickFlags returns flags that shorten the build of the tools. The standard library keeps its flags,
// since the build cache probably has it.
//
//dst:ignore escape the number of cores decides only how long the build takes
func quickFlags() []string {
	const concurrent = "-dwarf=false -d=gcstart=800"
	quick := concurrent
	if runtime.NumCPU() <= 2 { // the other packages keep both cores busy
		quick += " -c=1"
	}
	flags := []string{"-gcflags=cmd/...=" + quick, "-gcflags=cmd/compile/internal/ssa=" + concurrent}
	// Inlining triples the time to compile this package, which is little of the compiler's work.
	flags = append(flags, "-gcflags=cmd/compile/internal/ssagen=-l "+quick)
	rarelyRun := []string{"s390x", "wasm", "loadpe", "loadmacho", "loadxcoff", "inlheur", "pgoir"}
	if runtime.GOARCH != "arm64" {
		rarelyRun = append(rarelyRun, "arm64")
	}
	for _, name := range rarelyRun {
		flags = append(flags, "-gcflags=cmd/.../"+name+"=-N -l "+quick)
	}
	return flags
}
