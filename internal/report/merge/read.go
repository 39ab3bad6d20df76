package merge

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
)

// entryStart begins each entry that dst writes, and occurs nowhere inside one. In a log, other text may
// precede it, and after a kill so may the beginning of another entry.
const entryStart = `{"version":`

// A source is the writer of an entry.
type source struct {
	pkg, test string
	shard     uint64
}

// A reader reads one file of results, or a log that has some.
type reader struct {
	*Results
	*File
	current map[source]*attempt
	killed  map[source]report.Remark // by package and shard, unless that has run again
	detail  limit.Size               // see [limit.ResultsDetail]
	object  []byte                   // see addToHunt

	// These fields are about the latest entry. See addRoutine.
	last *attempt
	head []byte // what precedes its content
}

func (all *Results) readFile(path string, decode func(io.Reader) io.Reader) error {
	f, err := limit.Results.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // it is only read
	r := &reader{Results: all, File: &File{Path: path}, current: map[source]*attempt{}, killed: map[source]report.Remark{}}
	all.Files = append(all.Files, r.File)
	lines := bufio.NewScanner(decode(limit.Results.Reader(f)))
	lines.Buffer(make([]byte, 64<<10), int(limit.ResultsLine))
	lines.Split(scanLine)
	for number := uint64(1); lines.Scan(); number++ {
		if err := r.addLine(lines.Bytes(), number); err != nil {
			return fmt.Errorf("%s:%d: %w", path, number, err)
		}
		if r.isTooLarge() {
			return fmt.Errorf("%s: the text apart from passing seeds is %w", path, limit.ResultsDetail.Exceeded())
		}
	}
	if err := lines.Err(); errors.Is(err, bufio.ErrTooLong) {
		return fmt.Errorf("%s: a line is %w", path, limit.ResultsLine.Exceeded())
	} else if err != nil {
		return fmt.Errorf("cannot read %s: %w", path, err)
	}
	r.conclude()
	return nil
}

// huntStart matches the start of the output of dst hunt -json, also with sorted keys.
var huntStart = regexp.MustCompile(`^\{\s*("version":\s*\d+,\s*)?"(status|flaky|clockSensitive)":`)

// addToHunt collects the lines of each JSON object that starts at the margin, since it may be a hunt.
func (r *reader) addToHunt(line []byte) {
	if bytes.HasPrefix(line, []byte("{")) {
		r.endHunt()
	} else if r.object == nil {
		return
	}
	r.object = append(r.object, line...)
	isWhole := len(r.object) == len(line) && bytes.HasSuffix(line, []byte("}"))
	if isWhole || bytes.HasPrefix(line, []byte("}")) {
		r.endHunt()
	}
}

func (r *reader) endHunt() {
	if huntStart.Match(r.object) {
		r.Hunts = append(r.Hunts, r.object)
	}
	r.object = nil
}

// isTooLarge reports whether the file needs more memory than any real one.
func (r *reader) isTooLarge() bool {
	const rangeSize = 64 // seeds take memory only if they are not consecutive
	size := r.detail
	if r.last != nil {
		size += limit.Size(rangeSize * len(r.last.done))
	}
	return size > limit.ResultsDetail
}

// scanLine is like [bufio.ScanLines], but a bare CR ends a line too.
func scanLine(data []byte, atEOF bool) (advance int, line []byte, err error) {
	const near = 4 << 10 // bytes to search at once, since the next LF may be far away
	for from := 0; from < len(data); from += near {
		part, _, hasLF := bytes.Cut(data[from:min(from+near, len(data))], []byte("\n"))
		if i := bytes.IndexByte(part, '\r'); i >= 0 && from+i+1 < len(data) && data[from+i+1] != '\n' {
			return from + i + 1, data[:from+i], nil
		}
		if hasLF {
			break
		}
	}
	return bufio.ScanLines(data, atEOF)
}

// conclude adds the remarks about the file.
func (r *reader) conclude() {
	const listed = 5
	r.endHunt()
	if len(r.Damaged) > 0 {
		message := fmt.Sprintf("%s: left out the truncated or damaged line %s", r.Path, report.ListSeeds(r.Damaged, listed))
		r.remarks.Notices = append(r.remarks.Notices, report.Remark{Message: message})
	}
	for from, a := range r.current {
		if a.started && a.summary == nil {
			r.Running = append(r.Running, from.pkg+" "+from.test)
		}
	}
	slices.Sort(r.Running)
	byText := func(a, b report.Remark) int { return cmp.Compare(a.String(), b.String()) }
	r.remarks.Incomplete = append(r.remarks.Incomplete, slices.SortedFunc(maps.Values(r.killed), byText)...)
}

func (r *reader) addLine(line []byte, number uint64) error {
	if number == 1 { // it has the byte order mark
		var err error
		if line, err = text.Decode(line); err != nil {
			return err
		}
	}
	if r.addRoutine(line) {
		return nil
	}
	const shortest = 32 // bytes that a line counts as, so that endless empty ones are soon refused
	size := limit.Size(max(len(line), shortest))
	r.detail += size
	r.addToHunt(line)
	line = bytes.TrimSpace(line)
	var e report.Entry
	start := bytes.Index(line, []byte(entryStart))
	if bytes.Count(line, []byte(entryStart)) > 1 { // LastIndex is far slower
		start = bytes.LastIndex(line, []byte(entryStart))
	}
	mayBeEntry := start >= 0 || bytes.HasPrefix(line, []byte("{")) // another tool may have formatted it
	if !mayBeEntry || huntStart.Match(line) {
		return nil
	}
	err := json.Unmarshal(line[max(start, 0):], &e)
	truncated := err != nil && start >= 0
	malformed := err == nil && e.Package != "" && !isWellFormed(&e)
	switch {
	case truncated || malformed:
		r.Damaged = append(r.Damaged, number)
		return nil
	case err != nil || e.Package == "" || e.Version == 0: // other JSON in a log
		return nil
	}
	if err := e.CheckVersion(); err != nil {
		return err
	}
	if e.Started != nil || e.Ended != nil && len(e.Ended.Failures) == 0 { // it takes no memory
		r.detail -= size
	}
	r.Entries++
	r.add(&e)
	return nil
}

// isWellFormed reports whether an entry has what its readers rely on.
func isWellFormed(e *report.Entry) bool {
	const mostShards = 1 << 20
	if p := e.Plan; p != nil {
		reversed := func(s dialect.Span) bool { return s.Lo > s.Hi }
		return e.Shard <= p.Shards && p.Shards <= mostShards && !slices.ContainsFunc(slices.Concat(p.Seeds, p.All), reversed)
	}
	if e.Sweep != nil {
		return !slices.Contains(e.Sweep.Notices, nil)
	}
	return e.Report == nil || len(e.Report.Failures) > 0
}

// addRoutine adds the start or the end of a seed, if the line continues the latest attempt and has nothing
// new but the verdict. Nearly all lines do, and decoding them would take most of the time.
func (r *reader) addRoutine(line []byte) bool {
	start := bytes.Index(line, r.head)
	if r.last == nil || start < 0 {
		return false
	}
	rest := line[start+len(r.head):]
	if !bytes.HasSuffix(rest, []byte("}")) || bytes.Contains(rest, []byte(entryStart)) {
		return false
	}
	if bytes.HasPrefix(rest, []byte(`"started":`)) {
		r.last.started = true
		return true
	}
	rest, ended := bytes.CutPrefix(rest, []byte(`"ended":{"seed":`))
	digits, rest, _ := bytes.Cut(rest, []byte(`,"verdict":"`))
	if !ended || !bytes.HasSuffix(rest, []byte("}}")) {
		return false
	}
	seed, err := strconv.ParseUint(string(digits), 10, 64)
	verdict, _, _ := bytes.Cut(rest, []byte(`"`))
	switch {
	case err != nil:
		return false
	case report.Verdict(verdict) == report.Passed:
		r.last.end(seed, report.Passed)
	case r.last.hasSamplesOf(seed):
		r.last.end(seed, report.Verdict(verdict))
	default:
		return false
	}
	return true
}

// add adds an entry to the attempt that has written it.
func (r *reader) add(e *report.Entry) {
	if e.Package == report.AllPackages {
		r.addCommand(e)
		return
	}
	if e.Outside != nil {
		r.addOutside(e)
		return
	}
	if e.Exited {
		for from, a := range r.current {
			sameShard := from.shard == e.Shard || e.Shard == 0 // the last sweep may be undivided
			a.exited = a.exited || from.pkg == e.Package && sameShard
		}
		if e.Sweep == nil {
			return
		}
	}
	from := source{e.Package, e.Test, e.Shard}
	a := r.current[from]
	endedWithoutPlan := a != nil && a.isFormer && a.summary != nil
	if a == nil || e.Plan != nil || endedWithoutPlan {
		a = r.begin(e, r.Path)
		r.current[from] = a
		delete(r.killed, source{pkg: e.Package, shard: e.Shard})
		delete(r.killed, source{pkg: e.Package})
	}
	if a != r.last {
		head, _ := json.Marshal(report.Entry{Version: e.Version, Package: e.Package, Test: e.Test, Shard: e.Shard}) // plain data
		r.head = append(bytes.TrimSuffix(head, []byte("}")), ',')
		r.last = a
	}
	if x := e.Sample; x != nil {
		c := &x.Symptom
		r.share(&c.Function, &c.Place.File, &c.Subject, &c.Text, &c.Wording, &x.Error, &x.After, &x.Kinds, &x.Profile)
	}
	if e.Points != nil {
		r.Points = append(r.Points, *e)
	}
	a.add(e)
}

// share replaces some texts by earlier copies.
func (all *Results) share(texts ...*string) {
	for _, s := range texts {
		if old, ok := all.texts[*s]; ok {
			*s = old
		} else {
			all.texts[*s] = *s
		}
	}
}

// addCommand adds an entry of dst test itself.
func (r *reader) addCommand(e *report.Entry) {
	if e.Outside != nil && e.Outside.Killed {
		message := fmt.Sprintf("%s: %s; remove the file, and run it again", r.Path, e.Outside.Message)
		r.remarks.Incomplete = appendNew(r.remarks.Incomplete, report.Remark{Message: message})
		return
	}
	r.exited[e.Test] = r.exited[e.Test] || e.Exited
	from := source{e.Package, e.Test, e.Shard}
	if e.Outside != nil {
		r.failedCommands[from] = true
	} else {
		delete(r.failedCommands, from)
	}
}

func (r *reader) addOutside(e *report.Entry) {
	remark := report.Remark{TestID: report.TestID{Package: e.Package, Test: e.Test}, Message: e.Outside.Message}
	if e.Outside.Killed {
		remark.Message = fmt.Sprintf("%s: %s; run that shard again", r.Path, remark.Message)
		var commands []string
		for from, a := range r.current {
			if from.pkg == e.Package && from.shard == e.Shard && a.PackageCommand != "" {
				commands = append(commands, a.commandFor(a.PackageCommand, a.shard))
			}
		}
		slices.Sort(commands)
		remark.Commands = commands[:min(len(commands), 1)]
		r.killed[source{pkg: e.Package, shard: e.Shard}] = remark
		return
	}
	r.remarks.Errors = appendNew(r.remarks.Errors, remark)
}

// appendNew adds a remark to a list, unless another shard has had it.
func appendNew(list []report.Remark, r report.Remark) []report.Remark {
	if slices.ContainsFunc(list, func(old report.Remark) bool { return old.String() == r.String() }) {
		return list
	}
	return append(list, r)
}
