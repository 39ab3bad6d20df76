package diagnose

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestPlaceNamesTheUsersCaller(t *testing.T) {
	read := event.Frame{Function: "example.com/driver.read", File: "/mod/driver@v1.0.0/read.go", Line: 1}
	query := event.Frame{Function: "example.com/driver.Query", File: "/mod/driver@v1.0.0/query.go", Line: 2}
	own := event.Frame{Function: "example.com/shop.TestOrder", File: "/shop/order_test.go", Line: 3}
	for _, c := range []struct {
		stack []event.Frame
		want  string
	}{
		{[]event.Frame{read}, "driver.read at example.com/driver/read.go:1"},
		{[]event.Frame{read, query}, "driver.read at example.com/driver/read.go:1 (from example.com/driver/query.go:2)"},
		{[]event.Frame{read, query, own}, "driver.read at example.com/driver/read.go:1 (from order_test.go:3)"},
	} {
		if got := placeOf(c.stack); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
