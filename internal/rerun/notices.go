package rerun

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// Notices is the environment variable that names the file of notices: messages that the user has
// to see even if the tests pass, in which case go test hides their output. Test binaries append
// to the file, and the dst command prints it when go test has ended. Each run has a new file.
const Notices = "DST_NOTICE_FILE"

// HandoverSuffix follows the name of that file in the name of another, which exists if dst test
// completes the results of -dst.json. Test binaries append a report.Handover to it.
const HandoverSuffix = ".results"

// These suffixes name two named pipes in the same way. They bypass go test, which buffers a package's
// output, discards it on an interrupt, and passes no signal on.
const (
	OutputSuffix = ".output" // progress and summaries, which the command prints at once
	SignalSuffix = ".signal" // a byte with the number of a signal, which each reader writes back
)

const noticeEnd = "\x00"

// AddNotice appends a printable message to the file of notices.
func AddNotice(path, message string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(message + noticeEnd)
	return errors.Join(err, f.Close())
}

// PrintNotices prints each distinct message in a file of notices.
func PrintNotices(w io.Writer, file io.Reader) error {
	data, err := io.ReadAll(file)
	seen := map[string]bool{"": true}
	for message := range strings.SplitSeq(string(data), noticeEnd) {
		if err == nil && !seen[message] {
			seen[message] = true
			_, err = fmt.Fprintln(w, message)
		}
	}
	return err
}
