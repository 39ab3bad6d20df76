//go:build !dstsim

package sched

import (
	"runtime"
	"unsafe"
)

// Simulated reports whether this binary is a simulation build. It is a constant, so
// that code for simulation builds alone costs nothing in others.
const Simulated = false

// Without the simulator there are no worlds. Clock, events and streams work, so that
// models can be tested by themselves with plain go test; what needs goroutines panics.

func needsSim() { panic(`sched: not a simulation build; run the tests with "dst test"`) }

func rtNewWorld(rng uint64) *rtWorld { return &rtWorld{nextEvent: never, now: Epoch} }
func rtNewProcess(w *rtWorld, id uint32, rng uint64, clock *rtClock, user unsafe.Pointer) *rtProcess {
	return &rtProcess{user: user, clock: clock, id: id, rng: rng}
}
func rtBegin(w *rtWorld, base *rtProcess)                      { needsSim() }
func rtEnd(w *rtWorld, processes []*rtProcess)                 { needsSim() }
func rtKill(p *rtProcess) bool                                 { p.state = processDead; return false }
func rtExit()                                                  { needsSim() }
func rtGo(p *rtProcess, f func()) uint32                       { needsSim(); return 0 }
func rtInit(int, []string)                                     {}
func rtSetCollect(w *rtWorld, f func())                        {}
func rtAttachments() uint64                                    { return 0 }
func rtCollect() (found int, start [2]bool)                    { return 0, start }
func rtRunDue(kind int)                                        {}
func rtPause(p *rtProcess)                                     { p.state = processPaused }
func rtResume(p *rtProcess)                                    { p.state = processRuns }
func rtYieldEngine()                                           { needsSim() }
func rtWatches()                                               { needsSim() }
func rtWatch()                                                 { needsSim() }
func rtPark(why string, since int64)                           { needsSim() }
func rtWake(g uintptr, id uint32)                              {}
func rtStackHash() uint64                                      { return 0 }
func rtStartLine(*runtime.Frame) int                           { return 0 }
func rtWoke()                                                  {}
func rtSetStalls(*rtWorld, *rtStalls)                          {}
func rtUnstall(*rtWorld, uintptr, uint32)                      {}
func rtInKernel() bool                                         { return false }
func rtSelf() (g uintptr, id uint32)                           { return 0, 0 }
func rtProcessUser() unsafe.Pointer                            { return nil }
func rtCall(point bool) (user unsafe.Pointer, quiet, due bool) { return nil, false, false }
func rtCharge() bool                                           { return false }
func rtDraw()                                                  {}
func rtWork(uint64) uint64                                     { return 0 }
func rtWorkFrom(uint64) uint64                                 { return 0 }
func rtNextTimer() int64                                       { return 0 }
func rtNextTestTimer(bound int64) int64                        { return bound }
func rtTimers() int64                                          { return 0 }
func rtPendingTimers(*rtWorld, uint32, []int64) int            { return 0 }
func rtEnter()                                                 {}
func rtLeave(sync bool)                                        {}
func rtList(p *rtProcess, buf []goroutineInfo) int             { return 0 }
func rtNoteUses(w *rtWorld)                                    {}
func rtObserveAccesses(w *rtWorld, o AccessObserver)           {}
func rtUsesOf(w *rtWorld, at uintptr, buf []useInfo) int       { return 0 }
func rtHeap(int64) (allocated, stacks int64)                   { return 0, 0 }
func rtCollectStopped() int64                                  { return 0 }
func rtSamples(w *rtWorld, buf []heapSample) int               { return 0 }
func rtHolder(w *rtWorld, stack []uintptr) holder              { return holder{} }

func rtCopy(dst, src unsafe.Pointer, n uintptr) {
	copy(unsafe.Slice((*byte)(dst), n), unsafe.Slice((*byte)(src), n))
}

func rtCollectLazily() {}

func rtNewest(*rtProcess) uintptr                           { return 0 }
func rtInspect(uintptr, *Inspected) (older, parent uintptr) { return 0, 0 }
func rtFindLost()                                           {}
