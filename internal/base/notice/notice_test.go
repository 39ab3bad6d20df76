package notice

import (
	"strings"
	"testing"
)

func TestHostsAreMerged(t *testing.T) {
	var tallies Tallies
	tallies.AddSeed(3, List{ExitOnBadDisk.With(Host("a")), ExitOnBadDisk.With(Host("b")), LeakNotRepeated.With(Host("a"), "the faults")})
	tallies.AddSeed(7, List{ExitOnBadDisk.With(Host("c")).Detailed("EIO\nin the log"), ExitOnBadDisk.With(Host("a"))})

	const want = "in 2 seeds, host a kept stopping on damaged files or a failing disk, so its recovery was not checked (-dst.seed=3) [exit-on-bad-disk]\n" +
		"likewise on b and c\n" +
		"seed 7: EIO"
	if len(tallies) != 2 || tallies[0].Text() != want {
		t.Errorf("got %d tallies, the first:\n%s\nwant 2, the first:\n%s", len(tallies), tallies[0].Text(), want)
	}
}

func TestOtherDifferencesAreKept(t *testing.T) {
	var tallies Tallies
	tallies.AddSeed(1, List{LeakNotRepeated.With(Host("a"), "the faults"), LeakNotRepeated.With(Host("b"), "the workload")})
	if len(tallies) != 2 {
		t.Errorf("got %d tallies, want 2", len(tallies))
	}
}

func TestDetailsDifferInMoreThanNumbers(t *testing.T) {
	var list List
	for _, detail := range []string{"port 4001 is taken", "port 4002 is taken", "the disk is full"} {
		list.Add(ExitOnBadDisk.With(Host("a")).Detailed(detail))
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
		{"", LeakNotRepeated, Show},
		{"leak-not-repeated=fail", LeakNotRepeated, Fail},
		{"leak-not-repeated=fail", ExitOnBadDisk, Show},
		{"all=fail", LeakNotRepeated, Fail},
		{"all=fail", Shard, Show},
		{"all=fail", NotSimulated, Show},
		{"all=hide", Shard, Hide},
		{"shard=fail", Shard, Fail},
		{" leak-not-repeated = show, all=fail,", LeakNotRepeated, Show},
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
