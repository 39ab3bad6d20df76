//go:build dstsim

package docker

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

type labels map[string]string

// composed reports whether Docker Compose has set the labels.
func (l labels) composed() bool { return l[composeLabel+"project"] != "" }

// have reports whether each wanted label, which is a name or name=value, is set.
func (l labels) have(wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(want string) bool {
		name, value, hasValue := strings.Cut(want, "=")
		got, set := l[name]
		return !set || hasValue && got != value
	})
}

// filters select the objects of a list. An object needs all labels, and one value of each other key.
type filters map[string][]string

// properties are the values by which each key selects an object.
type properties map[string][]string

// spellings returns the values of a boolean property.
func spellings(b bool) []string {
	if b {
		return []string{"true", "1"}
	}
	return []string{"false", "0"}
}

// take removes a boolean filter, and returns its value.
func (f filters) take(key string, otherwise bool) bool {
	values := f[key]
	if delete(f, key); len(values) == 0 {
		return otherwise
	}
	return slices.Contains(spellings(true), values[0])
}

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
		if key == "label" || key == "label!" {
			match = match && l.have(f[key]) == (key == "label")
			continue
		}
		values, known := p[key]
		if !known {
			return false, e.lacks(fmt.Sprintf("the filter %q", key))
		}
		match = match && (len(f[key]) == 0 || slices.ContainsFunc(f[key], func(want string) bool {
			if key == "reference" {
				return slices.ContainsFunc(values, func(value string) bool {
					matched, _ := path.Match(want, value) // a bad pattern matches nothing
					return matched
				})
			} else if key != "name" && key != "id" {
				return slices.Contains(values, want)
			}
			pattern, err := regexp.Compile(want)
			return err == nil && slices.ContainsFunc(values, pattern.MatchString)
		}))
	}
	return match, nil
}
