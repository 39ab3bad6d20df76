//go:build dstsim

package sched

import (
	"runtime"
	"unsafe"
)

// Simulated reports whether this binary is a simulation build. It is a constant, so
// that code for simulation builds alone costs nothing in others.
const Simulated = true

// The structures in rt.go are copies of the runtime's. A toolchain that an older dst has
// built would read other fields: better to stop here than to fail anywhere.
func init() {
	if rtLayout() != [...]uintptr{unsafe.Offsetof(rtWorld{}.looped), unsafe.Offsetof(rtProcess{}.live), unsafe.Sizeof(rtClock{}), unsafe.Sizeof(rtStep{}), unsafe.Sizeof(goroutineInfo{}) + unsafe.Sizeof(Inspected{}), unsafe.Sizeof(rtSchedule{})} {
		panic("sched: package runtime was built from another version of dst; run the tests with the dst command of the same version")
	}
}

// Package runtime defines these in a simulation build, and says what each does: see
// internal/seam/files/runtime, dst_port.go.txt first.

func rtLayout() [6]uintptr

func rtNewWorld(rng uint64) *rtWorld
func rtNewProcess(w *rtWorld, id uint32, rng uint64, clock *rtClock, user unsafe.Pointer) *rtProcess
func rtBegin(w *rtWorld, base *rtProcess)
func rtEnd(w *rtWorld, processes []*rtProcess)
func rtKill(p *rtProcess) bool
func rtExit()
func rtGo(p *rtProcess, f func()) uint32
func rtInit(program int, values []string)
func rtSetCollect(w *rtWorld, f func())
func rtAttachments() uint64
func rtCollect() (found int, start [2]bool)
func rtRunDue(kind int)
func rtPause(p *rtProcess)
func rtResume(p *rtProcess)
func rtYieldEngine()
func rtWatches()
func rtWatch()
func rtPark(why string, since int64)
func rtWake(g uintptr, id uint32)
func rtWoke()
func rtSetStalls(w *rtWorld, s *rtStalls)
func rtUnstall(w *rtWorld, g uintptr, id uint32)
func rtInKernel() bool
func rtStackHash() uint64
func rtStartLine(f *runtime.Frame) int
func rtSelf() (g uintptr, id uint32)
func rtProcessUser() unsafe.Pointer
func rtCall(point bool) (user unsafe.Pointer, quiet, due bool)
func rtCharge() bool
func rtDraw()
func rtWork(key uint64) uint64
func rtWorkFrom(n uint64) (was uint64)
func rtNextTimer() int64
func rtNextTestTimer(bound int64) int64
func rtTimers() int64
func rtPendingTimers(w *rtWorld, machine uint32, due []int64) int
func rtEnter()
func rtLeave(sync bool)
func rtList(p *rtProcess, buf []goroutineInfo) int
func rtNewest(p *rtProcess) (g uintptr)
func rtInspect(g uintptr, info *Inspected) (older, parent uintptr)
func rtFindLost()
func rtNoteUses(w *rtWorld)
func rtObserveAccesses(w *rtWorld, o AccessObserver)
func rtUsesOf(w *rtWorld, at uintptr, buf []useInfo) int
func rtHeap(goroutines int64) (allocated, stacks int64)
func rtCollectStopped() (reachable int64)
func rtCollectLazily()
func rtSamples(w *rtWorld, buf []heapSample) int
func rtHolder(w *rtWorld, stack []uintptr) holder

//go:noescape
func rtCopy(dst, src unsafe.Pointer, n uintptr)
