//go:build !linux

package cache

import (
	"io/fs"
	"os"
	"time"
)

func now() time.Time                 { return time.Now() } //dst:ignore wallclock it dates real files
func lastRead(fs.FileInfo) time.Time { return time.Time{} }
func inherit(*os.File)               {}

func lastChange(info fs.FileInfo) time.Time { return info.ModTime() }
