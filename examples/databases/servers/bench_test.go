//go:build dst

package servers_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/world/bench"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
)

// cpu returns the CPU time that f takes, in this process and in the children that it waits for.
func cpu(f func()) time.Duration {
	total := func() (sum time.Duration) {
		for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
			var u syscall.Rusage
			_ = syscall.Getrusage(who, &u) // the arguments are valid
			sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
		}
		return sum
	}
	before := total()
	f()
	return total() - before
}

func must(b *testing.B, err error) {
	if b.Helper(); err != nil {
		b.Fatal(err)
	}
}

// A workload connects to a server and makes n requests.
type workload func(url string, n int) error

func inserts(url string, n int) error {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, "DROP TABLE IF EXISTS t; CREATE TABLE t (i int PRIMARY KEY)")
	for i := 0; i < n && err == nil; i++ {
		_, err = conn.Exec(ctx, "INSERT INTO t VALUES ($1)", i)
	}
	if err != nil {
		return err
	}
	return conn.Close(ctx)
}

func sets(url string, n int) error {
	options, err := redis.ParseURL(url)
	if err != nil {
		return err
	}
	client := redis.NewClient(options)
	defer client.Close() //nolint:errcheck // it has no pending requests
	for i := 0; i <= n && err == nil; i++ {
		err = client.Set(ctx, "key", i, 0).Err()
	}
	return err
}

// A realServer runs on the loopback interface, as nobody if the benchmark runs as root.
type realServer struct {
	b         *testing.B
	dir, port string
}

func newRealServer(b *testing.B) realServer {
	dir, err := os.MkdirTemp("", "server")
	must(b, err)
	b.Cleanup(func() { must(b, os.RemoveAll(dir)) })
	must(b, os.Chmod(dir, 0o777))
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(b, err)
	must(b, l.Close())
	return realServer{b, dir, fmt.Sprint(l.Addr().(*net.TCPAddr).Port)}
}

func (s realServer) command(path string, args ...string) *exec.Cmd {
	cmd := exec.Command(path, args...)
	if cmd.Dir = s.dir; os.Getuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	}
	return cmd
}

func (s realServer) serve(server *exec.Cmd, url string, load workload, n int) {
	must(s.b, server.Start())
	time.Sleep(500 * time.Millisecond)
	err := load(url, n)
	must(s.b, server.Process.Signal(syscall.SIGINT))
	must(s.b, server.Wait())
	must(s.b, err)
}

// compare reports the median CPU time of a request, with its client: the difference between a
// server's life with many requests and one with none.
func compare(b *testing.B, real func(n int), start func(*dst.World) string, load workload) {
	const requests = 10000
	simulated := func(n int) {
		must(b, bench.Run(func(w *dst.World) {
			url := start(w)
			w.Host("app").Do(func() { check(w, load(url, n)) })
		}, 1, ""))
	}
	simulated(0) // fills the caches
	var costs [2][]float64
	for b.Loop() {
		for i, run := range []func(int){real, simulated} {
			extra := cpu(func() { run(requests) }) - cpu(func() { run(0) })
			costs[i] = append(costs[i], float64(extra.Microseconds())/requests)
		}
	}
	median := func(list []float64) float64 { return slices.Sorted(slices.Values(list))[len(list)/2] }
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(costs[0]), "real-µs")
	b.ReportMetric(median(costs[1]), "simulated-µs")
	b.ReportMetric(median(costs[1])/median(costs[0]), "ratio")
}

// BenchmarkInsert measures an INSERT with its commit. The real server has fsync off.
func BenchmarkInsert(b *testing.B) {
	postgres, err := installed.Find("postgres")
	must(b, err)
	postgres, err = filepath.EvalSymlinks(postgres)
	must(b, err)
	s := newRealServer(b)
	must(b, s.command(filepath.Join(filepath.Dir(postgres), "initdb"), "-D", "data", "-U", "postgres", "--no-locale", "--no-sync").Run())
	compare(b, func(n int) {
		s.serve(s.command(postgres, "-D", "data", "-F", "-h", "127.0.0.1", "-k", "", "-p", s.port), "postgres://postgres@127.0.0.1:"+s.port+"?sslmode=disable", inserts, n)
	}, func(w *dst.World) string { return simpostgres.Start(w, "db", simpostgres.Options{}).URL() }, inserts)
}

func BenchmarkSet(b *testing.B) {
	server, err := installed.Find("redis-server", "valkey-server")
	must(b, err)
	s := newRealServer(b)
	compare(b, func(n int) {
		s.serve(s.command(server, "--bind", "127.0.0.1", "--port", s.port, "--save", ""), "redis://127.0.0.1:"+s.port, sets, n)
	}, func(w *dst.World) string { return simredis.Start(w, "db", simredis.Options{}).URL() }, sets)
}

// BenchmarkPowerLoss runs one seed in each iteration. It reports their CPU time, and how much the
// process has grown since the tenth.
func BenchmarkPowerLoss(b *testing.B) {
	type usage struct{ descriptors, children, residentMiB float64 }
	measure := func() (u usage) {
		debug.FreeOSMemory()
		open, _ := os.ReadDir("/proc/self/fd")
		u.descriptors = float64(len(open))
		stats, _ := filepath.Glob("/proc/[0-9]*/comm")
		for _, path := range stats {
			if name, _ := os.ReadFile(path); strings.TrimSpace(string(name)) == "dst-native" {
				u.children++
			}
		}
		statm, _ := os.ReadFile("/proc/self/statm")
		_, err := fmt.Sscan(string(statm), new(int), &u.residentMiB)
		must(b, err)
		u.residentMiB *= float64(os.Getpagesize()) / (1 << 20)
		return u
	}
	seed := uint64(0)
	next := func() {
		seed++
		must(b, bench.Run(powerLoss(nil), seed, ""))
	}
	for range 10 {
		next()
	}
	before := measure()
	spent := cpu(func() {
		for b.Loop() {
			next()
		}
	})
	after := measure()
	b.ReportMetric(float64(spent.Milliseconds())/float64(b.N), "cpu-ms/seed")
	b.ReportMetric(after.descriptors-before.descriptors, "more-descriptors")
	b.ReportMetric(after.children-before.children, "more-processes")
	b.ReportMetric(before.residentMiB, "MiB-before")
	b.ReportMetric(after.residentMiB, "MiB-after")
}
