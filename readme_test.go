package dst

import (
	"os"
	"strings"
	"testing"
)

// The README's example is the test that its first command runs.
func TestReadme(t *testing.T) {
	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("examples/udpservice/partition_sim_test.go")
	if err != nil {
		t.Fatal(err)
	}
	_, code, _ := strings.Cut(string(readme), "```go\n//go:build dst\n\n")
	code, _, _ = strings.Cut(code, "```")
	_, body, _ := strings.Cut(string(source), "\nfunc Test")
	if want := "func Test" + body; code != want {
		t.Errorf("README.md has\n%s\nwant the test of examples/udpservice:\n%s", code, want)
	}
}
