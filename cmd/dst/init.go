package main

import (
	"bytes"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"go/format"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/seam"
)

const initHelp = `Init finds the package's entry point (main, or a function such as Run or Serve), flags, addresses
and data directory. It writes a test, ` + testFile + `, that kills the service repeatedly
and checks that it recovers. With -n it prints the test instead.`

// testFile is what a first test is called.
const testFile = "restart_sim_test.go"

//go:embed testdata/first.tmpl
var firstText string

var first = template.Must(template.New("first").Funcs(template.FuncMap{
	"quote": func(words []string) string {
		var quoted []string
		for _, w := range words {
			quoted = append(quoted, fmt.Sprintf("%q", w))
		}
		return strings.Join(quoted, ", ")
	},
}).Parse(firstText))

// Imports are what the test of the service imports.
func (s *service) Imports() (list []string) {
	std := []string{"testing", "time"}
	if s.Hosts[0].Addr != "" {
		std = append(std, "net")
		if s.Network == "udp" {
			std = append(std, "errors", "os")
		}
	}
	if strings.Contains(s.Call, "context.") {
		std = append(std, "context")
	}
	slices.Sort(std)
	for _, path := range append(std, "", gocmd.Module, gocmd.Module+"/simnet") {
		if path != "" {
			path = strconv.Quote(path)
		}
		list = append(list, path)
	}
	return list
}

func runInit(args []string, stdout, stderr io.Writer) error {
	flags := flag.NewFlagSet("init", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	asJSON, dry := flags.Bool("json", false, ""), flags.Bool("n", false, "")
	if err := flags.Parse(args); err != nil {
		return gocmd.UsageError(fmt.Sprintf("init: %v; see dst help init", err))
	}
	if flags.NArg() > 1 {
		return gocmd.UsageError(fmt.Sprintf("init: expected one package, found %q", flags.Args()))
	}
	pattern := "."
	if flags.NArg() == 1 {
		pattern = flags.Arg(0)
	}
	t, err := seam.Find("")
	if err != nil {
		return err
	}
	s, err := look(t, pattern)
	if err != nil {
		return err
	}
	var b bytes.Buffer
	if err := first.Execute(&b, s); err != nil {
		return err
	}
	text, err := format.Source(b.Bytes())
	if err != nil {
		return fmt.Errorf("init: %w\n%s", err, b.Bytes())
	}
	path := filepath.Join(s.Dir, testFile)
	if !*dry {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("init: %s already exists; remove it, or use -n to print the test", path)
		}
		if err == nil {
			_, err = f.Write(text)
			err = errors.Join(err, f.Close())
		}
		if err != nil {
			return fmt.Errorf("init: %w", err)
		}
	}
	run := fmt.Sprintf("%s -run TestComesBack %s", gocmd.TestCommand(), rerun.Word(pattern))
	if *asJSON {
		return gocmd.PrintJSON(stdout, struct {
			File    string   `json:"file"`
			Text    string   `json:"text"`
			Run     string   `json:"run"`
			Service *service `json:"service"`
		}{path, string(text), run, s})
	}
	if *dry {
		_, err := stdout.Write(text)
		return err
	}
	fmt.Fprintf(stdout, "wrote %s\nrun it: %s\n", path, run)
	if m := requirement(t); m.State != "ok" {
		fmt.Fprintf(stderr, "dst: %s; %s\n", m.Found, m.Remedy)
	}
	return nil
}
