package gocmd

import (
	"fmt"
	"slices"
	"strings"
)

// simTags are the build tags of a simulation build. Dst selects the user's
// simulation files, dstsim the code that needs the simulator; the others keep
// package net and os/user in Go, as C code cannot be simulated.
var simTags = []string{"dst", "dstsim", "netgo", "osusergo"}

// OrdinaryTags returns the value of -tags for an ordinary build, given that of a simulation build.
// It keeps netgo and osusergo, so that a program does not depend on the machine's name services.
func OrdinaryTags(value string) (string, error) {
	tags, err := splitTags(value)
	if err != nil {
		return "", fmt.Errorf("cannot read -tags %q: %w", value, err)
	}
	return mergeTags(slices.DeleteFunc(tags, func(tag string) bool { return slices.Contains(simTags[:2], tag) }), simTags[2:]), nil
}

// stdTags select files of the standard library or the simulator.
var stdTags = append([]string{"faketime", "math_big_pure_go", "netcgo", "nethttpomithttp2", "purego", "timetzdata"}, simTags...)

// ProgramTags returns the value of -tags for a program that is linked into a test, given the test's
// value. The program gets the tags that it asks for, except that the two share the standard library.
func ProgramTags(test string, asked []string) (string, error) {
	tags, err := splitTags(test)
	if err != nil {
		return "", fmt.Errorf("cannot read -tags %q: %w", test, err)
	}
	shared := slices.DeleteFunc(tags, func(tag string) bool { return !slices.Contains(stdTags, tag) })
	return mergeTags(shared, slices.DeleteFunc(slices.Clone(asked), func(tag string) bool { return slices.Contains(stdTags, tag) })), nil
}

// splitTags takes the value of a -tags flag apart: a list with commas, or (the
// old way) with spaces, where a tag may be quoted.
func splitTags(value string) ([]string, error) {
	if !strings.ContainsAny(value, " '") {
		return slices.DeleteFunc(strings.Split(value, ","), func(s string) bool { return s == "" }), nil
	}
	return splitQuoted(value)
}

// mergeTags joins lists of tags, each once, in the order given.
func mergeTags(lists ...[]string) string {
	var all []string
	for _, list := range lists {
		for _, tag := range list {
			if !slices.Contains(all, tag) {
				all = append(all, tag)
			}
		}
	}
	return strings.Join(all, ",")
}

// A flagList is GOFLAGS without the flags that we have to combine with our own.
type flagList struct {
	tags []string
	race bool
	rest []string
}

func parseGoflags(s string) (flagList, error) {
	var l flagList
	words, err := splitQuoted(s)
	if err != nil {
		return l, fmt.Errorf("cannot read GOFLAGS %q: %w", s, err)
	}
	for _, w := range words {
		name, value, hasValue, ok := splitFlag(w)
		switch {
		case ok && name == "tags" && hasValue:
			if l.tags, err = splitTags(value); err != nil {
				return l, fmt.Errorf("cannot read -tags in GOFLAGS: %w", err)
			}
		default:
			if ok && name == "race" {
				l.race = !hasValue || isTrue(value)
			}
			l.rest = append(l.rest, w)
		}
	}
	return l, nil
}

// goflags returns the user's GOFLAGS with the simulation's tags in it.
func goflags(user string) (string, error) {
	l, err := parseGoflags(user)
	if err != nil {
		return "", err
	}
	return joinQuoted(append(l.rest, "-tags="+mergeTags(l.tags, simTags)))
}
