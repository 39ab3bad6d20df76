//go:build dstsim

package servers

import (
	"errors"
	"path/filepath"

	"github.com/dstkit/dst"
)

const (
	clientDir = "/opt/dst/bin" // in no installation, whose real files it would hide

	// Once a client has run, the host sees the real /usr/bin, whose programs a test cannot execute.
	searchPath = clientDir + ":/bin:/usr/bin"
)

// installClients lets the tests run the servers' command-line clients.
func installClients(w *dst.World, paths []string) {
	for _, path := range paths {
		w.Program(filepath.Join(clientDir, filepath.Base(path)), func() int {
			if exit, ok := errors.AsType[*dst.ExitError](dst.Command(path)()); ok {
				return exit.Code
			}
			return 0
		})
	}
}
