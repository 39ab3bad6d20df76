package hook

// A Goroutine is what the runtime knows about one goroutine. It mirrors the runtime's dstInspected.
type Goroutine struct {
	Number    uint32 // within the run
	Parent    uint32 // the number of the goroutine that has started it, which may have ended, or 0
	Lost      bool   // a garbage collection has found that nothing can wake it
	ID        uint64 // as in a stack dump
	Reason    string // as in a stack dump: "chan send"
	Parked    int64  // the virtual time at which it last blocked
	Creator   uintptr
	Stack     []uintptr  // shared, and never changed
	Ancestors []Ancestor // only with GODEBUG=tracebackancestors
}

// An Ancestor is a goroutine at the time of a go statement.
type Ancestor struct {
	Stack   []uintptr
	ID      uint64
	Creator uintptr
}
