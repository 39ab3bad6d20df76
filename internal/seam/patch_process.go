package seam

import "strings"

// processPatches give each host what std keeps in the process: its end, its
// environment, its signals.
func processPatches() []Patch {
	none := inProcess("return 0, true") + "$0"
	return []Patch{
		{File: "runtime/panic.go", Edits: []Edit{
			{In: "func gopanic(", Find: "debug.panicnil.Load() != 1", Replace: "!dstPanicnil()"},
			{In: "func gopanic(", Find: "panicnil.IncNonDefault()", Replace: "dstCountNilPanic()"},
			{In: "func gopanic(", Find: "\trunningPanicDefers.Add(1)\n", Replace: "$0\tdstStage(dstPanicBegins, e)\n"},
			{In: "func gorecover(", Find: "\tp.recovered = true\n", Replace: "$0\tdstRecovers(p)\n"},
			{In: "func Goexit(", Find: "\tp.goexit = true\n", Replace: "$0\tif getg()._panic != nil {\n\t\tdstStage(dstGoroutineExits, nil)\n\t}\n"},
			{In: "func (p *_panic) nextDefer(", Find: "\t\t\tmcall(recovery)", Replace: "\t\t\tdstRecovered(p)\n$0"},
			{In: "func fatalpanic(", Find: "\tvar docrash bool\n", Replace: "$0\tif msgs != nil {\n\t\tdstPanicked(msgs.arg, false)\n\t}\n"},
			{In: "func throw(", Find: "\t\tprint(\"\\n\")\n", Replace: "$0\t\tdstWhy(s)\n"},
			{In: "func fatal(", Find: "\t\tprint(\"\\n\")\n", Replace: "$0\t\tdstWhy(s)\n"},
			{In: "func sync_fatal(", Find: "\tfatal(s)\n", Replace: "\tdstPanicked(s, true)\n$0"},
			{In: "func maps_fatal(", Find: "\tfatal(s)\n", Replace: "\tdstPanicked(s, true)\n$0"},
			{In: "func internal_sync_fatal(", Find: "\tfatal(s)\n", Replace: "\tdstPanicked(s, true)\n$0"},
		}},
		{File: "runtime/signal_unix.go", Edits: []Edit{
			{In: "func sigpanic(", Find: "\t\t}\n\t\tprint(\"unexpected fault address \"", Replace: "\t\t}\n\t\tdstPanicked(\"fault\", true)\n\t\tprint(\"unexpected fault address \""},
			{In: "func sigpanic(", Find: "\t\tif inUserArenaChunk(", Replace: "\t\tdstPanicked(\"fault\", true)\n$0"},
		}},
		// All simulated machines have the same processors, whatever the real one has.
		{File: "runtime/debug.go", Edits: []Edit{
			{In: "func NumCPU()", Find: "func NumCPU() int {\n", Replace: "$0" + inProcess("return dstCPUs")},
			{In: "func GOMAXPROCS(", Find: "func GOMAXPROCS(n int) int {\n", Replace: "$0" + inProcess("return dstCPUs")},
			{In: "func NumGoroutine()", Find: "func NumGoroutine() int {\n", Replace: "$0" + inProcess("return dstNumGoroutine()")},
		}},
		{File: "runtime/traceback.go", Edits: []Edit{
			{In: "func printArgs(", Find: "\tliveInfo := funcdata(f, abi.FUNCDATA_ArgLiveInfo)\n", Replace: "\tif p[0] != abi.TraceArgsEndSeq && dstNoArgs() {\n\t\tprint(\"...\")\n\t\treturn\n\t}\n$0"},
			{In: "func printcreatedby(", Find: "gp.parentGoid", Replace: "dstParentGoid(gp)"},
			// A return address may belong to the next line, or to another inlined function.
			{In: "func printAncestorTraceback(", Find: "printAncestorTracebackFuncInfo(f, pc)", Replace: "printAncestorTracebackFuncInfo(f, pc-1)"},
		}},
		{File: "runtime/mprof.go", Edits: []Edit{
			{In: "func Stack(", Find: "tracebackothers(gp)", Replace: "dstTracebackOthers(gp)"},
			{In: "func memProfileInternal(", Find: "\tcycle := mProfCycle.read()\n", Replace: none},
			{In: "func blockProfileInternal(", Find: "\tlock(&profBlockLock)\n", Replace: none},
			{In: "func mutexProfileInternal(", Find: "\tlock(&profBlockLock)\n", Replace: none},
			{In: "func threadCreateProfileInternal(", Find: "\tfirst := (*m)", Replace: none},
			{In: "func goroutineProfileWithLabels(", Find: "\treturn goroutineProfileWithLabelsConcurrent(p, labels)\n",
				Replace: inProcess("return dstGoroutineProfile(p, labels)") + "$0"},
		}},
		// They have no statistics of memory: see files/runtime/dst_stats.go.txt and dst_cycles.go.txt.
		{File: "runtime/mstats.go", Edits: []Edit{
			{In: "func ReadMemStats(", Find: "\tstw := stopTheWorld", Replace: inProcess("dstOwnCycles().memStats(m)", "return") + "$0"},
			{In: "func readGCStats(", Find: "\tsystemstack(func() {\n", Replace: inProcess("*pauses = dstOwnCycles().gcStats(*pauses)", "return") + "$0"},
		}},
		{File: "runtime/metrics.go", Edits: []Edit{
			{In: "func readMetrics(", Find: "\tmetricsUnlock()\n", Replace: "$0" + inProcess("dstMetrics(unsafe.Slice((*metricSample)(samplesp), len))")},
		}},
		{File: "runtime/mgcpacer.go", Edits: []Edit{
			{In: "func setGCPercent(in int32)", Find: "\t// Run on the system stack", Replace: inProcess("return dstGCPercent(in)") + "$0"},
			{In: "func setMemoryLimit(in int64)", Find: "\t// Run on the system stack", Replace: inProcess("return dstMemoryLimit(in)") + "$0"},
		}},
		{File: "runtime/runtime.go", Edits: []Edit{
			{In: "func syscall_Exit(", Find: "\texit(int32(code))\n", Replace: "\tdstExited(code & 0xff)\n$0"},
		}},
		{File: "os/proc.go", Edits: []Edit{
			{In: "func Exit(", Find: "func Exit(code int) {\n", Replace: "$0\tdstExited(code & 0xff)\n"},
		}},
		// A process starts with arguments and an environment of its own.
		{File: "runtime/runtime.go", Edits: []Edit{
			{In: "func syscall_runtime_envs()", Find: "{ return append([]string{}, envs...) }", Replace: "{\n\tif _, env, ok := dstArgs(); ok {\n\t\treturn env\n\t}\n\treturn append([]string{}, envs...)\n}"},
			{In: "func os_runtime_args()", Find: "{ return append([]string{}, argslice...) }", Replace: "{\n\tif args, _, ok := dstArgs(); ok {\n\t\treturn args\n\t}\n\treturn append([]string{}, argslice...)\n}"},
			{In: "func godebug_setUpdate(", Find: "\tp := new(func(string, string))\n", Replace: "\tif dstSetUpdate(update) {\n\t\treturn\n\t}\n$0"},
			{In: "func syscall_runtimeSetenv(", Find: "\tsetenv_c(key, value)\n", Replace: "\tif dstSetenv(key, value) {\n\t\treturn\n\t}\n$0"},
			{In: "func syscall_runtimeUnsetenv(", Find: "\tunsetenv_c(key)\n", Replace: "\tif dstSetenv(key, \"\") {\n\t\treturn\n\t}\n$0"},
		}},
		{File: "runtime/runtime_clearenv.go", Edits: []Edit{
			{In: "func syscall_runtimeClearenv(", Find: "func syscall_runtimeClearenv(env map[string]int) {\n", Replace: "$0\tif dstSetenv(\"GODEBUG\", \"\") {\n\t\treturn\n\t}\n"},
		}},
		{File: "runtime/metrics.go", Edits: []Edit{
			{In: "func godebug_registerMetric(", Find: "\tmetricsLock()\n", Replace: "\tif dstCounts(name, read) {\n\t\treturn\n\t}\n$0"},
		}},
		{File: "syscall/exec_unix.go", Edits: []Edit{
			{In: "func forkExec(", Find: "func forkExec(argv0 string, argv []string, attr *ProcAttr) (pid int, err error) {\n",
				Replace: "$0\tif p := dstFork(); p != nil {\n\t\treturn p.ForkExec(argv0, argv, attr)\n\t}\n"},
			{In: "func Exec(", Find: "func Exec(argv0 string, argv []string, envv []string) (err error) {\n",
				Replace: "$0\tif p := dstFork(); p != nil {\n\t\treturn p.Exec(argv0, argv, envv)\n\t}\n"},
		}},
		// Package testing and its flags are the test's. A simulated process does not parse them.
		{File: "testing/testing.go", Edits: []Edit{
			{In: "func Short()", Find: "!flag.Parsed()", Replace: "!flag.Parsed() && dstProcess() == 0"},
			{In: "func Verbose()", Find: "!flag.Parsed()", Replace: "!flag.Parsed() && dstProcess() == 0"},
			// A test binary that restarts after a crash does not repeat the tests that had ended.
			{In: "func (t *T) Run(", Find: "\tvar pc [",
				Replace: "\tif ended, failed := t.dstEndedBefore(testName); ended {\n\t\treturn !failed\n\t}\n$0"},
			{In: "func (t *T) report(", Find: "\tdstr := ", Replace: "\tdefer t.dstReported()\n$0"},
			{In: "func (m *M) writeProfiles(", Find: "\t\tcoverReport()\n", Replace: "\t\tdefer dstHideCoverage()()\n$0"},
			// Results record a failure outside the seeds, even if a seed has failed the same test.
			{In: "func (c *common) Fail(", Find: "\tif c.parent != nil {\n", Replace: "\tif dstFailing != nil {\n\t\tdstFailing(c.name)\n\t}\n$0"},
			{In: "func (m *M) Run(", Find: "\t\tm.stopAlarm()\n", Replace: "$0\t\tif !exampleOk && dstFailing != nil {\n\t\t\tdstFailing(\"Example\")\n\t\t}\n"},
			{In: "func (m *M) Run(", Find: "\t\tcode = m.exitCode\n", Replace: "\t\tif dstEnding != nil {\n\t\t\tm.exitCode = dstEnding(m.exitCode)\n\t\t}\n$0"},
			// World.Failf skips the functions that call Helper, as t.Errorf does.
			{In: "func (c *common) Helper(", Find: "\tif _, found := ", Replace: "\tif dstHelper != nil {\n\t\tdstHelper(pc[0])\n\t}\n$0"},
			// Package harness sees each line of a test's log, and may hold it back.
			{In: "type common struct {", Find: "type common struct {\n", Replace: "$0\tdstTap func(line []byte) []byte\n\tdstWatch func(line []byte)\n"},
			{Find: "\t\to.writeLine(line",
				Replace: "\t\tif o.c.dstTap != nil {\n\t\t\tif line = o.c.dstTap(line); line == nil {\n\t\t\t\tcontinue\n\t\t\t}\n\t\t}\n\t\to.c.dstShowParents(line)\n$0"},
		}},
		// A pattern that selects a seed does not match the subtests of its body, which are its siblings.
		{File: "testing/match.go", Edits: []Edit{
			{In: "func (m *matcher) fullName(", Find: "\tok, partial = m.filter.matches(elem, m.matchFunc)\n",
				Replace: "\tok = c.dstRunsWorld()\n\tif !ok {\n\t$0\t}\n"},
		}},
		// Package os checks once whether the system has descriptors of processes (pidfd). Hosts
		// have them, the real machine may not. But os.FindProcess gets none on a host: only a
		// finalizer would close it, and hosts have no finalizers.
		{File: "os/pidfd_linux.go", Edits: []Edit{
			{In: "func pidfdWorks()", Find: "func pidfdWorks() bool {\n", Replace: "$0\tif dstInProcess() {\n\t\treturn true\n\t}\n"},
			{In: "func checkPidfd()", Find: "func checkPidfd() error {\n", Replace: "$0\tif dstInProcess() {\n\t\treturn nil\n\t}\n"},
			{In: "func pidfdFind(", Find: "\th, err := unix.PidFDOpen(pid, 0)\n", Replace: "\tif dstInProcess() {\n\t\treturn 0, dstFind(pid)\n\t}\n$0"},
		}},
		// The execution trace of a simulated process has no events.
		{File: "runtime/trace/flightrecorder.go", Edits: []Edit{
			{In: "func (fr *FlightRecorder) Start(", Find: "runtime_traceClockUnitsPerSecond()", Replace: "dstClockUnits()"},
			{In: "func (fr *FlightRecorder) WriteTo(", Find: "runtime_traceAdvance(", Replace: "tracing.dstAdvance("},
		}},
		{File: "runtime/trace/subscribe.go", Edits: []Edit{
			{Find: "\t\"runtime\"\n", Replace: ""},
			{In: "type traceMultiplexer struct {", Find: "\tsubscribers int\n", Replace: "$0\tdst         dstTracer\n"},
			{In: "func (t *traceMultiplexer) addedSubscriber(", Find: "runtime_traceAdvance(", Replace: "t.dstAdvance("},
			{In: "func (t *traceMultiplexer) removingSubscriber(", Find: "runtime.StopTrace()", Replace: "t.dstAdvance(true)"},
			{In: "func (t *traceMultiplexer) removingSubscriber(", Find: "runtime_traceAdvance(", Replace: "t.dstAdvance("},
			{In: "func (t *traceMultiplexer) removedSubscriber(", Find: "runtime_traceAdvance(", Replace: "t.dstAdvance("},
			{In: "func (t *traceMultiplexer) startLocked(", Find: "runtime.StartTrace()", Replace: "t.dstStart()"},
			{In: "func (t *traceMultiplexer) startLocked(", Find: "runtime.ReadTrace()", Replace: "t.dstRead()", Count: 2},
		}},
		{File: "runtime/signal_unix.go", Edits: []Edit{
			{In: "func os_sigpipe()", Find: "func os_sigpipe() {\n", Replace: "$0" + inProcess("dstExited(-_SIGPIPE)", "return")},
		}},
		{File: "os/signal/signal.go", Edits: []Edit{
			{In: "func Notify(", Find: "\thandlers.Lock()\n", Replace: "\tif s := dstSignals(); s != nil {\n\t\ts.Notify(c, sig)\n\t\treturn\n\t}\n$0"},
			{In: "func Stop(", Find: "func Stop(c chan<- os.Signal) {\n", Replace: "$0\tif s := dstSignals(); s != nil {\n\t\ts.Stop(c)\n\t\treturn\n\t}\n"},
			{In: "func Ignore(", Find: "\tcancel(sig, ignoreSignal)\n", Replace: "\tif s := dstSignals(); s != nil {\n\t\ts.Ignore(sig)\n\t\treturn\n\t}\n$0"},
			{In: "func Reset(", Find: "\tcancel(sig, disableSignal)\n", Replace: "\tif s := dstSignals(); s != nil {\n\t\ts.Reset(sig)\n\t\treturn\n\t}\n$0"},
			{In: "func Ignored(", Find: "\tsn := signum(sig)\n", Replace: "\tif s := dstSignals(); s != nil {\n\t\treturn s.Ignored(sig)\n\t}\n$0"},
		}},
	}
}

// inProcess returns code that a function of the runtime runs for a simulated process only.
func inProcess(lines ...string) string {
	return "\tif dst_inProcess() {\n\t\t" + strings.Join(lines, "\n\t\t") + "\n\t}\n"
}
