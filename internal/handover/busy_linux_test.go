package handover

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

func TestAfterWritersWaitsForAnOpenExecutable(t *testing.T) {
	path := filepath.Join(t.TempDir(), "command")
	writer, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o700)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := writer.WriteString("#!/bin/sh\n"); err != nil {
		t.Fatal(err)
	}
	var first error
	err = AfterWriters(func() error {
		err := exec.CommandContext(t.Context(), path).Run()
		if first == nil {
			first = errors.Join(err, writer.Close())
		}
		return err
	})
	if !errors.Is(first, syscall.ETXTBSY) {
		t.Skipf("this system starts a file that is open for writing: %v", first)
	}
	if err != nil {
		t.Errorf("got %v after the writer has closed the file", err)
	}
}

func TestAfterWritersReturnsOtherErrors(t *testing.T) {
	calls := 0
	err := AfterWriters(func() error {
		calls++
		return syscall.ENOENT
	})
	if !errors.Is(err, syscall.ENOENT) || calls != 1 {
		t.Errorf("got %v after %d calls, want ENOENT after 1", err, calls)
	}
}
