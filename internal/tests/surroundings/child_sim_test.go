//go:build dst

package surroundings

import (
	"testing"

	"github.com/dstkit/dst/internal/tests/child"
)

// TestChild is what other tests run in a process of its own.
func TestChild(t *testing.T) { child.Main(t) }
