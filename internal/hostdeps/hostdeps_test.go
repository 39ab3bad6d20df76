package hostdeps

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/dstkit/dst"

// elsewhere lists the imports of packages dst and world that need no variables in a host's process.
var elsewhere = []string{
	// The signatures of the functions that use them on a host refer to them.
	"crypto/tls", "crypto/x509", "net/http", "testing",
	// They have no per-process variables, and what hosts call of them uses only hostdeps.
	"/internal/world", "/internal/check/workload", "/internal/fault/script",
	"maps", "/simrand", "/internal/check/antithesis", "/internal/base/platform", "/internal/probing",
	// They run in the test itself or in kernel context.
	"/internal/check/livelock", "/internal/check/probes",
	"/internal/check/leaks", "/internal/check/panics", "/internal/check/recovery", "/internal/check/inventory", "/internal/sweep/calibration", "/internal/sweep/saved", "/internal/sweep/setting",
	"/internal/sweep/harness", "/internal/kernel/image", "/internal/kernel/installed", "/internal/check/life", "/internal/kernel/native", "/internal/base/pki", "/internal/base/secret", "/internal/event/record", "/internal/rerun", "/internal/sweep/testbin", "/internal/event/trial",
}

// A host that used the variables of any other package would access memory outside of its process.
func TestImportsOfPackageDst(t *testing.T) {
	list := func(args ...string) []string {
		cmd := exec.Command("go", append([]string{"list"}, args...)...)
		out, err := cmd.Output() //dst:ignore escape it runs outside of worlds
		if err != nil {
			t.Fatalf("%v: %v", cmd, err)
		}
		return strings.Fields(strings.ReplaceAll(string(out), module, ""))
	}
	known := append(list("-deps", "."), elsewhere...)
	for _, path := range list("-f", `{{join .Imports " "}}`, module, module+"/internal/world", module+"/internal/check/workload", module+"/internal/fault/script") {
		if !slices.Contains(known, path) {
			t.Errorf("package dst imports %s; import it in hostdeps.go, or list it here if hosts do not use it", path)
		}
	}
}
