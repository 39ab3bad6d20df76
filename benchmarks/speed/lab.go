//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst/internal/report"
)

// A workload is a simulation test.
type workload struct {
	dir, test string
	seeds     int    // in each round
	skipped   int    // seeds before the first round
	unit      string // of work, if that is not a seed; the test then has the flag -units
	portable  bool   // the baseline gets a copy of the working tree's directory
	service   bool   // it tests a real service, so its seeds may fail, and are profiled
	checks    string // of a service, the file that sets dst.AllChecks
}

// A lab builds and runs workloads.
type lab struct {
	ctx    context.Context
	commit string // of the baseline
	temp   string // holds the binaries
	built  int    // number of test binaries
}

func newLab(ctx context.Context, revision string) (*lab, error) {
	if _, err := os.Stat("cmd/dst"); err != nil {
		return nil, fmt.Errorf("run this command from the repository root: %w", err)
	}
	l := &lab{ctx: ctx}
	commit, _, err := l.execute(".", "git", "rev-parse", "--verify", "--end-of-options", revision+"^{commit}")
	if err != nil {
		return nil, fmt.Errorf("expected a git revision for -against, found %q: %w", revision, err)
	}
	l.commit = strings.TrimSpace(commit)
	l.temp, err = os.MkdirTemp("", "dst-speed-")
	return l, err
}

func (l *lab) close() { _ = os.RemoveAll(l.temp) }

// A usage is what a command and its child processes have used.
type usage struct {
	cpu     time.Duration
	peakKiB int64 // resident memory of the largest process
	units   int   // of a workload's work

	// These are set for a service.
	fingerprints map[uint64]uint64 // by seed
	profile      string            // the path of a CPU profile, unless there were workers
}

// speed returns the units of work per CPU second.
func (u usage) speed() float64 { return float64(u.units) / u.cpu.Seconds() }

// pin binds the calling goroutine, and the commands that it starts, to the first core that this
// process may use. The goroutine's thread ends with it.
func pin() error {
	runtime.LockOSThread()
	var allowed, first unix.CPUSet
	if err := unix.SchedGetaffinity(0, &allowed); err != nil {
		return err
	}
	for cpu := 0; first.Count() == 0; cpu++ {
		if allowed.IsSet(cpu) {
			first.Set(cpu)
		}
	}
	return unix.SchedSetaffinity(0, &first)
}

// execute runs a command in dir, without the user's settings for simulations.
//
//dst:ignore escape a command, outside of worlds
func (l *lab) execute(dir, name string, args ...string) (string, usage, error) {
	cmd := exec.CommandContext(l.ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "DST_") })
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%.2000s", cmd, err, out)
	}
	state := cmd.ProcessState
	if state == nil {
		return "", usage{}, err
	}
	return string(out), usage{cpu: state.UserTime() + state.SystemTime(), peakKiB: state.SysUsage().(*syscall.Rusage).Maxrss}, err
}

// baseline returns a directory with the baseline's source. Its path is the same each time, so that
// the build cache applies.
func (l *lab) baseline() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir, archive := filepath.Join(cache, "dst-speed", l.commit), filepath.Join(l.temp, "source.tar")
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	if _, _, err := l.execute(".", "git", "archive", "-o", archive, l.commit); err != nil {
		return "", err
	}
	_, _, err = l.execute(dir, "tar", "-xf", archive)
	return dir, err
}

// build compiles a workload with the dst command of its own source tree, and returns the binary.
func (l *lab) build(tree string, w workload, flags ...string) (string, error) {
	l.built++
	dst, binary := filepath.Join(l.temp, "dst"), filepath.Join(l.temp, fmt.Sprint(l.built, ".test"))
	if _, _, err := l.execute(tree, "go", "build", "-o", dst, "./cmd/dst"); err != nil {
		return "", err
	}
	args := []string{"CGO_ENABLED=0", dst, "test", "-vet=off", "-c", "-o", binary} // hosts cannot call C
	_, _, err := l.execute(filepath.Join(tree, w.dir), "env", append(args, flags...)...)
	return binary, err
}

// sweep runs the seeds from first to last, which must pass unless they test a service. Each binary has
// a cache of its own.
func (l *lab) sweep(binary string, w workload, first, last int) (usage, error) {
	unitsFile := binary + ".units"
	args := []string{"XDG_CACHE_HOME=" + binary + ".cache", binary, "-test.run=^" + w.test + "$", fmt.Sprintf("-dst.seeds=%d-%d", first, last)}
	if w.unit == "" {
		args = append(args, fmt.Sprint("-dst.workers=", *workersFlag))
	} else {
		args = append(args, "-dst.workers=0", "-units="+unitsFile)
	}
	results := fmt.Sprintf("%s.%d-%d.json", binary, first, last)
	if w.service {
		args = append(args, "-dst.shrink=0", "-dst.json="+results)
	}
	var profile string
	if w.service && *workersFlag == 0 {
		profile = results + ".profile"
		args = append(args, "-test.cpuprofile="+profile)
	}
	out, used, err := l.execute(l.temp, "env", args...)
	used.fingerprints = fingerprintsIn(results)
	used.profile = profile
	if len(used.fingerprints) == last-first+1 { // some find real bugs
		err = nil
	}
	if strings.Contains(out, "no tests to run") {
		return used, fmt.Errorf("%s has no %s; choose a later revision", w.dir, w.test)
	}
	if used.units = last - first + 1; err == nil && w.unit != "" {
		var content []byte
		if content, err = os.ReadFile(unitsFile); err == nil {
			used.units, err = strconv.Atoi(string(content))
		}
	}
	return used, err
}

// fingerprintsIn returns those of the seeds with a result in a file of -dst.json, and removes the file.
func fingerprintsIn(path string) map[uint64]uint64 {
	content, _ := os.ReadFile(path)
	_ = os.Remove(path)
	bySeed := map[uint64]uint64{}
	for line := range bytes.Lines(content) {
		var entry report.Entry
		if json.Unmarshal(line, &entry) == nil && entry.Ended != nil {
			bySeed[entry.Ended.Seed] = entry.Ended.Fingerprint
		}
	}
	return bySeed
}
