//go:build dstsim

package docker

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// An entry is a line of output.
type entry struct {
	at   time.Time
	fd   int
	text []byte
}

// record adds a line to a container's log. That is kept apart from the log of the run, so that a
// rerun shows only the test's own output.
func (e *engine) record(c *container, fd int, text []byte) {
	for line := range bytes.Lines(text) {
		c.log = append(c.log, entry{e.now(), fd, slices.Clone(line)})
	}
	e.changed()
}

// showFailure copies the last lines of a container that has failed to the log of the run.
func (e *engine) showFailure(c *container) {
	const most = 8
	var text []byte
	for _, l := range c.log[max(0, len(c.log)-most):] {
		text = append(text, l.text...)
	}
	e.stage.World.Logf("the container exited with status %d:\n%s", c.exitCode, text)
}

// A stream selects and encodes the entries of a response.
type stream struct {
	tty, stdout, stderr, timestamps bool
	since, until                    time.Time // or zero
}

func (s stream) shows(l entry) bool {
	return (s.stdout && (l.fd == 1 || s.tty) || s.stderr && l.fd == 2 && !s.tty) && !l.at.Before(s.since) && (s.until.IsZero() || l.at.Before(s.until))
}

// encode returns what a terminal would show, or else frames with the stream's number and a length.
func (s stream) encode(entries []entry) (out []byte) {
	for _, l := range entries {
		if !s.shows(l) {
			continue
		}
		text := l.text
		if s.timestamps {
			text = append([]byte(l.at.Format("2006-01-02T15:04:05.000000000Z07:00 ")), text...)
		}
		if s.tty {
			out = append(out, bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))...)
		} else {
			out = append(binary.BigEndian.AppendUint32(append(out, byte(l.fd), 0, 0, 0), uint32(len(text))), text...)
		}
	}
	return out
}

func (s stream) contentType() string {
	if s.tty {
		return "application/vnd.docker.raw-stream"
	}
	return "application/vnd.docker.multiplexed-stream"
}

// begin starts a response that lasts as long as the output. A client may ask for the bare connection.
func (s stream) begin(r *call) error {
	if r.upgrade {
		return r.begin(http.StatusSwitchingProtocols, s.contentType(), nil)
	}
	return r.begin(http.StatusOK, s.contentType(), nil)
}

// follow sends the entries of a log from an index on, until it is over.
func (e *engine) follow(r *call, s stream, log *[]entry, next int, over func() bool) error {
	for {
		e.await(forever, func() bool { return next < len(*log) || over() })
		if next == len(*log) {
			return nil
		}
		data := s.encode((*log)[next:])
		next = len(*log)
		if _, err := r.Write(data); err != nil {
			return err
		}
	}
}

// parseTime reads seconds since 1970, with an optional fraction. It returns the zero time for 0.
func parseTime(text string) (time.Time, error) {
	if text == "" || text == "0" {
		return time.Time{}, nil
	}
	whole, fraction, _ := strings.Cut(text, ".")
	seconds, err1 := strconv.ParseInt(whole, 10, 64)
	nanos, err2 := strconv.ParseUint((fraction + "000000000")[:9], 10, 32)
	if err1 != nil || err2 != nil {
		return time.Time{}, fmt.Errorf("expected a UNIX timestamp, found %q", text)
	}
	return time.Unix(seconds, int64(nanos)), nil
}

func (e *engine) logs(r *call, c *container) (err error) {
	s := stream{tty: c.config.Tty, stdout: r.flag("stdout"), stderr: r.flag("stderr"), timestamps: r.flag("timestamps")}
	if !s.stdout && !s.stderr {
		return fail(http.StatusBadRequest, "Bad parameters: you must choose at least one stream")
	} else if s.since, err = parseTime(r.query.Get("since")); err != nil {
		return err
	} else if s.until, err = parseTime(r.query.Get("until")); err != nil {
		return err
	}
	first := 0
	if tail, err := strconv.Atoi(r.query.Get("tail")); err == nil && tail >= 0 {
		first = max(0, len(c.log)-tail)
	}
	if !r.flag("follow") || !c.alive() {
		return r.send(http.StatusOK, s.contentType(), s.encode(c.log[first:]))
	}
	w := c.workload
	if err := s.begin(r); err != nil {
		return err
	}
	return e.follow(r, s, &c.log, first, func() bool { return !c.runs(w) })
}

// attach sends output up to the container's next exit.
func (e *engine) attach(r *call, c *container) error {
	if r.flag("stdin") && c.config.OpenStdin {
		return e.lacks("the standard input of a container")
	}
	s := stream{tty: c.config.Tty, stdout: r.flag("stdout"), stderr: r.flag("stderr")}
	first, exits, over := len(c.log), c.exits, !r.flag("stream") || c.status == exited
	if r.flag("logs") {
		first = 0
	}
	if err := s.begin(r); err != nil {
		return err
	}
	return e.follow(r, s, &c.log, first, func() bool { return over || c.exits > exits || c.removed })
}
