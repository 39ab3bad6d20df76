package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/tools/cover"
)

// Each host has its own environment and package variables, so a mutant is selected by patching a
// string in the binary. The switches have no scheduling points.
const (
	switchPackage = "dstmutant"
	markerPrefix  = "the selected mutant is "
	unmutated     = -1 // in place of a site's index

	switchHeader = `package ` + switchPackage + `

var marker = %q

func selected(index string) bool { return marker[len(marker)-len(index):] == index }

func Unless(removed bool, f func() error) func() error {
	if removed {
		return func() error { return nil }
	}
	return f
}

`
)

func digits(index int) string { return fmt.Sprintf("%05d", index) }
func marker(index int) []byte { return []byte(markerPrefix + digits(index)) }

// writeSwitches adds a package with n switches, one a line, to the module in dir.
func writeSwitches(dir string, n int) error {
	source := fmt.Appendf(nil, switchHeader, marker(unmutated))
	for i := range n {
		source = fmt.Appendf(source, "func Removed%d() bool { return selected(%q) }\n", i, digits(i))
	}
	dir = filepath.Join(dir, switchPackage)
	if err := os.Mkdir(dir, 0o777); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "switches.go"), source, 0o666)
}

// writeMutant writes a copy of an unmutated binary in which the site with this index is removed.
func writeMutant(file string, binary []byte, index int) error {
	if n := bytes.Count(binary, marker(unmutated)); n != 1 {
		return fmt.Errorf("expected one marker in the test binary, found %d", n)
	}
	return os.WriteFile(file, bytes.Replace(binary, marker(unmutated), marker(index), 1), 0o777)
}

// reachedSites returns the sites that ran, according to a coverage profile of their switches.
func reachedSites(profile string, sites []site) (reached []site, err error) {
	files, err := cover.ParseProfiles(profile)
	if err != nil {
		return nil, err
	} else if len(files) != 1 {
		return nil, fmt.Errorf("expected only the switches in %s, found %d files", profile, len(files))
	}
	firstLine := strings.Count(switchHeader, "\n") + 1
	for _, b := range files[0].Blocks {
		if b.StartLine >= firstLine && b.Count > 0 {
			reached = append(reached, sites[b.StartLine-firstLine])
		}
	}
	return reached, nil
}
