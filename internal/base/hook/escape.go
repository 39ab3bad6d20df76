package hook

// CallsC is the text of a sched.EscapeError for a call of C, by which the simulator recognizes one.
const CallsC = "calls C, which the simulator does not see (run the main package with dst.Executable; " +
	"or build with CGO_ENABLED=0 if there is a pure-Go alternative; or use dst.AllowCgo if C only computes)"
