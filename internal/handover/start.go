//go:build dst && !dstsim && (linux || darwin)

package handover

import (
	"errors"
	"io"
	"os"
	"slices"
	"strconv"
	"syscall"
	"time"
)

const (
	module  = "github.com/dstkit/dst"
	command = module + "/cmd/dst"
)

// Package testing would come too late, so a test binary is recognized by the flags of go test.
// Package dst calls Start for a binary that has none.
func init() {
	const prefix = "-test."
	for _, arg := range os.Args {
		if len(arg) > len(prefix) && arg[:len(prefix)] == prefix {
			Start()
		}
	}
}

// Start replaces this process with the dst command, or ends it with a message.
func Start() {
	err := start()
	_, _ = os.Stderr.WriteString("dst: " + err.Error() + "\n") // the status reports the failure too
	os.Exit(2)
}

//dst:ignore escape no simulator runs in this binary
func start() error {
	if isDebugged() {
		return errors.New(`a debugger needs a simulation build; start it after eval "$(go run ` + command + ` env)", without -tags`)
	}
	binary, err := os.Executable()
	if err != nil {
		return err
	}
	path, err := Once(binary, "dst-command", func() (string, error) { return Remembered(buildCommand) })
	if err != nil {
		return err
	}
	args := append([]string{path, Verb, binary}, os.Args[1:]...)
	err = AfterWriters(func() error { return syscall.Exec(path, args, os.Environ()) })
	return &os.PathError{Op: "exec", Path: path, Err: err}
}

// parentFile returns the path of a file about the parent process, which only Linux has.
func parentFile(name string) string { return "/proc/" + strconv.Itoa(os.Getppid()) + "/" + name }

// isDebugged reports whether a debugger has started this process. It could not follow the handover.
func isDebugged() bool {
	parent, _ := os.ReadFile(parentFile("comm"))
	switch string(parent) {
	case "dlv\n", "dlv-dap\n", "gdb\n", "lldb-server\n":
		return true
	}
	return false
}

// announce tells the user of go test about a long build. It writes to no regular file, in which the
// go command would overwrite the line.
func announce() {
	line := "dst: building the dst command (once per version)\n"
	if slices.Contains(os.Args, JSONFlag) {
		line = Warning + line
	}
	stderr := parentFile("fd/2")
	if info, err := os.Stat(stderr); err == nil && !info.Mode().IsRegular() {
		_ = os.WriteFile(stderr, []byte(line), 0) // only progress
	}
}

// buildCommand returns the path of the dst command in the go command's cache.
//
//dst:ignore wallclock no simulator runs in this binary
func buildCommand() (string, error) {
	const quiet = 5 * time.Second
	defer time.AfterFunc(quiet, announce).Stop()

	// If the module lists the command as a tool, it has pinned or vendored all that the command needs.
	path, toolErr := goOutput("go", "tool", "-n", command)
	if toolErr == nil {
		return path, nil
	}
	dir, err := goOutput("go", "list", "-m", "-f={{.Dir}}", module)
	if err != nil {
		return "", errors.Join(errors.New("cannot find dst's source; run the tests in their package's directory, with go in PATH"), err)
	}
	if dir == "" {
		return "", errors.New("expected the dst command in the vendor directory, found none; run: go get -tool " + command + " && go mod vendor")
	}
	path, err = goOutput("GOWORK=off", "GOFLAGS=-buildvcs=false", "go", "-C", dir, "tool", "-n", command)
	if err != nil {
		return "", errors.Join(errors.New("cannot build the dst command; to pin what it needs, run: go get -tool "+command), err)
	}
	return path, nil
}

// goOutput runs a go command, which variables may precede, and returns the line that it prints.
//
//dst:ignore escape no simulator runs in this binary
func goOutput(words ...string) (string, error) {
	stdout, err := tempFile()
	if err != nil {
		return "", err
	}
	defer stdout.Close() //nolint:errcheck // it has no name
	stderr, err := tempFile()
	if err != nil {
		return "", err
	}
	defer stderr.Close() //nolint:errcheck // it has no name

	// With GOCACHEPROG, the go command would not keep the executable. GOGC saves a fifth of its time.
	argv := append([]string{"env", "GOCACHEPROG=", "GOGC=400"}, words...)
	process, err := os.StartProcess("/usr/bin/env", argv, &os.ProcAttr{Files: []*os.File{nil, stdout, stderr}})
	if err != nil {
		return "", err
	}
	state, err := process.Wait()
	if err != nil {
		return "", err
	}
	if !state.Success() {
		return "", errors.New(contents(stderr))
	}
	return contents(stdout), nil
}

// tempFile returns a file without a name.
func tempFile() (*os.File, error) {
	f, err := os.CreateTemp("", "dst-")
	if err != nil {
		return nil, err
	}
	return f, os.Remove(f.Name())
}

// contents returns the text of a file without its last byte, which ends a line.
func contents(f *os.File) string {
	data, _ := io.ReadAll(io.NewSectionReader(f, 0, 1<<20)) // what could be read has to do
	return string(data[:max(len(data)-1, 0)])
}
