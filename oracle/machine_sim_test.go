//go:build dst

package oracle_test

import (
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// Only a failure at the call itself has a line of the test.
func TestMachineFailsAsItHappens(t *testing.T) {
	for _, c := range []struct {
		guarantee     string
		first, second machineStep
	}{
		{"state machine safety", applies("", 1), func(m *oracle.Machine) { m.Apply(1, "other") }},
		{"apply order", applies("", 1, 2, 3), applies("", 1, 3)},
		{"election safety", leads("", 1), leads("", 1)},
	} {
		t.Run(c.guarantee, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				m := oracle.NewMachine()
				w.Host("a").Do(func() { c.first(m) })
				w.Host("b").Do(func() { c.second(m) })
			}, dst.Seeds(1), dst.ExpectFailure(`_test\.go:\d+: `+c.guarantee+" violated"))
		})
	}
}

func TestMachineAcrossARestart(t *testing.T) {
	replays := func(command string) func(*dst.World) {
		return func(w *dst.World) {
			m := oracle.NewMachine()
			h := w.Host("a")
			h.Do(func() { applies("", 1, 2)(m) })
			h.Boot(nil)
			h.Do(func() { m.Apply(1, command) })
		}
	}
	dst.Run(t, replays("c1"), dst.Seeds(1))
	dst.Run(t, replays("other"), dst.Seeds(1), dst.ExpectFailure("state machine safety violated"))
}

func TestMachineSkipsAtAStart(t *testing.T) {
	type life = []machineStep
	for _, c := range []struct {
		name  string
		lives []life
		skips bool
	}{
		{"resumes", []life{{applies("", 1, 2)}, {applies("", 5)}}, false},
		{"resumes after a partial replay", []life{{applies("", 1, 2)}, {applies("", 1)}, {applies("", 5)}}, false},
		{"snapshot", []life{{applies("", 1)}, {restores(""), applies("", 6)}}, false},
		{"snapshot before the restart", []life{{applies("", 1), restores("")}, {applies("", 6)}}, false},
		{"skips", []life{{applies("", 1)}, {applies("", 5)}}, true},
		{"skips long after a snapshot", []life{{restores(""), applies("", 2)}, {applies("", 6)}}, true},
		{"starts late", []life{{applies("", 2)}}, true},
	} {
		options := []dst.Option{dst.Seeds(1)}
		if c.skips {
			options = append(options, dst.ExpectFailure("skipped a command when it started"))
		}
		for _, order := range []string{"ab", "ba"} {
			t.Run(c.name+"/"+order, func(t *testing.T) {
				lives := map[rune][]life{'a': c.lives, 'b': {{applies("", 1, 2, 5, 6)}}}
				dst.Run(t, func(w *dst.World) {
					m := oracle.NewMachine()
					for _, name := range order {
						for _, steps := range lives[name] {
							w.Host(string(name)).Boot(nil).Do(func() {
								for _, step := range steps {
									step(m)
								}
							})
						}
					}
				}, options...)
			})
		}
	}
}
