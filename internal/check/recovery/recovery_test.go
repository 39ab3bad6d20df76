package recovery

import (
	"slices"
	"testing"
)

// errorsOf returns the errors of an operation, each of which has occurred n times.
func errorsOf(n int, messages ...string) Errors {
	set := Errors{}
	for _, message := range messages {
		set[ErrorOf("pay", message)] = n
	}
	return set
}

func TestLasting(t *testing.T) {
	pipe := errorsOf(1, "port 4001: broken pipe")
	for name, c := range map[string]struct {
		usual   Errors
		message string
		times   int
		earlier []Errors
		want    bool
	}{
		"a unique ID":           {errorsOf(1, "order 17: Bad Request"), "order 18: Bad Request", 1, nil, false},
		"a unique port":         {errorsOf(1, "read 10.0.0.2:4001: busy", "read 10.0.0.2:4002: busy"), "read 10.0.0.2:5003: busy", 1, nil, false},
		"a name":                {errorsOf(1, "ann has no funds", "joe has no funds"), "bob has no funds", 1, nil, false},
		"another status":        {errorsOf(20, "unexpected status 404"), "unexpected status 502", 5, nil, true},
		"a fifth status":        {errorsOf(9, "status 400", "status 401", "status 404", "status 409"), "status 502", 5, nil, true},
		"a status beside an ID": {errorsOf(1, "order 1: 404", "order 2: 404", "order 3: 404", "order 4: 404"), "order 5: 502", 1, nil, true},
		"another quoted error":  {errorsOf(20, `it says "not found"`), `it says "disk full"`, 5, nil, true},
		"another text":          {errorsOf(1, "order 17: Bad Request"), "order 18: Service Unavailable", 1, nil, true},
		"without spaces":        {errorsOf(1, "订单7不存在", "订单8不存在"), "订单9被重复扣款", 1, nil, true},
		"likewise, an ID":       {errorsOf(1, "订单7不存在", "订单8不存在"), "订单9不存在", 1, nil, false},
		"the second batch":      {nil, "port 4002: broken pipe", 1, []Errors{{}}, true},
		"it recurs":             {nil, "port 4002: broken pipe", 1, []Errors{{}, pipe}, true},
		"it does not recur":     {nil, "timeout", 1, []Errors{pipe, pipe}, false},
	} {
		classes := ClassesOf(append(c.earlier, c.usual, errorsOf(c.times, c.message))...)
		s := Batch{{ErrorOf("pay", c.message), true}}.Symptoms(classes)[0]
		if got := s.Lasting(c.usual, c.earlier); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestErrorsOfAnotherOperationAreNotUsual(t *testing.T) {
	usual := errorsOf(1, "no funds")
	if ClassesOf(usual).Has(usual, ErrorOf("refund", "no funds")) {
		t.Error("an error of pay excuses one of refund")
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
		s := before.Symptoms(ClassesOf())[0]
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
		usual := Errors{busy: 1}
		ofTen(c.without).AddFrequent(usual)
		got := slices.ContainsFunc(ofTen(c.with).Symptoms(ClassesOf(usual)), func(s Symptom) bool { return s.Lasting(usual, nil) })
		if got != c.want {
			t.Errorf("%d failures instead of %d: got a symptom: %v, want %v", c.with, c.without, got, c.want)
		}
	}
}
