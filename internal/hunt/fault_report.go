package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/hunt/onefault"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	html "github.com/dstkit/dst/internal/report/page"
)

// faultFindings returns a finding for each cause, with the first sighting in each test.
func faultFindings(ctx context.Context, all []sighting) (findings []*ci.Finding) {
	var leading []func()
	for _, x := range all {
		i := slices.IndexFunc(findings, func(f *ci.Finding) bool { return f.Site == x.Site() })
		o := x.occurrence()
		if i < 0 {
			i, findings = len(findings), append(findings, x.finding())
			leading = append(leading, func() { x.writePage(ctx, &o.Report) })
		}
		f := findings[i]
		if !slices.ContainsFunc(f.Tests, func(other *ci.Occurrence) bool { return other.Package == o.Package && other.Test == o.Test }) {
			f.Tests = append(f.Tests, o)
		}
	}
	each(leading, func(write func()) { write() })
	return findings
}

func (x sighting) finding() *ci.Finding {
	p := x.subject.pkg
	f := &ci.Finding{Cause: x.failure().Message, ID: x.Site(), Site: x.Site()}
	if f.File, f.Line = p.relative(x.Line.File), x.Line.Line; f.File == "" {
		f.File, f.Line = p.find(x.subject.name)
	}
	f.Artifact = p.root.Artifact(filepath.Join(p.Module.Dir, f.File))
	return f
}

func (x sighting) failure() event.Failure {
	f := event.Failure{Kind: event.FailedCheck, Name: string(x.Consequence), Place: x.Place}
	if a := x.run.Aftermath; a != nil {
		f.At = a.At
	}
	switch x.Consequence {
	case onefault.Twice: // the place is only where the request is written
		f.Place = x.Line
	case onefault.Hang:
		f.Kind, f.Stack = event.Hang, x.Exhibits[0].Stack
	case onefault.Panic:
		f.Kind, f.Stack = event.Panic, x.Exhibits[0].Stack
	}
	f.Message = printable(f.Place.String() + ": " + x.Clause)
	return f
}

// describeFault returns a clause such as "the response to COMMIT from postgres is lost".
func (s *subject) describeFault(p wire.Point, kind wire.FaultKind) string {
	name, peer := p.Name, p.Name.Peer
	if name.Op == point.Connect {
		peer = name.Subject
	}
	if peer == name.Host {
		peer = "the test's own server"
	}
	if name.Op != point.Send {
		name.Subject = path.Base(name.Subject)
	}
	switch {
	case kind == wire.Drop:
		return s.describeDatagram(p) + " is lost"
	case kind == wire.Partition:
		return s.describeDatagram(p) + " is lost, like all later ones between its two sockets"
	case kind == wire.Replay:
		return s.describeDatagram(p) + " arrives again later"
	case kind == wire.Refused && p.Nth > 1:
		return fmt.Sprintf("dial %d of %s is refused", p.Nth, peer)
	case kind == wire.Refused:
		return "a dial of " + peer + " is refused"
	case kind == wire.Reset:
		return fmt.Sprintf("the connection to %s is reset before %s", peer, name.Subject)
	case kind == wire.Lost:
		return fmt.Sprintf("the connection to %s is reset after %s, and before the response", peer, name.Subject)
	case kind == wire.SQLError:
		return fmt.Sprintf("%s fails with a timeout on %s", name.Subject, peer)
	}
	return fmt.Sprintf("the call that %s fails with %s", name.Predicate(), strings.ToUpper(string(kind)))
}

// describeDatagram returns a text such as "datagram 2 (up to 32 bytes) from m.(*Client).send".
func (s *subject) describeDatagram(p wire.Point) string {
	datagram := fmt.Sprintf("datagram %d (%s)", p.Nth, p.Name.Subject)
	if len(p.Stack) == 0 {
		return datagram
	}
	return datagram + " from " + cmp.Or(s.rules.Code.Line(p.Stack), p.Stack[0]).Func()
}

// occurrence describes the sighting, with the fault as its first evidence.
func (x sighting) occurrence() *ci.Occurrence {
	s, failure := x.subject, x.failure()
	fault := printable(s.describeFault(x.point, x.fault.Kind))
	d := &report.Diagnosis{Headline: printable(fmt.Sprintf("%s when %s.", x.Clause, fault)), Complete: true, Failure: failure}
	add := func(topic report.Topic, proof report.Proof, clause string, stack []event.Frame) {
		e := report.Evidence{Topic: topic, Proof: proof, Clause: printable(clause)}
		for _, f := range stack {
			e.Details = append(e.Details, printable(f.Func()+"  "+f.String()))
		}
		d.Evidence = append(d.Evidence, e)
	}
	caller := x.point.Stack
	if x.run.Aftermath != nil {
		caller = s.rules.Caller(runOf(x.run))
	}
	add(report.Fault, report.Required, fault, caller)
	for _, e := range x.Exhibits {
		add(report.Blocked, report.Observed, e.Clause, e.Stack)
	}
	if f := x.run.failure; f != nil && (x.Consequence != onefault.Hang && x.Consequence != onefault.Leak) {
		add(report.Exit, report.Observed, "the test fails: "+f.Message, nil)
	}
	o := &ci.Occurrence{Failed: 1, Fault: x.fault.String(), Report: report.Report{
		Package: s.pkg.ImportPath, Test: s.name, Seed: wire.FaultSeed, Ran: 1, Failures: []event.Failure{failure}, Diagnosis: d,
		Rerun: s.pkg.rerunFault(s.request(), x.fault),
	}}
	// Which tests show a cause depends on the time that the hunt had.
	o.Entry = canonical(strings.Join([]string{faultRule, "*", "*", x.Site()}, " "))
	return o
}

// writePage runs the sighting again to record its events. A report without a page says why.
func (x sighting) writePage(ctx context.Context, rep *report.Report) {
	run, dir, err := x.events(ctx)
	if err == nil {
		d := rep.Diagnosis
		d.Run, d.Timeline = run, slices.DeleteFunc(slices.Clone(run.Events), func(e *event.Event) bool { return e.Kind != event.Script })
		d.Evidence[0].Events = d.Timeline
		path := filepath.Join(dir, fmt.Sprintf("%s_fault=%d-%s_%s.html", x.subject.name, x.fault.Call, x.fault.Kind, x.Consequence))
		err = x.subject.pkg.settings.writePage(path, func(w io.Writer) error { return html.Write(w, rep) })
		if err == nil {
			rep.Page = path
		}
	}
	if err != nil && ctx.Err() == nil {
		rep.Notes = append(rep.Notes, "There is no page: "+err.Error())
	}
}

// events returns the events of the sighting's run, and the directory for its page.
func (x sighting) events(ctx context.Context) (run *event.Run, reports string, err error) {
	if x.run.Aftermath == nil {
		return nil, "", errors.New("a run that crashes records no events")
	}
	dir, err := os.MkdirTemp(x.subject.pkg.temp, "events-") // the builder removes it
	if err != nil {
		return nil, "", err
	}
	file := filepath.Join(dir, "events.jsonl")
	again := x.subject.run(ctx, x.run.faults, "DST_EVENTS="+file, "TMPDIR="+os.TempDir())
	switch {
	case again.Aftermath == nil:
		return nil, "", errors.New("the rerun did not end")
	case again.fingerprint != x.run.fingerprint:
		return nil, "", errors.New("two runs with this fault differ; look for state that outlives a run (dstvet -sim)")
	case again.Aftermath.Reports == "":
		return nil, "", errors.New("the directory for reports cannot be created")
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, "", err
	}
	runs, err := event.ParseRuns(data)
	if err != nil || len(runs) == 0 {
		return nil, "", cmp.Or(err, errors.New("the rerun recorded no events"))
	}
	return runs[0], again.Aftermath.Reports, nil
}

// showFault replays a test with one fault, and prints its output and its findings.
func (t *Test) showFault(ctx context.Context, fault wire.Fault, w io.Writer) (Status, error) {
	b := t.pkg.runBatch(ctx, t.request(), wire.FaultSeed, wire.FaultSeed, nil)
	if b.err != nil {
		return Incomplete, b.err
	}
	t.add(b.seeds[0])
	t.perSeed = b.cpu
	all, err := subjects([]*Test{t})
	if err != nil {
		return Incomplete, err
	}
	if t.callsC {
		return Incomplete, fmt.Errorf("expected a test that can get faults, but %s calls C", t.name)
	} else if len(all) == 0 {
		return Incomplete, fmt.Errorf("expected %s to pass without a fault, but it does not; dst hunt -seed=%d shows its output", t.name, wire.FaultSeed)
	}
	s := all[0]
	i := slices.IndexFunc(t.clean.Points, func(p wire.Point) bool { return slices.Contains(s.rules.Code.Faults(p), fault) })
	if i < 0 {
		return Incomplete, fmt.Errorf("expected a fault that %s can have, found %v; the numbers change with the code, so run dst hunt -faults again", t.name, fault)
	}
	p := t.clean.Points[i]
	fmt.Fprintf(w, "%s (%s): %s\n", t.name, t.pkg.ImportPath, printable(s.describeFault(p, fault.Kind)))
	runs, out := map[wire.FaultKind]*seed{}, &lineWriter{w: w}
	if fault.Kind == wire.Lost {
		runs[wire.Reset] = s.run(ctx, wire.Faults{Fault: wire.Fault{Call: fault.Call, Kind: wire.Reset}, Patience: shortPatience})
	}
	req := t.request()
	req.Variants = []wire.Variant{s.variant(wire.Faults{Fault: fault, Patience: shortPatience})}
	proc := t.pkg.execWithin(ctx, allow(longest+runLimit(t.perSeed)), req, out, "DST_SEED=1", "DST_V=2", "DST_SHRINK=0")
	if fmt.Fprint(w, printable(string(out.partial))); len(proc.seeds) == 0 && proc.stopped {
		proc.seeds = []*seed{unended(context.DeadlineExceeded)}
	} else if len(proc.seeds) == 0 {
		return Incomplete, proc.failed("the test process failed")
	}
	run := proc.seeds[0]
	run.faults, runs[fault.Kind] = req.Variants[0].Faults, run
	v := new(verdict)
	v.judge(ctx, s, p, fault, runs, func(x sighting) confirmation { return x.confirm(ctx) })
	findings := faultFindings(ctx, v.sightings)
	for _, f := range findings {
		fmt.Fprintf(w, "\n%s\n    %s\n", f.Cause, strings.ReplaceAll(f.Tests[0].FullSummary(maxFrames), "\n", "\n    "))
	}
	for _, d := range v.doubts {
		if d.incomplete {
			err = errors.Join(err, errors.New("no verdict: "+d.reason))
		} else {
			fmt.Fprintln(w, "\nnotice:", printable(d.reason))
		}
	}
	if len(findings) > 0 {
		return Failed, err
	}
	for _, e := range s.rules.Blocked(runOf(run)) {
		fmt.Fprintln(w, "   ", e.Clause)
		for _, f := range e.Stack {
			fmt.Fprintln(w, "       ", printable(f.Func()+"  "+f.String()))
		}
	}
	if err != nil {
		if run.Aftermath == nil { // the runtime's traceback
			fmt.Fprint(w, printable(proc.output.String()))
		}
		return Incomplete, err
	}
	fmt.Fprintln(w, "\nno finding with this fault")
	return Clean, nil
}

const maxFrames = 100
