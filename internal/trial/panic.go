package trial

import "github.com/dstkit/dst/internal/event"

// Panicked, if set, is called in kernel context when a host's main process panics, even if the test
// allows that. The message is worded as by the Go runtime, and Detail is the runtime's traceback.
var Panicked func(event.Failure)

// Finished, if set, is called after each run, outside of its world, however the run ended.
var Finished func(*Outcome)
