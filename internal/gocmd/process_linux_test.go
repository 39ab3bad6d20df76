package gocmd

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// Without the permission to trace a process, its file has to be opened again.
func TestAfterExitKeepsBothOutputs(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(t.TempDir(), "log")
	theirs, err := os.Create(path)
	check(err)
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "cat; echo the last line")
	cmd.Stdout = theirs
	input, err := cmd.StdinPipe()
	check(err)
	check(cmd.Start())
	ours, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	check(err)

	w := Process(fmt.Sprint("/proc/", cmd.Process.Pid)).afterExit(ours)
	_, err = io.WriteString(w, "a notice with %s and $HOME\n")
	check(err)
	check(w.(io.Closer).Close())
	check(input.Close())
	check(cmd.Wait())

	const want = "the last line\na notice with %s and $HOME\n"
	var got []byte
	for deadline := time.Now().Add(time.Minute); len(got) < len(want) && time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		got, err = os.ReadFile(path)
		check(err)
	}
	if string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
