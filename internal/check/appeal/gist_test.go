package appeal

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestGistKeepsLimit(t *testing.T) {
	const first = "host db exceeded the processes limit of 1000; raise it with DST_LIMITS=processes=2000"
	if got := gist(&event.Failure{Kind: event.Runaway, Message: first + "\nby host"}); got != first {
		t.Errorf("got %q", got)
	}
}
