package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/internal/rerun"
)

// applyRecord checks the flags beside -record, and selects one seed without stalls.
func (o *huntOptions) applyRecord(own gocmd.Flags) error {
	c := shared{"seeds": dialect.Value{Text: "1"}, "stalls": dialect.Value{Text: "0"}}
	for _, f := range own {
		if !slices.Contains([]string{"record", "with", "copy", "env", "env-file", "time"}, f.Name) {
			return fmt.Errorf("-record runs each test once, so -%s does not apply", f.Name)
		} else if f.Name == "time" {
			c["time"] = dialect.Value{Text: f.Value}
		}
	}
	if o.replay = false; o.Record == "" || gocmd.Exists(o.Record) {
		return fmt.Errorf("expected the name of a new file for -record, found %q; remove that file, or choose another name", o.Record)
	}
	return o.applyShared(c)
}

// writeRecorded writes the file of -record.
func writeRecorded(r *hunt.Result, path string, stdout, stderr io.Writer) error {
	list, warnings, err := r.Recorded()
	for _, warning := range warnings {
		fmt.Fprintln(stderr, "warning:", warning)
	}
	if err != nil {
		return err
	} else if err := writeNewFile(path, list.Format()); err != nil {
		return err
	}
	fmt.Fprintf(stdout, "wrote %s to %s\nThe list lacks what the tests do without HTTP. To replay it on the service's main package, without trials:\n    %s -requests %s -run '^$' PACKAGE\n",
		text.Count(len(list.Requests), "request"), path, gocmd.Command("hunt"), rerun.Word(path))
	return nil
}
