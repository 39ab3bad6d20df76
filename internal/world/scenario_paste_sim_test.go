//go:build dst

package world_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/world/bench"
	"github.com/dstkit/dst/sched"
)

// A report vouches for its lines by a run with Input.Paste, so that must be the run that they give.
func TestPasteEqualsPastedLines(t *testing.T) {
	defer sched.Rest()
	type lines func(w *dst.World, s *dst.Scenario)
	for fault, paste := range map[string]lines{
		"do reset":        func(_ *dst.World, s *dst.Scenario) { s.Reset() },
		"do delay for 1s": func(_ *dst.World, s *dst.Scenario) { s.Delay(time.Second) },
		"later 1ms do crash on b for 1s": func(_ *dst.World, s *dst.Scenario) {
			s.Later(time.Millisecond).Crash().On("b").For(time.Second)
		},
		"do partition links b>a,a>b for 1s": func(_ *dst.World, s *dst.Scenario) { s.Partition("b").For(time.Second) },
		"do partition links b>a for 1s": func(w *dst.World, s *dst.Scenario) {
			s.Do(func() { w.Net().Cut("b", "a"); time.AfterFunc(time.Second, w.Net().Heal) })
		},
		"do unplug on b for 1s": func(w *dst.World, s *dst.Scenario) {
			s.Do(func() { w.Net().Down("b"); time.AfterFunc(time.Second, w.Net().Heal) })
		},
		"do move on b for 1s": func(w *dst.World, s *dst.Scenario) {
			s.Do(func() { h := w.Host("b"); h.Crash(); h.ChangeAddr(); time.AfterFunc(time.Second, h.Restart) })
		},
	} {
		step, err := point.ParseStep(fmt.Sprintf(`before a sends request "GET /" to b nth 2 %s as "any"`, fault))
		if err != nil {
			t.Fatal(err)
		}
		for seed := range uint64(3) {
			got := bench.Trial(func(w *dst.World) {
				pollUnder(w, func() func() { return w.Chaos(dst.Chaos{}).Wait })
			}, seed, trial.Request{Input: trial.Input{Paste: &point.Script{Scenario: point.Scenario{Steps: []point.Step{step}}}}})
			want := bench.Trial(func(w *dst.World) {
				pollUnder(w, func() func() {
					s := w.At(w.Host("a").BeforeRequest("GET /").To("b").Nth(2))
					paste(w, s)
					return s.Wait
				})
			}, seed, trial.Request{})
			if got.Fingerprint() != want.Fingerprint() || got.Failed() {
				t.Errorf("%s, seed %d: got fingerprint %#x and failures %v, want %#x", fault, seed, got.Fingerprint(), got.Failures, want.Fingerprint())
			}
		}
	}
}

func pollUnder(w *dst.World, faults func() (wait func())) {
	w.Host("b", func() error { return (&http.Server{ReadHeaderTimeout: time.Minute}).ListenAndServe() }).WaitTCP(80)
	wait := faults()
	w.Host("a").Do(func() {
		for range 4 {
			if resp, err := (&http.Client{Timeout: time.Second}).Get("http://b/"); err == nil {
				_ = resp.Body.Close()
			}
			time.Sleep(time.Second / 2)
		}
	})
	wait()
}
