package main

import (
	"encoding/json"
	"fmt"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dstkit/dst/internal/hunt"
)

// kindsCmd reads the JSON of a hunt from the last command's output, and prints the name, kind and
// headline of each flaky test.
func kindsCmd(ts *testscript.TestScript, _ bool, _ []string) {
	var r hunt.Report
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &r))
	for _, f := range r.Flaky {
		for _, o := range f.Tests {
			headline := ""
			if o.Diagnosis != nil {
				headline = o.Diagnosis.Headline
			}
			_, err := fmt.Fprintln(ts.Stdout(), o.Name(), f.Kind, headline)
			ts.Check(err)
		}
	}
}
