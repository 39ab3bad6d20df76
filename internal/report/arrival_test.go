package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
)

func TestTimelineShowsLateArrivals(t *testing.T) {
	datagram := func(text string, at, end time.Duration, fault event.Event) *event.Event {
		return &event.Event{
			Kind: event.Packet, Proto: "udp", Host: "a", To: "b", Size: 1, Text: text, Fate: event.Delivered,
			At: at, End: end, Impaired: fault.Impaired, Copy: fault.Copy,
		}
	}
	var plain event.Event
	original := datagram("lock", 1, 2, event.Event{Impaired: event.Duplicated})
	for want, first := range map[string][]*event.Event{
		"lock|unlock|fails":                                     {datagram("lock", 1, 2, plain)},
		"lock|unlock|lock arrives|fails":                        {datagram("lock", 1, 9, plain)},
		"lock: delayed|unlock|lock arrives|fails":               {datagram("lock", 1, 9, event.Event{Impaired: event.Delayed})},
		"lock: delayed|unlock|fails":                            {datagram("lock", 1, 10, event.Event{Impaired: event.Delayed})},
		"lock: duplicated|unlock|lock: duplicate arrives|fails": {original, datagram("lock", 1, 9, event.Event{Copy: true})},
	} {
		events := slices.Concat(first, []*event.Event{datagram("unlock", 3, 4, plain), {Kind: event.Check, At: 9, Text: "x"}})
		d := Account{Run: &event.Run{Events: events}, Timeline: slices.Clone(events)}
		slices.Reverse(d.Timeline) // the failure comes first
		var got []string
		for _, row := range d.rows(len(events)) {
			got = append(got, strings.TrimSpace(row[strings.LastIndex(row, "  "):]))
		}
		if strings.Join(got, "|") != want {
			t.Errorf("got the rows %q, want %s", got, want)
		}
	}
}
