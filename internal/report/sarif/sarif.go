// Package sarif writes SARIF 2.1.0 logs in the form that GitHub code scanning accepts.
package sarif

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"unicode/utf16"
)

// GitHub's limits.
const (
	maxDescription = 1024 // characters in a rule's short or full description
	maxResults     = 25000
	maxLocations   = 1000 // per result
)

// maxMessage bounds messages, which quote test output, because the size of an upload is limited.
const maxMessage = 4096

// A Level is the severity of a result.
type Level string

// The levels in use.
const (
	Error   Level = "error"
	Warning Level = "warning"
)

// A Run is one run of a tool.
type Run struct {
	Tool, Version, URL string
	Rules              []Rule
	Results            []Result
	Incomplete         []string // requested work that was not done; any entry marks the run unsuccessful
	Notices            []string // remarks that leave the run successful
}

// A Rule is a kind of result.
type Rule struct {
	ID, Title, Help, URL string
	Level                Level
}

// A Result is one finding.
type Result struct {
	Rule         string // the ID of one of the run's rules
	Message      string
	Location     Location
	Related      []Related
	Fingerprints map[string]string
	Level        Level // if not that of its rule
	Known        *bool // whether a baseline has it; nil if the tool has no baselines
}

// A Related is a secondary location of a result.
type Related struct {
	Location Location
	Message  string
}

// The objects of the format.
type (
	log struct {
		Schema  string `json:"$schema"`
		Version string `json:"version"`
		Runs    []run  `json:"runs"`
	}
	run struct {
		Tool        tool         `json:"tool"`
		Invocations []invocation `json:"invocations"`
		ColumnKind  string       `json:"columnKind"`
		Results     []result     `json:"results"`
	}
	tool struct {
		Driver driver `json:"driver"`
	}
	driver struct {
		Name    string `json:"name"`
		Version string `json:"version,omitempty"`
		URL     string `json:"informationUri"`
		Rules   []rule `json:"rules"`
	}
	rule struct {
		ID      string        `json:"id"`
		Short   message       `json:"shortDescription"`
		Full    message       `json:"fullDescription"`
		Help    message       `json:"help"`
		URL     string        `json:"helpUri,omitempty"`
		Default configuration `json:"defaultConfiguration"`
	}
	configuration struct {
		Level Level `json:"level"`
	}
	invocation struct {
		Successful    bool           `json:"executionSuccessful"`
		Notifications []notification `json:"toolExecutionNotifications,omitempty"`
	}
	notification struct {
		Level   Level   `json:"level"`
		Message message `json:"message"`
	}
	message struct {
		Text string `json:"text"`
	}
	result struct {
		RuleID       string            `json:"ruleId"`
		RuleIndex    int               `json:"ruleIndex"`
		Level        Level             `json:"level"`
		Baseline     string            `json:"baselineState,omitempty"`
		Message      message           `json:"message"`
		Locations    []location        `json:"locations"`
		Related      []location        `json:"relatedLocations,omitempty"`
		Fingerprints map[string]string `json:"partialFingerprints,omitempty"`
	}
	location struct {
		ID       *int     `json:"id,omitempty"`
		Physical Location `json:"physicalLocation"`
		Message  message  `json:"message,omitzero"`
	}
)

// Write writes a log with this one run. If there are more results than GitHub accepts, the log
// has the first ones and says that it is incomplete.
func (r Run) Write(w io.Writer) error {
	if n := len(r.Results); n > maxResults {
		r.Results = r.Results[:maxResults]
		r.Incomplete = append(slices.Clip(r.Incomplete), fmt.Sprintf("only the first %d of %d results are listed", maxResults, n))
	}
	d := driver{Name: r.Tool, Version: r.Version, URL: r.URL}
	for _, x := range r.Rules {
		d.Rules = append(d.Rules, rule{
			ID: x.ID, Short: truncate(x.Title, maxDescription), Full: truncate(x.Help, maxDescription),
			Help: message{x.Help}, URL: x.URL, Default: configuration{x.Level},
		})
	}
	inv := invocation{Successful: len(r.Incomplete) == 0}
	for _, text := range r.Incomplete {
		inv.Notifications = append(inv.Notifications, notification{Error, literal(text)})
	}
	for _, text := range r.Notices {
		inv.Notifications = append(inv.Notifications, notification{Warning, literal(text)})
	}
	results := []result{} // null would mean that the tool did not start
	for _, x := range r.Results {
		i := slices.IndexFunc(r.Rules, func(rule Rule) bool { return rule.ID == x.Rule })
		if i < 0 {
			return fmt.Errorf("sarif: expected a rule of %s, found %q", r.Tool, x.Rule)
		}
		results = append(results, x.encode(i, cmp.Or(x.Level, r.Rules[i].Level)))
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(log{
		Schema:  "https://json.schemastore.org/sarif-2.1.0.json",
		Version: "2.1.0",
		Runs:    []run{{tool{d}, []invocation{inv}, "unicodeCodePoints", results}},
	})
}

func (r Result) encode(ruleIndex int, level Level) result {
	out := result{
		RuleID: r.Rule, RuleIndex: ruleIndex, Level: level, Message: literal(r.Message),
		Locations: []location{{Physical: r.Location}}, Fingerprints: r.Fingerprints,
	}
	if r.Known != nil {
		out.Baseline = "new"
		if *r.Known {
			out.Baseline = "unchanged"
		}
	}
	for id, rel := range r.Related[:min(len(r.Related), maxLocations-1)] {
		out.Related = append(out.Related, location{&id, rel.Location, literal(rel.Message)})
	}
	return out
}

var link = regexp.MustCompile(`\[([^\[\]]*)\]\(`)

// literal returns a message in which text such as f[int](1) is not read as an embedded link.
func literal(text string) message {
	return truncate(link.ReplaceAllString(text, `\[$1\](`), maxMessage)
}

// truncate shortens text to limit characters, counted in UTF-16 units as the stricter measure.
func truncate(text string, limit int) message {
	units, cut := 0, 0
	for i, r := range text {
		if units < limit {
			cut = i
		}
		if units += utf16.RuneLen(r); units > limit {
			return message{text[:cut] + "…"}
		}
	}
	return message{text}
}
