package dst

import (
	"fmt"
	"os"
	"path"

	"github.com/dstkit/dst/sched"
)

// CopyFile is like [Host.CopyDir] for a single file. The path to includes the name of the copy.
func (h *Host) CopyFile(from, to string) *Host {
	h.w.in()
	sched.Enter()
	info, err := os.Stat(from)
	switch {
	case err != nil:
	case info.IsDir():
		err = fmt.Errorf("%s is a directory; use CopyDir", from)
	default:
		err = h.copyFile(from, path.Join("/", to), info)
	}
	sched.Leave()
	if err != nil {
		h.w.fatal(failedCheck(fmt.Sprintf("CopyFile(%q, %q) of host %s: %v", from, to, h.name, err)))
	}
	return h
}
