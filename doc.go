// Package dst tests network services in simulation: several hosts in one
// process, with their network, disks and clocks, all following from one seed.
// The same seed gives the same run, to the last goroutine switch.
//
//	//go:build dst
//
//	func TestEcho(t *testing.T) {
//		dst.Run(t, func(w *dst.World) {
//			w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 50*time.Millisecond), Loss: 0.1})
//			w.Host("server", func() error { return echo.Serve(":7000") })
//			w.Host("client").Do(func() {
//				…  // dials server:7000 with package net
//			})
//			w.Host("server").Crash()
//			w.Host("server").Restart()
//			w.Eventually("it answers", 10*time.Second, func() error { … })
//		})
//	}
//
// The service needs no changes: it imports net, os and time as usual. [Main] runs an
// unmodified main package as a host, from the current source or from a release. [Command] runs an
// installed program, such as a database server; see also packages simpostgres, simmysql, simredis
// and sims3.
//
// # Clients and checks
//
// [Host.Clients] runs a workload of operations from concurrent clients, while [World.Chaos]
// injects random faults. Call Clients first:
//
//	put := dst.Op{Name: "put", Do: func(ctx context.Context, c dst.Call) error {
//		return store.Put(ctx, c.ID)
//	}}
//	clients := w.Host("client").Clients(dst.Workload{Checks: dst.AllChecks}, put)
//	w.Chaos(dst.Chaos{})
//	clients.Wait()
//
// Operations may fail during the faults. [AllChecks] turns on these checks:
//
//   - [Deadlines]: each operation returns soon after its context's deadline, at the latest.
//   - [Returns]: no operation hangs after the faults.
//   - [Recovers]: the service works as well after the faults as without them.
//   - [NoLeaks]: no host leaks goroutines, connections or files.
//   - [Stops]: each host stops cleanly after SIGTERM.
//
// Package [github.com/dstkit/dst/oracle] checks the responses and the stored data. For a replicated
// service, package [github.com/dstkit/dst/cluster] supplies the hosts, clients, faults and oracles.
// Package [github.com/dstkit/dst/autocall] generates the operations from a Go client, and package
// [github.com/dstkit/dst/selfspec] finds wrong answers without an oracle.
//
// # Running
//
// A simulation needs a test binary that has the simulator beneath the standard library. Either of
// these commands builds and runs that binary, on linux/amd64 or linux/arm64:
//
//	go test -tags dst ./...
//	dst test ./...
//
// Both set the build tag dst, so start simulation tests with that constraint. Without the tag, [Run]
// fails its test.
//
// # Seeds
//
// Each seed is a subtest named seed=N. By default, a test runs seeds 1 to 5; see [Seeds]. Flags after
// the packages select other seeds, as -dst.seed=42 and -dst.budget=10m do. The command dst help test
// and the page docs/flags.md list all flags.
//
// Each flag has an environment variable, such as DST_SEEDS=100 or DST_CHECK=1. Use the variable if
// some of the tested packages do not import dst. A flag overrides its variable.
//
// Seeds beyond the default count run in worker processes, which have their own variables. Code
// after Run therefore sees only the effects of the seeds that ran in the test's own process.
//
// # Failures
//
// A seed fails in these cases:
//
//   - The test calls [World.Failf], [World.Fatalf] or a method such as t.Error.
//   - A check of [World.Always], [World.Eventually] or [Workload.Checks] fails.
//   - The body or a host panics, or has a fatal error. The other hosts keep running.
//   - A catch-all, such as that of net/http, recovers a host's panic.
//   - A host's main returns an error or exits with a nonzero status, or a server exits while it is needed,
//     unless a fault excuses that and the host comes back; see [RestartPolicy].
//   - The world deadlocks: every goroutine is blocked, and no timer or packet is pending.
//   - The world livelocks: a loop only burns time, or a service retries after a fault without a pause
//     or a bound. A limit on steps in [Resources] turns off this check.
//   - A goroutine uses 10 seconds of CPU time without blocking, even if the body does not wait for it.
//   - The run exceeds its [Limit] on virtual time, or a limit of [Resources].
//   - A goroutine outside the world wakes a goroutine inside it.
//   - The body, which belongs to no host, makes a network call.
//   - With [Twice], the two runs of the seed differ.
//
// On a host, os.Exit and log.Fatal end only its process, and [Host.Err] returns the status. A system call
// that is not simulated returns an error to Go code, and does not itself fail the seed.
//
// Run names the place of each new failure at once, with the command that reruns it. It then
// minimizes and diagnoses the failures. The test's output ends with one block for each cause: the
// failure, its seeds, the explanation, and the paths of a text report and an HTML page. With go
// test's -artifacts, these files are artifacts of the test; otherwise they are in a directory dst-…
// of [os.TempDir].
//
// If a test must find a bug, such as a planted one, pass [ExpectFailure]. To search beyond a known
// bug, use -dst.known or -dst.avoid.
//
// Shortly before go test's -timeout, or after a signal, Run prints its results so far and the
// command for the remaining seeds. If a seed ends the test process, as with a stack overflow or
// os.Exit in the body, that seed fails and the sweep continues in a new process.
//
// # Hosts
//
// A [Host] is a simulated machine. [World.Host] starts a program on it, and [Host.Do] and [Host.Go]
// run functions of the test there. A goroutine belongs to the host that started it, and its system
// calls use that host's network, disk and clock. Each process initializes its own package variables
// when it starts. Variables of _test.go files are shared with the test.
//
// These methods of Host interrupt its process:
//
//	           process       sockets                 disk (package simfs)
//	Stop       gets SIGTERM  closed by the process   kept
//	Crash      is killed     closed; dials refused   kept
//	PowerLoss  is killed     silent until the boot   unsynced data may be lost
//	Pause      is suspended  open; buffers fill up   kept
//
// # Time
//
// Time is virtual. Each step takes about a microsecond, and when all goroutines are blocked, the
// clock jumps to the next event. An hour's sleep therefore costs only the work that other
// goroutines do in that hour. Each host has a [simtime.Clock], which a test can step or make drift.
//
// # Scheduling
//
// Only one goroutine of a world runs at a time. The scheduler may switch goroutines at a blocking
// call, a system call, or a synchronization such as a lock or a channel operation. The race
// detector (dst test -race) still finds unsynchronized accesses, including those of the body and of
// the functions passed to [World.Always].
package dst
