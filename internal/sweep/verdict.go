package sweep

import (
	"reflect"
	"sync"
	"testing"
	"unsafe"
)

// Flags are what package testing keeps of a test, and what t.Error, t.Skip and their like
// set. A body calls those of the test that called Run, and they never go back: to tell
// which seed failed, or was skipped, they have to be as new when a seed begins.
type Flags struct {
	mu                        *sync.RWMutex
	failed, skipped, finished *bool
	output                    *[]byte
	chatty                    *unsafe.Pointer // what prints at once, with -v
	sub                       *[]*testing.T   // that called t.Parallel, and wait for the test to end
	parent                    *unsafe.Pointer // the enclosing test, which t.Fail marks too
	standIn                   unsafe.Pointer  // an unused test: see detach
}

// A Verdict is what the flags say.
type Verdict struct {
	failed, skipped, finished bool
	logged                    int // bytes
}

func flagsOf(t *testing.T) *Flags {
	c := reflect.ValueOf(t).Elem().FieldByName("common")
	field := func(name string) unsafe.Pointer { return c.FieldByName(name).Addr().UnsafePointer() }
	return &Flags{
		(*sync.RWMutex)(field("mu")), (*bool)(field("failed")), (*bool)(field("skipped")), (*bool)(field("finished")),
		(*[]byte)(field("output")), (*unsafe.Pointer)(field("chatty")), (*[]*testing.T)(field("sub")),
		(*unsafe.Pointer)(field("parent")), reflect.ValueOf(new(testing.T)).Elem().FieldByName("common").Addr().UnsafePointer(),
	}
}

// Get returns what they say.
func (f *Flags) Get() Verdict {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return Verdict{*f.failed, *f.skipped, *f.finished, len(*f.output)}
}

// set sets the flags, and returns what they were.
func (f *Flags) set(to Verdict) Verdict {
	was := f.Get()
	f.mu.Lock()
	defer f.mu.Unlock()
	*f.failed, *f.skipped, *f.finished = to.failed, to.skipped, to.finished
	return was
}

// since returns what the test has logged since then.
func (f *Flags) since(v Verdict) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return string((*f.output)[min(v.logged, len(*f.output)):])
}

// forget takes back all that the test has said since then.
func (f *Flags) forget(v Verdict) {
	f.set(v)
	f.mu.Lock()
	defer f.mu.Unlock()
	*f.output = (*f.output)[:min(v.logged, len(*f.output))]
}

// silence keeps what the test logs from being printed at once, until the function that it
// returns is called.
func (f *Flags) silence() func() {
	was := *f.chatty
	*f.chatty = nil
	return func() { *f.chatty = was }
}

// parallel forgets the subtests that were to run in parallel but for the first n, and
// returns how many there were.
func (f *Flags) parallel(n int) int {
	was := len(*f.sub)
	*f.sub = (*f.sub)[:min(n, was)]
	return was
}

// detach keeps t.Fail from marking the enclosing tests until reattach is called. A run's failure
// may be expected or provoked, and those marks cannot be undone: parallel tests set them too.
func (f *Flags) detach() (reattach func()) {
	swap := func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		*f.parent, f.standIn = f.standIn, *f.parent
	}
	swap()
	return swap
}
