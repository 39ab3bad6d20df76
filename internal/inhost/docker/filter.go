//go:build dstsim

package docker

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

type labels map[string]string

// composed reports whether Docker Compose has set the labels.
func (l labels) composed() bool { return l[composeLabel+"project"] != "" }

// filters select the objects of a list. An object needs all labels, and one value of each other key.
type filters map[string][]string

// properties are the values by which each key selects an object.
type properties map[string][]string

// parseFilters accepts lists of values, and sets of them.
func parseFilters(r *call) (filters, error) {
	text, f := []byte(r.query.Get("filters")), filters{}
	if len(text) == 0 || json.Unmarshal(text, &f) == nil {
		return f, nil
	}
	var sets map[string]map[string]bool
	if err := json.Unmarshal(text, &sets); err != nil {
		return nil, fmt.Errorf("invalid filter: %w", err)
	}
	for key, set := range sets {
		f[key] = slices.Sorted(maps.Keys(set))
	}
	return f, nil
}

func (f filters) match(e *engine, l labels, p properties) (bool, error) {
	match := true
	for _, key := range slices.Sorted(maps.Keys(f)) {
		if key == "label" {
			for _, want := range f[key] {
				name, value, hasValue := strings.Cut(want, "=")
				got, set := l[name]
				match = match && set && (!hasValue || got == value)
			}
			continue
		}
		values, known := p[key]
		if !known {
			return false, e.lacks(fmt.Sprintf("the filter %q", key))
		}
		match = match && (len(f[key]) == 0 || slices.ContainsFunc(f[key], func(want string) bool {
			if key != "name" && key != "id" {
				return slices.Contains(values, want)
			}
			pattern, err := regexp.Compile(want)
			return err == nil && slices.ContainsFunc(values, pattern.MatchString)
		}))
	}
	return match, nil
}
