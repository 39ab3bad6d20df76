package testbin

import (
	"fmt"
	"strings"
	"sync"
	"syscall"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/rerun"
)

// noticeFile is the file that [rerun.Notices] names, or "" if the dst command did not start the tests.
var noticeFile, _ = syscall.Getenv(rerun.Notices) // os.Getenv would make it part of go test's cache key

// HandoverFile returns the path of the file of [rerun.HandoverSuffix], or "".
func HandoverFile() string {
	if noticeFile == "" {
		return ""
	}
	return noticeFile + rerun.HandoverSuffix
}

// noticed holds the notices that this process has given.
var noticed sync.Map

// Notice shows a message once, where the user sees it even if all tests pass.
func Notice(message string) {
	if _, again := noticed.LoadOrStore(message, true); again {
		return
	}
	BypassCache() // a cached result would not repeat the notice
	message = "dst: " + strings.ReplaceAll(text.Printable(message), "\n", "\n    ")
	if OutputShown() || rerun.AddNotice(noticeFile, message) != nil {
		fmt.Println(message)
	}
}

// OutputShown reports whether the standard output is the best way to the user. With -json it is
// not: the tools that read it hide the output of passing tests too.
func OutputShown() bool { return noticeFile == "" || Flag("v") == "true" }
