//go:build linux && (amd64 || arm64)

package stub

import (
	"strings"
	"testing"
)

func TestSupervisorError(t *testing.T) {
	for release, want := range map[string]string{
		"6.6.87.2-microsoft-standard-WSL2": "networkingMode=nat",
		"6.1.0-37-amd64":                   "a container without system call interception",
	} {
		if err := supervisorError(release); !strings.Contains(err.Error(), want) {
			t.Errorf("on %s: got %q, want %q in it", release, err, want)
		}
	}
}
