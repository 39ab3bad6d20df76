//go:build dst

package dst_test

import (
	"testing"

	"github.com/dstkit/dst"
)

// The examples of the documentation, which plain builds compile, are tests that pass.
func TestExamples(t *testing.T) {
	for _, e := range []struct {
		name string
		body func(*dst.World)
	}{{"Run", neverBack}, {"names", moves}, {"World_Program", converts}, {"World_Clocks", disagree},
		{"World_HTTPS", callsAPI}, {"Host_Clients", servesFiles}} {
		t.Run(e.name, func(t *testing.T) { dst.Run(t, e.body, dst.Seeds(20)) })
	}
}
