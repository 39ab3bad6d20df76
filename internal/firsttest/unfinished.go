package firsttest

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/rerun"
)

// wantsMore reports whether a program that does not serve might do so with more around it. Any other
// has done its work, or is no service.
func (o *observation) wantsMore() bool {
	return o.exit != nil && o.exit.Fate != event.Exited || len(o.dials)+len(o.lookups)+len(o.plan.Servers) > 0
}

// Unfinished returns nil if the test is complete. Otherwise the error says what init has seen, and
// what is left to do.
func (t *Test) Unfinished() error {
	if len(t.checks) > 0 && len(missingServers(t.seen.plan)) == 0 {
		return nil
	}
	return errors.New(t.problem() + "The test is unfinished. Complete it, or run dst init again, which replaces it until you edit it.\n" + t.advice())
}

// headline says in one line why the test is not complete.
func (t *Test) headline() string {
	o, name := t.seen, t.target.ImportPath
	switch {
	case len(missingServers(t.seen.plan)) > 0:
		return name + " needs a server that is not installed"
	case o.exit != nil:
		return fmt.Sprintf("%s did not stay up: after %s it %s", name, text.Span(o.exit.At-o.Boot), text.OneLine(o.exit.Text))
	case o.failure != "":
		return fmt.Sprintf("the simulation of %s failed: %s", name, o.failure)
	}
	return name + " stayed up, but served no TCP or UDP port"
}

// problem returns the headline, and all that the service did.
func (t *Test) problem() string {
	var b table
	b.WriteString(t.headline() + "\n" + t.Summary())
	if len(missingServers(t.seen.plan)) == 0 { // otherwise it is about the stand-in
		b.add("output", abridge(t.seen.output, 8)...)
	}
	b.add("simulator", abridge(t.seen.notes, 3)...)
	return b.String()
}

// advice says what to try.
func (t *Test) advice() string {
	if missing := missingServers(t.seen.plan); len(missing) > 0 {
		return strings.Join(missing, ".\n") + ".\nSee docs/databases.md."
	}
	var b strings.Builder
	o := t.seen
	b.WriteString("The program starts in /, with an empty environment and none of your files.\n")
	b.WriteString("Pass arguments after --, variables with -env KEY=VALUE, and files with -copy FILE:PATH")
	if len(o.missing) > 0 {
		b.WriteString(",\nfor example -copy " + text.OneLine(rerun.Word("FILE:"+last(o.missing, 1)[0])))
	}
	if len(o.dials)+len(o.lookups) > 0 {
		b.WriteString(".\nIf it cannot start without another service, declare that with w.Host: see docs/programs.md")
	}
	var started, absent []customary.Server
	for _, d := range o.plan.Servers {
		started = appendNew(started, d.Kind)
	}
	for _, server := range customary.Servers {
		dialed := slices.ContainsFunc(o.dials, func(d Dial) bool { return d.Port == server.Port() })
		if !slices.Contains(started, server) && (dialed || slices.Contains(t.survey.drivers, server)) {
			absent = append(absent, server)
		}
	}
	for _, server := range started {
		fmt.Fprintf(&b, ".\nThe test starts %s with %s; for its options, see %s", server.Title(), packageOf(server), pagesFor(server))
	}
	for _, server := range absent {
		fmt.Fprintf(&b, ".\nIf it needs %s, pass that server's address with a host name, or start it with %s: see %s", server.Title(), packageOf(server), pagesFor(server))
	}
	return b.String() + "."
}

func pagesFor(server customary.Server) string {
	if server == customary.MySQL {
		return "docs/databases.md and docs/mysql.md"
	}
	return "docs/databases.md"
}

// An unfinished test has a checksum, by which init knows that it holds none of the user's work.
const noChecksum = "(checksum 00000000)"

var checksum = regexp.MustCompile(`(?m)^(// .*)\(checksum [0-9a-f]{8}\)\.$`)

// unfinishedComment returns the comment at the top of the test, or "".
func (t *Test) unfinishedComment() string {
	if t.Unfinished() == nil {
		return ""
	}
	lines := []string{"TODO: complete this test. dst init replaces it until it is edited " + noChecksum + ".", "What it saw: " + t.headline()}
	if len(missingServers(t.seen.plan)) == 0 {
		for _, line := range last(t.seen.output, 3) {
			lines = append(lines, "\t"+quote(text.Shorten(line, 200)))
		}
	}
	if len(t.seen.plan.Servers)+len(t.survey.drivers) > 0 {
		lines = append(lines, "For simpostgres, simmysql and simredis, see docs/databases.md in dst's source.")
	}
	lines[1] = strings.Trim(quote(text.Shorten(lines[1], 300)), `"`)
	return "// " + strings.Join(lines, "\n// ") + "\n\n"
}

// seal returns source with the right checksum, if it has one.
func seal(source []byte) []byte {
	at := checksum.FindSubmatchIndex(source)
	if at == nil {
		return source
	}
	before, after := source[:at[3]], source[at[3]+len(noChecksum):]
	sum := sha256.Sum256(slices.Concat(before, after))
	return fmt.Appendf(nil, "%s(checksum %x)%s", before, sum[:4], after)
}

// Replaceable reports whether the test's file is an unfinished test that nobody has edited.
func (t *Test) Replaceable() bool {
	source, _ := os.ReadFile(t.File()) // without a file there is no checksum
	return checksum.Match(source) && bytes.Equal(seal(source), source)
}
