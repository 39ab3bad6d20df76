//go:build !linux || !(amd64 || arm64)

package stub

import (
	"errors"
	"runtime"
)

// Check returns an error.
func Check() error {
	return errors.New("installed programs run only on linux/amd64 and linux/arm64, not on " + runtime.GOOS + "/" + runtime.GOARCH)
}
