//go:build dst

package health

import (
	"context"
	"fmt"
	"testing"

	"github.com/dstkit/dst"
)

// withRefusals returns a test whose operation refuses every third call by design. If it has a bug, a broken
// connection makes it fail for good for every fifth call. Refusal returns the error of both.
func withRefusals(hasBug bool, refusal func(id, status int) error) func(*dst.World) {
	return withResets(dst.Workload{Clients: 1}, func() []dst.Op {
		var l link
		damaged := false
		return []dst.Op{{Name: "get", Do: func(_ context.Context, c dst.Call) error {
			switch {
			case c.ID%3 == 0:
				return refusal(c.ID, 404)
			case c.ID%5 == 0 && damaged:
				return refusal(c.ID, 502)
			}
			err := l.ping(true)
			damaged = damaged || hasBug && err != nil
			return err
		}}}
	})
}

func TestRecoversComparesTheWordsThatDoNotVary(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	for name, refusal := range map[string]func(int, int) error{
		"a status": func(_, status int) error { return fmt.Errorf("unexpected status %d", status) },
		"with IDs": func(id, status int) error {
			return fmt.Errorf("request %q from 10.0.0.2:%d: status %d", fmt.Sprintf("%x", id*0x1e3779b1), 30000+id, status)
		},
		"without spaces": func(id, status int) error { return fmt.Errorf("订单%d的状态是%d", id, status) },
	} {
		t.Run(name+", the bug", func(t *testing.T) { dst.Run(t, withRefusals(true, refusal), dst.ExpectFailure(`still fails.*502`)) })
		t.Run(name+", its twin", func(t *testing.T) { dst.Run(t, withRefusals(false, refusal)) })
	}
}
