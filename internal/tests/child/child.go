// Package child runs a test in a process of its own, so that another test can look at how
// it fails.
package child

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/report"
)

// Tests are what can run as a child, by name. A package that has some calls [Main] from its
// TestChild.
var Tests = map[string]func(t *testing.T){}

// Main runs the test that this process is for.
func Main(t *testing.T) {
	f := Tests[os.Getenv("DST_CHILD")]
	if f == nil {
		t.Skip("runs in processes of other tests")
	}
	f(t)
}

// A Result is how a child ended.
type Result struct {
	Out    string
	Failed bool
}

// Run runs a child with flags of the test binary.
func Run(t *testing.T, name string, args ...string) Result {
	t.Helper()
	return RunEnv(t, name, nil, args...)
}

// RunEnv is Run with more variables in the environment.
func RunEnv(t *testing.T, name string, env []string, args ...string) Result {
	t.Helper()
	return RunIn(t, "", name, env, args...)
}

// RunIn is RunEnv in a folder, where the child keeps what fails; "" is that of the package.
func RunIn(t *testing.T, dir, name string, env []string, args ...string) Result {
	t.Helper()
	cmd := Command(t, name, env, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput() //dst:ignore escape tests call it outside of worlds
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return Result{string(out), err != nil}
}

// Lines runs a child's command, and calls f for each line that it prints. It returns how that ended.
func Lines(t *testing.T, cmd *exec.Cmd, f func(line string)) error {
	t.Helper()
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil { //dst:ignore escape tests call it outside of worlds
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		f(lines.Text())
	}
	return cmd.Wait()
}

// Command returns the command that runs a child.
func Command(t *testing.T, name string, env []string, args ...string) *exec.Cmd {
	t.Helper()
	if Tests[name] == nil {
		t.Fatalf("there is no child %q", name)
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(exe, append([]string{"-test.run=^TestChild$", "-test.timeout=60s"}, args...)...)
	cmd.Env = append(os.Environ(), "DST_CHILD="+name, "DST_SEED=", "DST_SEEDS=", "DST_FROM=", "DST_V=", "DST_CHECK=", "DST_SCHEDULE=", "DST_PROFILE=", "DST_STALLS=", "DST_TRACE=", "DST_PCAP=", "DST_JSON=", report.CopyVariable+"=", "DST_POINTS=", "DST_TIME=", "DST_BUDGET=", "DST_AVOID=", "DST_KNOWN=", "DST_PART=1/1", "DST_LIMITS=", "DST_RECORD=", "DST_SHRINK=0", "TMPDIR="+t.TempDir())
	cmd.Env = append(cmd.Env, env...)
	cmd.WaitDelay = time.Second
	return cmd
}

// Has checks that the child failed, and said this.
func (r Result) Has(t *testing.T, want ...string) Result {
	t.Helper()
	if !r.Failed {
		t.Errorf("did not fail; output:\n%s", r.Out)
	}
	return r.Says(t, want...)
}

// Says checks what the child's output has.
func (r Result) Says(t *testing.T, want ...string) Result {
	t.Helper()
	for _, w := range want {
		if !strings.Contains(r.Out, w) {
			t.Errorf("output does not have %q:\n%s", w, r.Out)
		}
	}
	return r
}

// HasNot checks what the child's output does not have.
func (r Result) HasNot(t *testing.T, words ...string) Result {
	t.Helper()
	for _, w := range words {
		if strings.Contains(r.Out, w) {
			t.Errorf("output has %q:\n%s", w, r.Out)
		}
	}
	return r
}

// Passes checks that the child passed.
func (r Result) Passes(t *testing.T) Result {
	t.Helper()
	if r.Failed {
		t.Errorf("failed:\n%s", r.Out)
	}
	return r
}

// Reports checks what the first report that the child names has.
func (r Result) Reports(t *testing.T, want ...string) Result {
	t.Helper()
	m := regexp.MustCompile(`report: (\S+)`).FindStringSubmatch(r.Out)
	if m == nil {
		t.Fatalf("no report is named:\n%s", r.Out)
	}
	Result{ReadFile(t, m[1]), true}.Has(t, want...)
	return r
}

// ReadFile returns the text of a file.
func ReadFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
