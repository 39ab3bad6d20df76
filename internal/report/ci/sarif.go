package ci

import (
	"fmt"
	"io"

	"github.com/dstkit/dst/internal/report/sarif"
)

// SARIF writes a log for code scanning.
func (r *Run) SARIF(w io.Writer) error {
	run := sarif.Run{Tool: r.Tool, URL: r.Kinds[0].URL, Notices: r.Notices}
	for _, o := range r.Incomplete {
		run.Incomplete = append(run.Incomplete, "incomplete: "+o.String())
	}
	for _, k := range r.Kinds {
		if k.Level == "" {
			continue
		}
		run.Rules = append(run.Rules, k.Rule)
		for _, f := range k.Findings {
			message := fmt.Sprintf("%s: %.500s", k.Title, f.Cause) // leave room for the commands
			if f.Kind != "" && k.Level == sarif.Error {
				message += "\n" + f.Kind.Title()
			}
			for _, o := range f.Tests {
				message += "\n" + o.Summary()
			}
			fingerprints := map[string]string{}
			if f.ID != "" {
				fingerprints["cause/v1"] = f.ID
			}
			if f.Site != "" { // the JSON of older hunts lacks it
				fingerprints["cause/v2"] = f.Tests[0].Package + " " + f.Site
			}
			if f.Fingerprint != "" {
				fingerprints["cause/v3"] = f.Fingerprint
			}
			run.Results = append(run.Results, sarif.Result{
				Rule: k.ID, Message: message, Known: &f.Known, Fingerprints: fingerprints,
				Location: sarif.Location{Artifact: f.Artifact, Region: sarif.Region{StartLine: f.Line}},
			})
		}
	}
	return run.Write(w)
}
