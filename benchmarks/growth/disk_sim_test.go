//go:build dst

package main

import (
	"bytes"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// runOnDisk is like runOnHost. The host has the directory /data, and loses power after the workload.
func runOnDisk(t *testing.T, workload func()) {
	run(t, func(w *dst.World) {
		host := w.Host("a")
		host.Do(func() {
			check(os.Mkdir("/data", 0o755))
			workload()
		})
		host.PowerLoss()
	})
}

func fileName(i int) string { return fmt.Sprint("/data/", i) }

func createFiles() {
	for i := range *size {
		check(os.WriteFile(fileName(i), []byte("content"), 0o644))
	}
}

func TestDeletedFiles(t *testing.T) {
	runOnDisk(t, func() {
		createFiles()
		check(os.RemoveAll("/data"))
	})
}

// The journal commits between these deletions.
func TestSlowlyDeletedFiles(t *testing.T) {
	runOnDisk(t, func() {
		createFiles()
		for i := range *size {
			check(os.Remove(fileName(i)))
			time.Sleep(20 * time.Millisecond)
		}
	})
}

func TestRenamedFiles(t *testing.T) {
	runOnDisk(t, func() {
		for i := range *size {
			file := must(os.Create("/data/new"))
			must(file.WriteString("content"))
			check(file.Sync())
			check(file.Close())
			check(os.Rename("/data/new", fileName(i)))
		}
	})
}

func TestSyncedAppends(t *testing.T) {
	runOnDisk(t, func() {
		file := must(os.Create("/data/log"))
		record := bytes.Repeat([]byte("x"), 100)
		for range *size {
			must(file.Write(record))
			check(file.Sync())
		}
		check(file.Close())
	})
}

func TestFileMegabytes(t *testing.T) {
	runOnDisk(t, func() {
		file := must(os.Create("/data/large"))
		megabyte := bytes.Repeat([]byte("x"), 1<<20)
		for range *size {
			must(file.Write(megabyte))
		}
		check(file.Close())
	})
}
