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
// The service is not written for this: it imports net, os and time, as always. [Main] runs an
// unmodified main package as a host, from the current source or from a release. [Command] runs an
// installed program, such as a database server; see also packages simpostgres, simmysql, simredis and sims3.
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
//
// # Running
//
// Simulation needs a test binary with the simulator beneath the standard
// library. Command dst makes it:
//
//	go run github.com/dstkit/dst/cmd/dst test ./...
//
// It sets the build tag dst: put that atop files that are for simulation only. In
// any other build, and on other systems than linux on amd64 or arm64, [Run] fails
// its test with a line that says so. A binary that was built with the tag dst by
// another command ends with status 2 before any test.
//
// # Seeds
//
// Each seed is a subtest, named seed=N. By default a test runs a handful, from 1
// on ([Seeds]). Whoever runs the tests asks for others by a flag, which go test
// wants after the package, or by an environment variable, which also works where
// some of the packages do not import this one. A flag wins over the environment.
//
//	-dst.seed=42       DST_SEED=42        this one; hexadecimal after 0x
//	-dst.seeds=100     DST_SEEDS=100      the first hundred
//	-dst.seeds=5-900   DST_SEEDS=5-900    from 5 to 900
//	-dst.seeds=1,7,9   DST_SEEDS=1-3,9    these
//	-dst.from=new      DST_FROM=new       count from a seed that no earlier run had, or from a given one
//	-dst.check         DST_CHECK=1        each twice, comparing the runs ([Twice])
//	-dst.workers=4     DST_WORKERS=4      use this many processes (default: one for each core)
//	-dst.part=3/8      DST_PART=3/8       run the third of eight shards
//	-dst.stalls        DST_STALLS=1       stall goroutines as a busy machine does ([MaxStall])
//	-dst.schedule=pos  DST_SCHEDULE=pos   use this scheduling strategy ([Schedule])
//	-dst.profile=lines DST_PROFILE=lines  use this profile of [World.Chaos]: see docs/chaos.md
//	-dst.shrink=1m     DST_SHRINK=1m      limit the diagnosis of each test's failures; 0 disables it
//	-dst.budget=10m    DST_BUDGET=10m     spend this CPU time on each test's seeds and diagnoses
//	-dst.race=25%      DST_RACE=25%       spend this share of it on a build with the race detector
//	-dst.avoid=FAULTS  DST_AVOID=FAULTS   leave out the faults that a known bug requires ([Avoid])
//	-dst.verify        DST_VERIFY=1       confirm a fix with the saved failures and enough fresh seeds
//	-dst.mutate        DST_MUTATE=1       report whether the test detects planted faults
//	-dst.points        DST_POINTS=1       report fault points, errors and, with -cover, unreached code
//	-dst.notices=LIST  DST_NOTICES=LIST   make notices fail or hide them, as in all=fail,shard=hide
//	-dst.json=FILE     DST_JSON=FILE      append results to FILE, as JSON lines
//	-dst.diagnose=GLOB DST_DIAGNOSE=GLOB  run no seeds, and diagnose the failures in the results of shards
//	-dst.pcap=DIR      DST_PCAP=DIR       write the packets of each to a file in DIR, for Wireshark and tcpdump
//	-dst.trace=DIR     DST_TRACE=DIR      keep the trace of each in DIR, and compare it with the one there
//	-dst.v             DST_V=1            a line for each seed on standard output
//	-dst.v=2           DST_V=2            and what hosts write, as it comes
//
// The line tells seed=42 fingerprint=0x… steps=… virtual=… and ok, skip or FAIL.
//
// Of more seeds than the test runs by default, the others run in worker processes. So
// body sees, in this process, at least as many seeds as by default: what it counts in
// variables of the test is enough for the checks that follow Run.
//
// # Failures
//
// The first failure of each check is printed at once, with the command that reruns it. Run then
// minimizes and diagnoses it. The test's output ends with one block for each cause: the failure,
// the seeds with that cause, the explanation, and the paths of a text report and an
// HTML page. With go test's -artifacts these files are artifacts of the test; otherwise they are
// in a directory dst-… of [os.TempDir].
//
// A test that has to find a bug, such as a planted one, says so with [ExpectFailure].
//
// Nothing of that is lost when the tests end early. Run stops before go test's
// -timeout, and tells how far it has come and how to go on; so does a test binary
// that a signal ends. What ends its process otherwise, such as a stack overflow or
// os.Exit in body, costs one seed, which is told; the next process goes on with the
// next seed. For that, a test binary runs its tests in a process of their own.
//
// What fails a seed:
//
//   - [World.Failf], [World.Fatalf], and package testing's own means
//   - a check of [World.Always], [World.Eventually] or [Workload.Checks]
//   - a panic or fatal error, of body or of a host; it ends the host's process,
//     and the others go on
//   - a runtime error on a host that net/http, a middleware or another catch-all recovers from
//   - a main that returns an error, unless its host is being stopped
//   - a program of [Main] or [Command] that exits with a nonzero status, unless a fault excuses it
//     (see [RestartPolicy]); under [World.Chaos], a function too
//   - a deadlock: nobody can run, and nothing is going to happen
//   - a goroutine that computes for seconds without an end, also if body does not
//     wait for it
//   - more virtual time than [Limit]
//   - an escape: a goroutine of the world is woken by one outside of it
//   - a network call of body itself, which belongs to no host
//   - runs that differ, with [Twice]
//
// What does not: without Chaos, a function that ends its process by os.Exit or log.Fatal
// ([Host.Err] tells the status), and what the simulator does not model, which fails with an
// error as on a poorer kernel, and is named in the report.
//
// # Hosts
//
// A [Host] is a machine that runs one process. Goroutines belong to a host, and
// so do those that they start: what they ask of the operating system, they ask of
// their host's. [World.Host] starts a program; [Host.Do] and [Host.Go] run
// functions of the test there. Each process has package variables of its own, which are
// initialised when it starts; variables of _test.go files are shared with the test.
//
//	             process           sockets                  disk (package simfs)
//	Stop         SIGTERM, waits    as the process does      kept
//	Crash        gone at once      closed, ports refuse     kept
//	PowerLoss    gone at once      silence until the boot   unsynced data at risk
//	Pause        stands still      kept, filling up         kept
//
// # Time
//
// Time is virtual. It passes when all goroutines wait, and about a microsecond
// with each step. Sleeping for an hour takes no longer than the steps that others
// make in that hour. Each host has a [simtime.Clock], which a test can set wrong.
//
// # One at a time
//
// Of a world's goroutines one runs at a time, but each of them may be interrupted
// at any call that waits, or that reaches the operating system. The race detector
// (dst test -race) works, and finds what is not synchronised even so; for it, body and
// the functions given to [World.Always] are goroutines like all others.
package dst
