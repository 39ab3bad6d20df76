package sweep

import (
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
}
