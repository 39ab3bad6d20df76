package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/internal/launcher"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// runInContainer runs a verb by way of the launcher.
func runInContainer(s *launcher.Settings, verb string, args []string, stdout, stderr io.Writer) error {
	switch verb {
	case "doctor":
		return examineContainer(s, args, stdout, stderr)
	case "test", "hunt": // a misspelled variable stays outside
		printNotices(stderr, dialect.Unread(os.Environ(), dialect.TestSettings))
	case "clean":
		if all, err := gocmd.OnlyFlag("clean", "all", args); err != nil {
			return err
		} else if all {
			return s.Remove(stdout)
		}
	}
	_, err := s.Run(append([]string{verb}, args...), stdout, stderr)
	_, exited := errors.AsType[gocmd.ExitCode](err)
	if _, misused := errors.AsType[gocmd.UsageError](err); verb == "hunt" && err != nil && !exited && !misused {
		return huntExit(hunt.Incomplete, err, stderr) // its status 1 stands for a finding
	}
	return err
}

// examineContainer is dst doctor for the container, and for the machine that it sees.
func examineContainer(s *launcher.Settings, args []string, stdout, stderr io.Writer) error {
	flags, err := parseDoctor(args)
	if err != nil {
		return err
	}
	var out bytes.Buffer
	c, err := s.Run(slices.Concat([]string{"doctor"}, args, []string{"-json"}), &out, stderr)
	var rows, inner []row
	add := func(known bool, name, found string) {
		if known {
			rows = append(rows, row{finding: finding{name, "ok", found, ""}})
		}
	}
	add(c.Engine != "", "engine", c.Engine)
	add(c.Image != "", "image", c.Image)
	add(c.Memory > 0, "mounts", strings.Join(c.Mounts, ", "))
	add(c.Memory > 0, "memory", fmt.Sprintf("%.1f GiB", float64(c.Memory)/(1<<30)))
	if p, ok := errors.AsType[*wire.Problem](err); ok {
		rows = slices.DeleteFunc(rows, func(r row) bool { return r.Name == p.Subject })
		inner = []row{{finding: finding{p.Subject, "missing", p.Found, p.Remedy}}}
	} else if json.Unmarshal(out.Bytes(), &inner) != nil {
		return cmp.Or(err, fmt.Errorf("expected JSON from dst doctor in the container, found %q", out.Bytes()))
	}
	for i, r := range inner {
		if r.Name == "reports" && r.State == "ok" {
			inner[i].Found = c.Reports
		}
	}
	return printRows(append(rows, inner...), flags.json, stdout)
}
