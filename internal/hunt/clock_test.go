package hunt

import (
	"testing"
	"testing/synctest"
	"time"
)

//dst:ignore wallclock the time is that of a bubble
func TestTimeoutExcludesPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c clock
		start := time.Now()
		ctx, cancel := c.withTimeout(t.Context(), time.Minute)
		defer cancel()
		time.Sleep(time.Second)
		first := c.pause()
		time.Sleep(time.Hour)
		second := c.pause()
		first()
		time.Sleep(time.Hour)
		second()
		want := start.Add(2*time.Hour + time.Minute)
		if got, _ := ctx.Deadline(); !got.Equal(want) {
			t.Errorf("deadline after %v, want %v", got.Sub(start), want.Sub(start))
		}
		if <-ctx.Done(); !time.Now().Equal(want) {
			t.Errorf("ended after %v, want %v", time.Since(start), want.Sub(start))
		}
	})
}
