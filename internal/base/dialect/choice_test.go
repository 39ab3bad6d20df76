package dialect

import (
	"slices"
	"strings"
	"testing"
)

func TestFromOverridesSeedVariable(t *testing.T) {
	if c := (Choice{Seed: Value{Text: "7"}, From: Value{Text: "50", Flag: true}}); c.OneSeed() {
		t.Error("DST_SEED overrides the flag -from")
	}
}

func TestMove(t *testing.T) {
	type env = map[string]string
	for _, tt := range []struct {
		seed, seeds, from string
		env               env
		want              string // the seeds, or a part of the error
	}{
		{seeds: "10", want: "1-10"},
		{seeds: "10", from: "101", want: "101-110"},
		{seeds: "10", env: env{"DST_FROM": "0"}, want: "0-9"},
		{seeds: "10", from: "101", env: env{"DST_SEED": "7"}, want: "101-110"},
		{seeds: "1", from: "18446744073709551615", want: "18446744073709551615-18446744073709551615"},
		{seeds: "2", from: "18446744073709551615", want: "beyond the largest seed"},
		{seeds: "10", from: "old", want: "-dst.from=old: expected the first seed, or the word new"},
		{seeds: "5-9", from: "101", want: "-dst.from=101 needs a count of seeds, but -dst.seeds=5-9 names them"},
		{env: env{"DST_SEEDS": "5-9", "DST_FROM": "new"}, want: "needs a count of seeds"},
		// Rerun commands.
		{seeds: "5-9", env: env{"DST_FROM": "new"}, want: "5-9"},
		{seed: "7", env: env{"DST_FROM": "new", "DST_SEEDS": "10"}, want: "7-7"},
		{seeds: "kept", from: "new", want: ""},
	} {
		c := Choice{Seed: value("seed", tt.seed, tt.env), Seeds: value("seeds", tt.seeds, tt.env), From: value("from", tt.from, tt.env)}
		seeds, _, err := c.Requested()
		if err != nil {
			t.Fatal(err)
		}
		if seeds, err = c.Move(seeds); err == nil && seeds.String() != tt.want || err != nil && (tt.want == "" || !strings.Contains(err.Error(), tt.want)) {
			t.Errorf("%+v: got %v, %v", tt, seeds, err)
		}
	}
}

func TestNewSeeds(t *testing.T) {
	c := Choice{From: Value{Text: "new"}}
	a, err := c.Move(Count(10))
	b, _ := c.Move(Count(10))
	if err != nil || a.Len() != 10 || a[0].Lo <= 10 || a[0].Hi >= 1<<53 || !slices.Equal(a, b) {
		t.Errorf("got %v and %v, error %v; want the same ten large seeds", a, b, err)
	}
}

func TestDoubtAboutThousandsSeparators(t *testing.T) {
	for list, want := range map[string]bool{
		"2,500":            true,
		"1,234,567":        true,
		"12,34,567":        true,
		"1-2,500":          true,
		"15,19,35,100,102": false,
		"123,45,678":       false,
		"15,19,35,52,63,100,102,104,105,124,148,152": false,
	} {
		_, doubt, err := Choice{Seeds: Value{Text: list}}.Requested()
		if err != nil || (doubt != "") != want {
			t.Errorf("%s: got the doubt %q and the error %v, want a doubt: %t", list, doubt, err, want)
		}
	}
}
