//go:build linux

// Growth measures how the CPU time and memory of a seed grow with the size of its workload. Run it
// from the repository root:
//
//	go run ./benchmarks/growth [-run REGEXP]
//
// README.md describes the method and holds the results.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

const (
	factor = 10 // between the two sizes
	target = 15 // the largest acceptable ratio
	rounds = 2
)

// A usage is what a test binary and its child processes have used.
type usage struct {
	CPU     time.Duration
	PeakMiB float64 // resident memory of the largest process
}

// A result holds the usage at the smaller size and at the larger one.
type result [2]usage

func main() { lab.Main("growth", "dimensions", measureAll) }

func measureAll(ctx context.Context, o lab.Options) error {
	if o.TableOnly {
		return errors.New("expected no -table, since this benchmark only prints its table")
	}
	selected, err := lab.Select(o, dimensions, dimension.name)
	if err != nil {
		return err
	}
	w, err := o.Workspace(ctx)
	if err != nil {
		return err
	}
	binary := filepath.Join(w.Dir, "growth.test")
	if _, err := lab.Execute(ctx, w.Checkout, w.Dst, "test", "-vet=off", "-c", "-o", binary, "./benchmarks/growth"); err != nil {
		return err
	}
	fmt.Print(lab.Header("dimension", "seed", "N", "CPU seconds", "ratio", "peak MiB", "ratio"))
	return lab.Each(ctx, selected, dimension.name, func(d dimension) error {
		r, err := d.measure(ctx, binary)
		if err != nil {
			return err
		}
		fmt.Print(d.row(r))
		return nil
	})
}

// measure alternates the two sizes and keeps the fastest run of each, since a busy machine only adds time.
func (d dimension) measure(ctx context.Context, binary string) (r result, err error) {
	for round := range rounds {
		for i, size := range [...]int{d.size, factor * d.size} {
			used, err := d.runSeed(ctx, binary, size)
			if err != nil {
				return r, err
			}
			if round == 0 || used.CPU < r[i].CPU {
				r[i] = used
			}
		}
	}
	return r, nil
}

// runSeed runs one seed in an empty directory, where it finds no saved failure.
//
//dst:ignore escape a command, outside of worlds
func (d dimension) runSeed(ctx context.Context, binary string, size int) (usage, error) {
	dir, err := os.MkdirTemp("", "dst-growth-")
	if err != nil {
		return usage{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// A diagnosis that ran out of time would hide its growth.
	cmd := exec.CommandContext(ctx, binary, "-test.run=^Test"+d.test+"$", "-dst.seed=1", "-dst.shrink=1h",
		fmt.Sprint("-size=", size), fmt.Sprint("-failing=", d.verdict == fails))
	cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "TMPDIR=" + dir}
	out, err := cmd.CombinedOutput()
	expected := map[verdict]string{passes: "PASS", fails: "a ping was lost"}[d.verdict]
	if !bytes.Contains(out, []byte(expected)) {
		return usage{}, fmt.Errorf("%s: expected %q in the output, found (error: %v):\n%.2000s", cmd, expected, err, out)
	}
	state := cmd.ProcessState
	return usage{state.UserTime() + state.SystemTime(), float64(state.SysUsage().(*syscall.Rusage).Maxrss >> 10)}, nil
}

func (d dimension) row(r result) string {
	small, large := r[0], r[1]
	return lab.Row(d.test, string(d.verdict), fmt.Sprint(d.size),
		fmt.Sprintf("%.2f, %.2f", small.CPU.Seconds(), large.CPU.Seconds()), ratio(small.CPU.Seconds(), large.CPU.Seconds()),
		fmt.Sprintf("%.0f, %.0f", small.PeakMiB, large.PeakMiB), ratio(small.PeakMiB, large.PeakMiB))
}

// ratio formats a ratio, in bold if it misses the target.
func ratio(small, large float64) string {
	if large > target*small {
		return fmt.Sprintf("**%.1f**", large/small)
	}
	return fmt.Sprintf("%.1f", large/small)
}
