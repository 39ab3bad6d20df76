package sched

import (
	"runtime"
	"slices"
	"strings"
)

// A Wait is a goroutine that waits for others, by a lock, a channel or a WaitGroup.
type Wait struct {
	Process string // "" is the test itself
	Number  uint32 // of the goroutine within the run
	State   string // what it waits for, as stacks show it: "sync.Mutex.Lock"
	Stack   []runtime.Frame
	Left    int // of a WaitGroup: how many are not done
	For     []User
	Since   int64 // the virtual time at which it blocked
}

// A User is a goroutine that another one waits for: it has the lock, or it has used the WaitGroup or
// the other end of the channel before. The receivers of a goroutine's last send count too.
type User struct {
	Process string
	Number  uint32
	Locked  runtime.Frame // where it took the lock
	Ended   bool
	Killed  bool // … as its process was
}

// NoteUses has the world note which goroutine uses which lock, channel or WaitGroup, for
// [World.Waits]. That changes nothing in the run. It is called before the world runs.
func (w *World) NoteUses() { rtNoteUses(w.rt) }

// Waits returns the goroutines that wait for others, and for whom. It is called in kernel context.
// A lock that was taken by TryLock, or by the standard library, is nobody's.
func (w *World) Waits() []Wait { return w.waits(false) }

// Blocked is like Waits, but includes goroutines that sleep or are blocked on I/O.
func (w *World) Blocked() []Wait { return w.waits(true) }

func (w *World) waits(all bool) (list []Wait) {
	type place struct {
		at uintptr
		id uint32
	}
	var waiting []goroutineInfo
	var process []*Process
	alive, wants := map[uint32]bool{}, map[place]int32{}
	for _, m := range w.machines {
		for _, p := range m.processes {
			infos := make([]goroutineInfo, p.rt.live+1)
			infos = infos[:rtList(p.rt, infos)]
			slices.SortFunc(infos, func(a, b goroutineInfo) int { return int(a.id) - int(b.id) })
			for _, g := range infos {
				alive[g.id] = true
				if g.on[0] == 0 && (!all || g.pc[0] == 0 || g.id == 0) {
					continue
				}
				waiting, process = append(waiting, g), append(process, p)
				if strings.HasPrefix(g.reason, "sync.") {
					wants[place{g.on[0], g.id}] = 1
					wants[place{g.on[1], g.id}] = 1 // what Cond.Wait has unlocked
				}
			}
		}
	}
	uses := make([]useInfo, 64)
	for i, g := range waiting {
		wt := Wait{Process: process[i].name, Number: g.id, State: g.reason, Left: int(g.left), Since: g.parked, Stack: framesOf(g.pc[:])}
		on := g.on[:]
		if strings.HasPrefix(g.reason, "sync.") {
			on = on[:1]
		}
		for _, at := range on {
			for _, u := range uses[:rtUsesOf(w.rt, at, uses)] {
				p := (*Process)(u.user)
				lock := strings.HasSuffix(g.reason, "Lock")
				if lock && u.held-wants[place{at, u.id}] <= 0 || !lock && u.id == g.id {
					continue
				}
				user := User{Process: p.name, Number: u.id, Ended: !alive[u.id], Killed: p.Dead()}
				if lock {
					user.Locked = framesOf([]uintptr{u.pc})[0]
				}
				if !slices.ContainsFunc(wt.For, func(o User) bool { return o.Number == u.id }) {
					wt.For = append(wt.For, user)
				}
			}
		}
		// A lock may be where one was that a killed goroutine had: if somebody alive has it, that is told.
		if strings.HasSuffix(g.reason, "Lock") && slices.ContainsFunc(wt.For, func(u User) bool { return !u.Ended }) {
			wt.For = slices.DeleteFunc(wt.For, func(u User) bool { return u.Ended })
		}
		slices.SortFunc(wt.For, func(a, b User) int { return int(a.Number) - int(b.Number) })
		list = append(list, wt)
	}
	return list
}

func framesOf(pc []uintptr) (list []runtime.Frame) {
	if end := slices.Index(pc, 0); end >= 0 {
		pc = pc[:end]
	}
	frames := runtime.CallersFrames(pc)
	for {
		f, more := frames.Next()
		list = append(list, f)
		if !more {
			return list
		}
	}
}
