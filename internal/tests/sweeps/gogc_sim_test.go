//go:build dst

package sweeps

import (
	"os"
	"runtime/debug"
	"testing"

	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["GOGC"] = func(t *testing.T) {
		t.Helper()
		t.Errorf("variable %q, percent %d", os.Getenv("GOGC"), debug.SetGCPercent(100))
	}
}

// dst test sets GOGC for the go command, which passes it on.
func TestGOGCOfGoCommandIsIgnored(t *testing.T) {
	child.RunEnv(t, "GOGC", []string{"GOGC=+400"}).Has(t, `variable "", percent 100`)
	child.RunEnv(t, "GOGC", []string{"GOGC=400"}).Has(t, `variable "400", percent 400`)
}
