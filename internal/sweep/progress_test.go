package sweep

import (
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/sweep/artifact"
)

func TestProgressText(t *testing.T) {
	s := New(Plan{Test: artifact.Test{Name: "TestA"}, Seeds: Seeds{{Lo: 1, Hi: 1000}}})
	s.Done = 250
	s.Failed = []uint64{7, 9}
	began := time.Unix(1000, 0)
	p := progress{began: began, ran: 200}
	const want = "TestA: 250 of 1000 seeds, 2 failed, 20 a second, 37s left"
	if got := p.text(s, began.Add(10*time.Second)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	const fast = "TestA: 250 of 1000 seeds, 2 failed, 20000 a second, 0s left"
	if got := p.text(s, began.Add(10*time.Millisecond)); got != fast {
		t.Errorf("got %s, want %s", got, fast)
	}
}

func TestProgressKeepsLogShort(t *testing.T) {
	began := time.Unix(1000, 0)
	p := progress{began: began, last: began}
	var got []int
	for second := range 1000 {
		if now := began.Add(time.Duration(second) * time.Second); p.logIsDue(now) {
			p.last = now
			got = append(got, second)
		}
	}
	if want := []int{10, 30, 90, 270, 570, 870}; !slices.Equal(got, want) {
		t.Errorf("got lines at seconds %v, want %v", got, want)
	}
}
