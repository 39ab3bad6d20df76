package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"
)

// A Job runs third-party code in its own network and PID namespaces, within a CPU budget.
type Job struct {
	Dir    string
	Args   []string
	Env    []string
	Budget time.Duration
	Output string // the path of the output files, without .stdout and .stderr

}

const (
	sampleInterval = 50 * time.Millisecond
	perProcess     = 5 * time.Millisecond // of the interval, if that is longer
	graceCPU       = time.Minute          // for an interrupted job to confirm and print its results
	jobTimeout     = time.Hour            // ends a job that hangs without using CPU time
)

// unshareArgs returns the arguments of unshare(1) that isolate a command.
func unshareArgs(command ...string) []string {
	args := []string{"--net", "--pid", "--mount-proc", "--kill-child"}
	if os.Geteuid() != 0 {
		args = append(args, "--map-current-user")
	}
	return append(args, command...)
}

// isolatedChild returns the ID of the process that unshare has started, or 0 until its namespaces
// are set up.
func isolatedChild(unshare int) int {
	for _, p := range processes(os.DirFS("/proc")) {
		if p.parent == unshare && p.name != "unshare" {
			return p.pid
		}
	}
	return 0
}

// Run returns the job's standard output and its CPU time, without builds. It interrupts the job
// when the budget is spent. The exit status is ignored, since tests are expected to fail.
//
//dst:ignore wallclock a command, outside of worlds
func (j *Job) Run(ctx context.Context) ([]byte, time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, jobTimeout)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "unshare", unshareArgs(j.Args...)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = j.Dir, &stdout, &stderr
	cmd.Env = slices.Concat(environment(), j.Env, []string{"GOPROXY=off"})
	if err := os.MkdirAll(filepath.Dir(j.Output), 0o777); err != nil {
		return nil, 0, err
	}
	if err := cmd.Start(); err != nil { //dst:ignore escape a command, outside of worlds
		return nil, 0, err
	}
	done := make(chan error, 1)
	go func() { done <- cmd.Wait() }()

	var m meter
	pid, interrupted, interval := 0, false, sampleInterval
	for {
		select {
		case <-done:
			m.add(sample{cpu: cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()})
			return stdout.Bytes(), m.used.Round(time.Millisecond), errors.Join(ctx.Err(),
				os.WriteFile(j.Output+".stdout", stdout.Bytes(), 0o666),
				os.WriteFile(j.Output+".stderr", stderr.Bytes(), 0o666))
		case <-time.After(interval):
		}
		if pid == 0 {
			if pid = isolatedChild(cmd.Process.Pid); pid == 0 {
				continue
			}
		}
		// The namespace's own /proc lists exactly the job's processes.
		tree := processes(os.DirFS(fmt.Sprintf("/proc/%d/root/proc", pid)))
		m.add(sampleOf(tree))
		// Servers leave zombies, since the job is the namespace's init and does not wait for orphans.
		interval = max(sampleInterval, time.Duration(len(tree))*perProcess)
		if m.used >= j.Budget+graceCPU {
			cancel()
		} else if m.used >= j.Budget && !interrupted {
			// unshare does not forward signals to its child.
			if child, err := os.FindProcess(pid); err == nil {
				interrupted = child.Signal(os.Interrupt) == nil
			}
		}
	}
}
