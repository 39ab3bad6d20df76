package sweep

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/text"
)

// noticeFile is the file that [rerun.Notices] names, or "" if the dst command did not start the tests.
var noticeFile = os.Getenv(rerun.Notices)

// noticed holds the notices that this process has given.
var noticed sync.Map

// notice shows a message once, where the user sees it even if all tests pass.
func notice(message string) {
	if _, again := noticed.LoadOrStore(message, true); again {
		return
	}
	bypassCache() // a cached result would not repeat the notice
	message = "dst: " + strings.ReplaceAll(text.Printable(message), "\n", "\n    ")
	if outputShown() || rerun.AddNotice(noticeFile, message) != nil {
		fmt.Println(message)
	}
}

// notice shows a message about the test t or its parent, even if it passes.
func (r *runner) notice(t *testing.T, message string) {
	t.Helper()
	if testing.Verbose() || noticeFile == "" {
		r.say(message, t.Log)
	}
	if !outputShown() {
		notice(fmt.Sprintf("%s %s: %s", PackagePath(), r.t.Name(), message))
	}
}

// outputShown reports whether the standard output is the best way to the user. With -json it is
// not: the tools that read it hide the output of passing tests too.
func outputShown() bool { return noticeFile == "" || testFlag("v") == "true" }

// bypassCache keeps go test from reusing the result of this run. Its cache key includes the
// environment variables that the tests read, and this one differs for each run of the dst command.
func bypassCache() { _ = os.Getenv(rerun.Notices) }
