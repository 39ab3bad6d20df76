//go:build !linux

package sweep

import "os"

func mapRecord(*os.File) []byte { return nil }
