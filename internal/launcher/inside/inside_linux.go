package inside

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// A supervisor runs one command.
type supervisor struct {
	*wire.Start
	out    *wire.Sender[wire.Output]
	user   syscall.Credential
	output sync.WaitGroup // of the goroutines that forward it
}

// Main runs the command that the launcher sends.
func Main(stdin io.Reader, stdout io.Writer) error {
	// It changes files of the image, and signals all processes.
	if pid := os.Getpid(); pid != 1 {
		return fmt.Errorf("expected to be the first process of a container, found the process ID %d; use neither --init nor --pid", pid)
	}
	next := wire.Receive[wire.Input](stdin)
	first, err := next()
	if err != nil || first.Start == nil {
		return fmt.Errorf("expected a command from dst on standard input: %w", cmp.Or(err, errors.New("found another message")))
	}
	s := &supervisor{Start: first.Start, out: wire.NewSender[wire.Output](stdout)}
	status, err := s.run(next)
	if err != nil {
		problem, ok := errors.AsType[*wire.Problem](err)
		if !ok {
			problem = &wire.Problem{Subject: "engine", Found: "in the container: " + err.Error(), Remedy: "check DST_CONTAINER_FLAGS and the engine's free disk space"}
		}
		s.out.Send(wire.Output{Problem: problem})
	}
	s.out.Send(wire.Output{Exit: &wire.Exit{Status: status}})
	return nil
}

// run returns the command's exit status.
//
//dst:ignore escape a command, outside of worlds
func (s *supervisor) run(next func() (wire.Input, error)) (status int, err error) {
	limit := memoryLimit(memory.Real.Total())
	if err := cmp.Or(s.checkMounts(), limit.check()); err != nil {
		return 1, err
	}
	before, err := s.prepare()
	if err != nil {
		return 1, err
	}
	proxy, err := startProxy(s.out)
	if err != nil {
		return 1, err
	}
	cmd := exec.Command(wire.Executable, s.Args...)
	cmd.Dir, cmd.Env = s.Dir, s.environment(proxy.url)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if s.user.Uid != 0 {
		cmd.SysProcAttr.Credential = &s.user
	}
	files, err := s.connect(cmd)
	if err != nil {
		return 1, err
	}
	kills := memory.Real.Kills()
	syscall.Umask(s.Umask)
	if err := cmd.Start(); err != nil {
		return 1, err
	}
	for _, f := range files {
		_ = f.Close() // nothing was written to it
	}
	s.out.Send(wire.Output{Started: &wire.Started{Memory: int64(limit)}})
	go listen(next, cmd.Process.Pid, proxy)

	status = reap(cmd.Process.Pid)
	_ = syscall.Kill(-1, syscall.SIGKILL) // whatever is left would keep the output open
	s.output.Wait()
	if err = s.sendChanged(before); status != 0 && memory.Real.Kills() > kills {
		err = limit.exhausted()
	}
	return status, err
}

// environment returns the variables of the command. Those of the image come first.
func (s *supervisor) environment(proxy string) []string {
	return slices.Concat(os.Environ(), []string{
		"PATH=" + filepath.Dir(wire.Executable) + ":" + wire.GOROOT + "/bin:" + os.Getenv("PATH"), "PWD=" + s.Dir,
		"HOME=" + wire.Cache, "XDG_CACHE_HOME=" + wire.Cache, "GOCACHE=" + wire.Cache + "/go-build", "GOPATH=" + wire.Cache + "/go", "TMPDIR=" + tempDir,
		"GOROOT=" + wire.GOROOT, "GOTOOLCHAIN=local",
		"GOPROXY=" + proxy, "GOSUMDB=off", "GONOPROXY=none", // the launcher's go command checks the sums
		// A virtual machine may show files with another owner.
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=safe.directory", "GIT_CONFIG_VALUE_0=*",
	}, s.Env)
}

// listen handles the launcher's further messages.
func listen(next func() (wire.Input, error), pid int, proxy *proxy) {
	for {
		// A signal fails only if the command has ended.
		switch m, err := next(); {
		case err != nil:
			os.Exit(1) // which kills all processes
		case m.Module != nil:
			proxy.deliver(m.Module)
		case m.Signal == syscall.SIGINT || m.Signal == syscall.SIGQUIT: // as from a terminal
			_ = syscall.Kill(-pid, m.Signal)
		default:
			_ = syscall.Kill(pid, m.Signal)
		}
	}
}

// reap waits for processes until one of them has ended, and returns its status as a shell reports it.
func reap(pid int) int {
	for {
		var status syscall.WaitStatus
		switch ended, _ := syscall.Wait4(-1, &status, 0, nil); { // there is a child, so only EINTR is possible
		case ended != pid:
		case status.Signaled():
			return 128 + int(status.Signal())
		default:
			return status.ExitStatus()
		}
	}
}
