package transcript

import (
	"cmp"
	"fmt"
	"os"
)

// A Version is a release of Linux.
type Version struct{ Major, Minor int }

// String returns the version in the form "6.1".
func (v Version) String() string { return fmt.Sprintf("%d.%d", v.Major, v.Minor) }

func parseVersion(s string) (Version, error) {
	var v Version
	if _, err := fmt.Sscanf(s, "%d.%d", &v.Major, &v.Minor); err != nil {
		return v, fmt.Errorf("expected a kernel version such as 6.1, found %q", s)
	}
	return v, nil
}

func runningKernel() (Version, error) {
	b, err := os.ReadFile("/proc/sys/kernel/osrelease")
	if err != nil {
		return Version{}, err
	}
	return parseVersion(string(b))
}

// A Change is a result that depends on the kernel version. The simulator must produce the line
// Old where kernels from Since on produce the line New.
type Change struct {
	Since    Version
	Old, New string
}

// undo rewrites the lines of s to those of a kernel without the change.
func (c Change) undo(s section) {
	if cmp.Or(s.kernel.Major-c.Since.Major, s.kernel.Minor-c.Since.Minor) < 0 {
		return
	}
	for i, line := range s.lines {
		if line == c.New {
			s.lines[i] = c.Old
		}
	}
}
