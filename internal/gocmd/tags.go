package gocmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// simTags are the build tags of a simulation build. Dst selects the user's
// simulation files, dstsim the code that needs the simulator; the others keep
// package net and os/user in Go, as C code cannot be simulated.
var simTags = []string{"dst", "dstsim", "netgo", "osusergo"}

// WithSimTags returns the tags of a simulation build for which the user has given some.
func WithSimTags(given []string) []string { return slices.Concat(given, simTags) }

// OrdinaryTags returns the value of -tags for an ordinary build, given that of a simulation build.
// It keeps netgo and osusergo, so that a program does not depend on the machine's name services.
func OrdinaryTags(value string) (string, error) {
	tags, err := userTags(value)
	return mergeTags(tags, simTags[2:]), err
}

// userTags splits the value of -tags, and omits those that select code for the simulator.
func userTags(value string) ([]string, error) {
	tags, err := SplitTags(value)
	return slices.DeleteFunc(tags, func(tag string) bool { return slices.Contains(simTags[:2], tag) }), err
}

// stdTags select files of the standard library or the simulator.
var stdTags = append([]string{"faketime", "math_big_pure_go", "netcgo", "nethttpomithttp2", "purego", "timetzdata"}, simTags...)

// ProgramTags returns the value of -tags for a program that is linked into a test, given the test's
// value. The program gets the tags that it asks for, except that the two share the standard library.
func ProgramTags(test string, asked []string) (string, error) {
	tags, err := SplitTags(test)
	shared := slices.DeleteFunc(tags, func(tag string) bool { return !slices.Contains(stdTags, tag) })
	return mergeTags(shared, slices.DeleteFunc(slices.Clone(asked), func(tag string) bool { return slices.Contains(stdTags, tag) })), err
}

// SplitTags takes the value of a -tags flag apart: a list with commas, or (the
// old way) with spaces, where a tag may be quoted.
func SplitTags(value string) ([]string, error) {
	if !strings.ContainsAny(value, " '") {
		return slices.DeleteFunc(strings.Split(value, ","), func(s string) bool { return s == "" }), nil
	}
	tags, err := splitQuoted(value)
	if err != nil {
		return nil, fmt.Errorf("cannot read -tags %q: %w", value, err)
	}
	return tags, nil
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

// setTags gives a command line the tags of the simulation and of GOFLAGS, besides its own.
func setTags(line Line, inherited Flags) (Line, error) {
	own, ownErr := SplitTags(line.Flags().Value("tags"))
	others, err := SplitTags(inherited.Value("tags"))
	tags := mergeTags(own, others, simTags)
	if !line.Flags().Has("tags") {
		line = line.prepend("-tags=")
	}
	line.edit("tags", func(string) string { return tags })
	return line, cmp.Or(ownErr, err)
}

// goflags returns the user's GOFLAGS with the simulation's tags in it.
func goflags(user string) (string, error) {
	line, err := parseGoflags(user)
	if err == nil {
		line, err = setTags(line, nil)
	}
	if err != nil {
		return "", err
	}
	return joinQuoted(line.Words())
}
