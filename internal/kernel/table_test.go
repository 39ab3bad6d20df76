//go:build !dstsim && linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"
)

func TestOneRowPerCall(t *testing.T) {
	seen := map[string]bool{}
	for trap, spec := range &calls {
		if arch := archCalls[trap].name; arch != "" && commonCalls[trap].name != "" {
			t.Errorf("%s and %s both have number %d", spec.name, arch, trap)
		}
		if spec.name != "" && seen[spec.name] {
			t.Errorf("%s has two rows", spec.name)
		}
		seen[spec.name] = true
	}
}

func TestSimulatedCallsHaveTraceIDs(t *testing.T) {
	for trap, spec := range &calls {
		if spec.serve != nil && traceIDs[trap] == 0 {
			t.Errorf("%s is neither in commonCalls nor in legacyCalls", spec.name)
		}
	}
}

// TestCallDoesNotEscape checks the assumption behind onStack: no function keeps a Call or its pointers.
func TestCallDoesNotEscape(t *testing.T) {
	out, err := exec.Command("go", "build", "-gcflags=-m", ".").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	verdict := regexp.MustCompile(`(?m)^(?:\.|.*kernel)/(\w+\.go):(\d+):\d+: (?:c does not escape|(leaking param.*: c))$`)
	checked := 0
	for _, m := range verdict.FindAllStringSubmatch(string(out), -1) {
		source, err := os.ReadFile(m[1])
		if err != nil {
			t.Fatal(err)
		}
		line, _ := strconv.Atoi(m[2])
		if !bytes.Contains(bytes.Split(source, []byte("\n"))[line-1], []byte("c *Call")) {
			continue
		}
		checked++
		if m[3] != "" {
			t.Error(m[0])
		}
	}
	if checked == 0 {
		t.Error("the compiler reported on no function that takes a Call")
	}
}
