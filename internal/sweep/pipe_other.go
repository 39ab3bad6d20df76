//go:build !linux

package sweep

import "os"

var blockingPipe = os.Pipe
