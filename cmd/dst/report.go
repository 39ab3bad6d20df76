package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/merge"
	"github.com/dstkit/dst/internal/report/sarif"
	"github.com/dstkit/dst/internal/textfile"
)

var reportHelp = `Each file holds the results of dst test -dst.json=FILE or of dst hunt -json, usually those of one
shard, or a log with those of -dst.json=-. A seed counts once, however often it ran.

` + listFlags("-", reportFlags) + `

The exit status is 0 if all passed, 1 with a failure, 2 for bad input, and 3 if the sweep is
incomplete, with or without failures.`

// A reportCommand holds the arguments of dst report.
type reportCommand struct {
	html, junit, sarif, markdown, json string
	earlier                            string
	failOn                             string // "any" or "new"
	save                               bool
	files                              []string
}

func runReport(args []string, stdout, _ io.Writer) error {
	c, err := parseReport(args)
	var o *report.Overview
	if err == nil {
		o, err = c.run(stdout)
	}
	if err != nil { // status 1 would say that a test has failed
		return gocmd.UsageError("report: " + err.Error())
	}
	switch o.Status {
	case report.StatusIncomplete:
		return gocmd.ExitCode(3)
	case report.StatusFailed:
		return gocmd.ExitCode(1)
	case report.StatusPassed:
	}
	return nil
}

func (c *reportCommand) flags() *flag.FlagSet {
	flags := flag.NewFlagSet("report", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.StringVar(&c.html, "html", "", "")
	flags.StringVar(&c.junit, "junit", "", "")
	flags.StringVar(&c.sarif, "sarif", "", "")
	flags.StringVar(&c.markdown, "markdown", "", "")
	flags.StringVar(&c.json, "json", "", "")
	flags.StringVar(&c.earlier, "earlier", "", "")
	flags.BoolVar(&c.save, "save", false, "")
	flags.StringVar(&c.failOn, "fail-on", "any", "")
	return flags
}

func parseReport(args []string) (*reportCommand, error) {
	c := new(reportCommand)
	flags := c.flags()
	if err := flags.Parse(args); err != nil {
		return nil, fmt.Errorf("%w; see dst help report", err)
	}
	// A pattern such as *.json also matches the reports.
	c.files = slices.DeleteFunc(flags.Args(), func(path string) bool { return sameFile(path, c.earlier) || sameFile(path, c.json) })
	for _, path := range []string{c.html, c.junit, c.sarif, c.markdown, c.json} {
		if merge.HasResults(path) { // as after "-json *.json"
			return nil, fmt.Errorf("expected a file to write, found results in %s; write the flag as in -json=report.json", path)
		}
	}
	switch {
	case len(c.files) == 0 || slices.ContainsFunc(c.files, func(arg string) bool { return strings.HasPrefix(arg, "-") }):
		return nil, errors.New("expected flags, and then the files that dst test -dst.json=FILE or dst hunt -json wrote")
	case c.failOn != "any" && c.failOn != "new":
		return nil, fmt.Errorf("expected -fail-on=any or -fail-on=new, found %q", c.failOn)
	case c.failOn == "new" && c.earlier == "":
		return nil, errors.New("-fail-on=new needs -earlier=FILE, with a report that -json has written")
	}
	return c, nil
}

func sameFile(a, b string) bool {
	first, errA := os.Stat(a)
	second, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(first, second)
}

// run merges the results, and writes and prints the reports.
func (c *reportCommand) run(stdout io.Writer) (*report.Overview, error) {
	results, err := merge.ReadDecoded(c.files, textfile.NewReader)
	if err != nil {
		return nil, err
	}
	hunts, err := hunt.Merge(results.Files)
	if err != nil {
		return nil, err
	}
	o, err := c.overview(results, hunts)
	if err != nil {
		return nil, err
	}
	switch {
	case len(o.Incomplete) > 0:
		o.Status = report.StatusIncomplete
	case len(o.Errors) > 0 || slices.ContainsFunc(o.Causes(), c.fails):
		o.Status = report.StatusFailed
	default:
		o.Status = report.StatusPassed
	}
	dir, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	saveErr := c.saveCases(o, dir)
	pageErr := c.writePages(o)
	_, err = io.WriteString(stdout, o.Text())
	if c.html != "" && pageErr == nil {
		fmt.Fprintln(stdout, "page:", c.html)
	}
	run := ci.Merged(o, sarif.Repository(dir), c.fails)
	hunts.AddFindings(run, cmp.Or(gocmd.Enclosing(dir, "go.mod"), dir), c.fails)
	return o, errors.Join(err, saveErr, pageErr,
		writeReports(run, c.junit, c.sarif),
		writeReport(c.json, func(w io.Writer) error { return merge.WriteOverview(w, o) }),
		appendSummary(c.markdown, o))
}

func (c *reportCommand) fails(r *report.Row) bool { return c.failOn == "any" || r.IsNew() }

// overview merges the sweeps and the hunts, and applies -earlier. The first run of a job has no such report.
func (c *reportCommand) overview(results *merge.Results, hunts *hunt.Merged) (*report.Overview, error) {
	if c.earlier == "" {
		return hunts.AddTo(results.Overview()), nil
	}
	earlier, err := merge.ReadOverview(c.earlier, textfile.Normalize)
	isFirst := errors.Is(err, fs.ErrNotExist)
	if isFirst {
		earlier = new(report.Overview)
	} else if err != nil {
		return nil, err
	}
	o := hunts.AddTo(results.Overview())
	if isFirst {
		o.Notices = append(o.Notices, report.Remark{Message: c.earlier + " does not exist, so every cause is new"})
	}
	merge.Compare(o, earlier)
	return o, nil
}
