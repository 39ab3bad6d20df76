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
	"github.com/dstkit/dst/internal/service/discover"
)

// isService reports whether the program serves, or might do so with more around it or with a valid
// request. Any other has done its work, or is no service.
func (t *Test) isService() bool {
	o := t.seen
	hasFailed := o.Exit != nil && o.Exit.Fate != event.Exited
	return len(t.checks) > 0 || hasFailed || t.needsOthers() || t.endsAtRequests()
}

// needsOthers reports whether the program has turned to another host.
func (t *Test) needsOthers() bool {
	return len(t.seen.Dials)+len(t.seen.Lookups)+len(t.seen.Plan.Servers) > 0
}

// endsAtRequests reports whether the program stays up only as long as it gets no request.
func (t *Test) endsAtRequests() bool {
	return len(t.checks) == 0 && t.seen.Exit == nil && t.seen.Fatal != nil
}

// failedRun returns the run whose output best shows why the test is unfinished.
func (t *Test) failedRun() *discover.Observation {
	if t.endsAtRequests() {
		return t.seen.Fatal
	}
	return t.seen
}

// Unfinished returns nil if the test is complete. Otherwise the error says what init has seen, and
// what is left to do.
func (t *Test) Unfinished() error {
	if len(t.checks) > 0 && len(t.seen.MissingServers()) == 0 && !t.lacksPeers() {
		return nil
	}
	return errors.New(t.problem() + "The test is unfinished. Complete it, or run dst init again, which replaces it until you edit it.\n" + t.advice())
}

// headline says in one line why the test is not complete.
func (t *Test) headline() string {
	o, name := t.seen, t.target.ImportPath
	switch {
	case len(t.seen.MissingServers()) > 0:
		return name + " needs a server that is not installed"
	case t.lacksPeers() && t.isCluster():
		return name + " has peers, but init found no HTTP request that fails on one copy and works in a cluster"
	case t.lacksPeers():
		return name + " responds with an error, and dials its own port on other hosts"
	case o.Exit != nil:
		return fmt.Sprintf("%s did not stay up: after %s it %s", name, text.Span(o.Exit.At-o.Boot), text.OneLine(o.Exit.Text))
	case o.Failure != "":
		return fmt.Sprintf("the simulation of %s failed: %s", name, o.Failure)
	case t.endsAtRequests():
		return name + " ends at each request that init sends, which is probably a bug"
	case len(o.Ports) > 0:
		return name + " listens, but no request reached it; if it has stopped reading after an error or two idle minutes, that may be a bug"
	}
	return name + " stayed up, but served no TCP or UDP port"
}

// problem returns the headline, and all that the service did.
func (t *Test) problem() string {
	var b table
	b.WriteString(t.headline() + "\n" + t.Summary())
	if len(t.seen.MissingServers()) == 0 { // otherwise it is about the stand-in
		b.add("output", abridge(slices.DeleteFunc(slices.Clone(t.failedRun().Output), func(line string) bool { return line == "" }), 5)...)
	}
	b.add("simulator", abridge(t.seen.Notes, 1)...)
	return b.String()
}

// advice says what to try. It follows from the run: a program links many drivers that it never uses.
func (t *Test) advice() string {
	if missing := t.seen.MissingServers(); len(missing) > 0 {
		return strings.Join(missing, ".\n") + ".\nSee docs/databases.md."
	}
	if t.lacksPeers() {
		return clusterAdvice
	}
	if t.endsAtRequests() {
		return "Fix that, or send a valid request in the test: see docs/writing-tests.md in dst's source."
	}
	var b strings.Builder
	o := t.seen
	b.WriteString("The program starts in /, without the variables of your shell")
	if len(o.Dials) > 0 {
		b.WriteString(".\nIt dials " + text.OneLine(o.Dials[len(o.Dials)-1].String()) + ", where nothing listens")
	}
	if len(o.Dials)+len(o.Lookups) > 0 {
		b.WriteString(".\nIf it cannot start without another service, declare that with w.Host: see docs/programs.md")
	}
	if mayHavePeers(o) {
		b.WriteString(".\nIf it cannot start without copies of itself, see docs/clusters.md")
	}
	var started []customary.Server
	for _, d := range o.Plan.Servers {
		if !slices.Contains(started, d.Kind) {
			started = append(started, d.Kind)
			fmt.Fprintf(&b, ".\nThe test starts %s with %s; for its options, see docs/databases.md", d.Kind.Title(), packageOf(d.Kind))
		}
	}
	for _, server := range customary.Servers {
		dialed := slices.ContainsFunc(o.Dials, func(d discover.Dial) bool { return d.Network == "tcp" && d.Port == server.Port() })
		if !slices.Contains(started, server) && dialed {
			fmt.Fprintf(&b, ".\nIf it needs %s, pass that server's address with a host name, or start it with %s: see docs/databases.md", server.Title(), packageOf(server))
		}
	}
	what, command := t.nextCommand()
	return b.String() + ".\n" + what + ":\n\t" + command
}

// mayHavePeers reports whether a program has dialed several hosts on one port, other than websites.
func mayHavePeers(o *discover.Observation) bool {
	for _, d := range o.Dials {
		isTwin := func(e discover.Dial) bool { return e.Network == d.Network && e.Port == d.Port && e.Host != d.Host }
		isWebsite := d.Port == 80 || d.Port == 443
		if d.Network != "unix" && !isWebsite && slices.ContainsFunc(o.Dials, isTwin) {
			return true
		}
	}
	return false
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
	if len(t.seen.MissingServers()) == 0 {
		for _, line := range t.failedRun().LastOutput(3) {
			lines = append(lines, "\t"+quote(text.Shorten(line, 200)))
		}
	}
	if len(t.seen.Plan.Servers) > 0 {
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
