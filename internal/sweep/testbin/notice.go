package testbin

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"syscall"

	"github.com/dstkit/dst/internal/base/secret"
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

// Relay returns the pipe of [rerun.OutputSuffix], or nil. It stays open until the process exits.
var Relay = sync.OnceValue(func() *os.File { return openPipe(rerun.OutputSuffix, os.O_WRONLY) })

// ReceiveSignal waits for a signal from the dst command, if there is one, and sends it to c. A command that
// is killed can send none, but its pipe ends.
func ReceiveSignal(c chan<- os.Signal) {
	number := make([]byte, 1)
	_, err := openPipe(rerun.SignalSuffix, os.O_RDONLY).Read(number)
	switch {
	case err == nil:
		_, _ = openPipe(rerun.SignalSuffix, os.O_RDWR).Write(number) // for the next test binary
		c <- syscall.Signal(number[0])
	case errors.Is(err, io.EOF):
		c <- os.Kill
	}
}

// openPipe opens a pipe of the dst command, or returns nil.
func openPipe(suffix string, mode int) *os.File {
	if noticeFile == "" {
		return nil
	}
	pipe, _ := os.OpenFile(noticeFile+suffix, mode|syscall.O_NONBLOCK, 0) // the command may have ended
	return pipe
}

// noticed holds the notices that this process has given.
var noticed sync.Map

// Notice shows a message once, where the user sees it even if all tests pass.
func Notice(message string) {
	if _, again := noticed.LoadOrStore(message, true); again {
		return
	}
	BypassCache() // a cached result would not repeat the notice
	Remark(message)
}

// Remark is like [Notice], for a message that a cached result may lack.
func Remark(message string) {
	message = "dst: " + strings.ReplaceAll(text.Printable(secret.Known().Text(message)), "\n", "\n    ")
	if OutputShown() || rerun.AddNotice(noticeFile, message) != nil {
		fmt.Println(message)
	}
}

// OutputShown reports whether the standard output is the best way to the user. With -json it is
// not: the tools that read it hide the output of passing tests too.
func OutputShown() bool { return noticeFile == "" || Flag("v") == "true" }
