// Package antithesis reads the output of the Antithesis SDK for Go, without importing the SDK.
package antithesis

import (
	"encoding/json"
	"strings"

	"github.com/dstkit/dst/internal/probing"
)

// Variable names the file to which the SDK writes, as lines of JSON.
const Variable = "ANTITHESIS_SDK_LOCAL_OUTPUT"

// An Assertion is the SDK's record of the first time that an assertion was true, or false.
type Assertion struct {
	Location struct {
		File string `json:"file"`
		Line int    `json:"begin_line"`
	} `json:"location"`
	Type      string          `json:"assert_type"`
	Display   string          `json:"display_type"`
	Message   string          `json:"message"`
	Hit       bool            `json:"hit"` // false if the record only declares the assertion
	MustHit   bool            `json:"must_hit"`
	Condition bool            `json:"condition"`
	Details   json.RawMessage `json:"details"`
}

// Kind returns the kind of probe that corresponds to a.
func (a *Assertion) Kind() (kind probing.Kind, known bool) {
	switch a.Type {
	case "always":
		return probing.Always, true
	case "sometimes":
		return probing.Sometimes, true
	case "reachability":
		if a.MustHit {
			return probing.Reached, true
		}
		return probing.Unreachable, true
	}
	return 0, false
}

// AboutBuild reports whether a is the SDK's own complaint about a build without cgo.
func (a *Assertion) AboutBuild() bool {
	return a.Location.File == "" && strings.Contains(a.Message, "CGO")
}
