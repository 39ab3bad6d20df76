//go:build !linux

package image

import "os"

func lock(*os.File) {}
