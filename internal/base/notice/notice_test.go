package notice

import (
	"strings"
	"testing"
)

func TestHostsAreMerged(t *testing.T) {
	var tallies Tallies
	tallies.AddSeed(3, List{StopOnBadDisk.With(Host("a")), StopOnBadDisk.With(Host("b")), CrashLoop.With(Host("a"))})
	tallies.AddSeed(7, List{StopOnBadDisk.With(Host("c")).Detailed("EIO\nin the log"), StopOnBadDisk.With(Host("a"))})

	const want = "in 2 seeds, host a failed to stop after a fault of its disk, which does not fail the seed (-dst.seed=3) [stop-on-bad-disk]\n" +
		"likewise on b and c\n" +
		"seed 7: EIO"
	if len(tallies) != 2 || tallies[0].Text() != want {
		t.Errorf("got %d tallies, the first:\n%s\nwant 2, the first:\n%s", len(tallies), tallies[0].Text(), want)
	}
}

func TestOtherDifferencesAreKept(t *testing.T) {
	var tallies Tallies
	tallies.AddSeed(1, List{StoppedServing.With(Host("a"), "main returned"), StoppedServing.With(Host("b"), "exit status 0")})
	if len(tallies) != 2 {
		t.Errorf("got %d tallies, want 2", len(tallies))
	}
}

func TestDetailsDifferInMoreThanNumbers(t *testing.T) {
	var list List
	for _, detail := range []string{"port 4001 is taken", "port 4002 is taken", "the disk is full"} {
		list.Add(NodeRevived.With().Detailed(detail))
	}
	if len(list) != 2 {
		t.Errorf("got %v, want the first and the last", list)
	}
}

func TestPolicy(t *testing.T) {
	for _, tt := range []struct {
		list string
		kind *Kind
		want Action
	}{
		{"", LateError, Show},
		{"late-error=fail", LateError, Fail},
		{"late-error=fail", LateFailure, Show},
		{"all=fail", LateError, Fail},
		{"all=fail", Shard, Show},
		{"all=fail", NotSimulated, Show},
		{"all=hide", Shard, Hide},
		{"shard=fail", Shard, Fail},
		{" late-error = show, all=fail,", LateError, Show},
	} {
		p, err := ParsePolicy(tt.list)
		if got := p.Action(tt.kind.ID); err != nil || got != tt.want {
			t.Errorf("%q, for %s: got %s, %v; want %s", tt.list, tt.kind.ID, got, err, tt.want)
		}
	}
}

func TestInvalidPolicy(t *testing.T) {
	for list, want := range map[string]string{
		"late=fail":  `found "late"; dst help notices`,
		"fail":       `found "fail"; dst help notices`,
		"shard":      `expected shard=fail, shard=hide or shard=show, found "shard"`,
		"shard=quit": `found "shard=quit"`,
	} {
		_, err := ParsePolicy(list)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got the error %v, want %s", list, err, want)
		}
	}
}
