package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report/sarif"
	"github.com/dstkit/dst/internal/vet/module"
	"github.com/dstkit/dst/passes"
)

// A vetLine holds the arguments of go vet, split for the analysis of the whole module.
type vetLine struct {
	gocmd.Line
	own *flag.FlagSet // the flags of the analyzers
}

func parseVetLine(args []string) (vetLine, error) {
	own := flag.NewFlagSet("dstvet", flag.ContinueOnError)
	own.SetOutput(io.Discard)
	for _, name := range sharedFlags {
		own.Bool(name, false, "")
	}
	for _, a := range passes.All() {
		own.Bool(a.Name, false, "")
	}
	own.Int("c", 0, "")
	line, err := gocmd.Syntax{Verb: "vet", Own: own}.Parse(args)
	if err != nil {
		return vetLine{}, err
	}
	for _, f := range line.Own() {
		if err := own.Set(f.Name, f.Value); err != nil {
			return vetLine{}, fmt.Errorf("invalid value %q for flag -%s", f.Value, f.Name)
		}
	}
	return vetLine{Line: line, own: own}, nil
}

// checkForCI rejects the flags that go vet would reject if it ran, and those that contradict -ci.
func (l vetLine) checkForCI() error {
	if unknown := l.Unknown(); len(unknown) > 0 {
		return fmt.Errorf("flag provided but not defined: -%s; run dstvet help for the flags", unknown[0].Name)
	}
	if l.has("sim") {
		return errors.New("expected -ci or -sim, found both: a simulation controls all that -ci reports, so run dstvet once with each")
	}
	return nil
}

func (l vetLine) has(name string) bool { return l.own.Lookup(name).Value.String() == "true" }

// enables reports whether an analyzer runs. As in go vet, naming one disables those not named.
func (l vetLine) enables(analyzer string) bool {
	named, others := false, false
	l.own.Visit(func(f *flag.Flag) {
		named = named || f.Name == analyzer
		others = others || isAnalyzer(f.Name) && l.has(f.Name)
	})
	return l.has(analyzer) || !named && !others
}

// addSerious adds the findings of the whole module, which replace those at the same places.
func (f *findings) addSerious(dir []string, line vetLine, selected selection, stderr io.Writer) error {
	result, err := module.Check(module.Request{
		Dir:        inDir(dir, "."),
		BuildFlags: line.Flags().Args("tags", "mod", "modfile", "overlay", "race", "msan", "asan", "trimpath", "toolexec", "p"),
		Modules:    slices.Concat(line.Packages(), selected.modules),
		Selected:   selected.paths,
		Every:      line.has("every"),
		Tests:      line.has("test"),
	})
	if err != nil {
		return err
	}
	if len(selected.paths) == 0 {
		return errors.New("go list found no packages: check the flags and the patterns")
	}
	if len(result.Skipped) > 0 {
		skipped := text.Count(len(result.Skipped), "package")
		fmt.Fprintf(stderr, "dstvet: roots and callers may be missing: could not compile %s, starting with %s\n", skipped, result.Skipped[0])
	}
	f.roots = result.Roots
	places := map[string]int{}
	for i, x := range f.list {
		places[x.analyzer+" "+x.Posn] = i
	}
	for _, x := range result.Findings {
		if !line.enables(x.Analyzer) {
			continue
		}
		d := diagnostic{Level: sarif.Error, Posn: x.Pos.String(), End: x.End.String(), Message: x.Message}
		if x.Use.IsValid() {
			d.Related = []related{{Posn: x.Use.String(), Message: "used as data"}}
		}
		if i, ok := places[x.Analyzer+" "+d.Posn]; ok {
			d.Fixes = f.list[i].Fixes
			f.list[i].diagnostic = d
			continue
		}
		f.list = append(f.list, finding{
			pkg: x.Package, analyzer: x.Analyzer, diagnostic: d,
			file: x.Pos.Filename, line: x.Pos.Line, col: x.Pos.Column,
		})
	}
	f.sort()
	if len(result.Errors) > 0 {
		return errors.New(strings.Join(result.Errors, "\n"))
	}
	return nil
}

func (f *findings) withLevel(level sarif.Level) []finding {
	return slices.DeleteFunc(slices.Clone(f.list), func(x finding) bool { return x.Level != level })
}

func (f *findings) summary() string {
	serious := len(f.withLevel(sarif.Error))
	return fmt.Sprintf("%s, %d serious (listed first); in CI, use -ci for only those", text.Count(len(f.list), "finding"), serious)
}

// summaryForCI says what was checked, so that silence is not mistaken for proof.
func (f *findings) summaryForCI() string {
	checked := "checked " + text.Count(f.roots, "root") + " that must be deterministic, and the order of maps elsewhere"
	if f.roots == 0 {
		checked = "no roots, so only the order of maps was checked; mark code that must be deterministic with //dst:deterministic"
	}
	unknown := slices.DeleteFunc(slices.Clone(f.list), finding.known)
	return text.Count(len(unknown), "finding") + "; " + checked
}
