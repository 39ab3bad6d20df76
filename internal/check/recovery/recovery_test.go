package recovery

import (
	"slices"
	"testing"
)

func TestLasting(t *testing.T) {
	usual := Errors{ErrorOf("pay", "alice has no funds"): true, ErrorOf("pay", "order 17: Bad Request"): true}
	pipe := Errors{ErrorOf("pay", "port 4001: broken pipe"): true}
	for _, c := range []struct {
		op, message string
		earlier     []Errors
		want        bool
	}{
		{"pay", "order 18: Bad Request", nil, false},
		{"pay", "bob has no funds", nil, false},
		{"refund", "alice has no funds", nil, true},
		{"pay", "order 18: Service Unavailable", nil, true},
		{"pay", "port 4002: broken pipe", []Errors{{}}, true},
		{"pay", "port 4002: broken pipe", []Errors{{}, pipe}, true},
		{"pay", "timeout", []Errors{pipe, pipe}, false},
	} {
		if got := Lasting(ErrorOf(c.op, c.message), usual, c.earlier); got != c.want {
			t.Errorf("%s fails with %q after %v: got %v, want %v", c.op, c.message, c.earlier, got, c.want)
		}
	}
}

var busy = ErrorOf("get", "busy")

func ofTen(failures int) (b Batch) {
	for i := range 10 {
		b = append(b, Call{busy, i < failures})
	}
	return b
}

func TestRepairedAndFading(t *testing.T) {
	for _, c := range []struct {
		before, after   int // failures
		repaired, fades bool
	}{{4, 0, true, true}, {1, 0, false, true}, {4, 1, false, true}, {4, 3, false, false}} {
		before, after := ofTen(c.before), ofTen(c.after)
		s := before.Symptoms()[0]
		if repaired, fades := s.Repaired(after), s.Fades(before, after); repaired != c.repaired || fades != c.fades {
			t.Errorf("%+v: got repaired %v, fades %v", c, repaired, fades)
		}
	}
}

func TestUsualErrorBecomesFrequent(t *testing.T) {
	for _, c := range []struct {
		without, with int // failures, without and with faults
		want          bool
	}{{2, 6, true}, {2, 5, false}, {3, 6, false}} {
		usual := Errors{busy: true}
		ofTen(c.without).AddFrequent(usual)
		got := slices.ContainsFunc(ofTen(c.with).Symptoms(), func(s Symptom) bool { return Lasting(s.Error, usual, nil) })
		if got != c.want {
			t.Errorf("%d failures instead of %d: got a symptom: %v, want %v", c.with, c.without, got, c.want)
		}
	}
}
