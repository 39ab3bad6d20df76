package dialect

import (
	"slices"
	"strings"
	"testing"
)

func TestParseSeeds(t *testing.T) {
	const top = 1<<64 - 1
	for _, tt := range []struct {
		text string
		want Seeds
	}{
		{"1", Seeds{{1, 1}}},
		{"100", Seeds{{1, 100}}},
		{"0x10", Seeds{{1, 16}}},
		{"9223372036854775808", Seeds{{1, 1 << 63}}}, // counted, not made
		{"5-900", Seeds{{5, 900}}},
		{"0x10-0x20", Seeds{{16, 32}}},
		{"7-7", Seeds{{7, 7}}},
		{"0,1", Seeds{{0, 1}}},
		{"1,7,9", Seeds{{1, 1}, {7, 7}, {9, 9}}},
		{"1-3,9", Seeds{{1, 3}, {9, 9}}},
		{" 9 , 1 - 3 ", Seeds{{1, 3}, {9, 9}}},
		{"1-5,3-8,8,20-30,25", Seeds{{1, 8}, {20, 30}}}, // each once
		{"1-3,4-6", Seeds{{1, 6}}},
		{"18446744073709551615,0-1", Seeds{{0, 1}, {top, top}}},
		{"18446744073709551614-18446744073709551615,18446744073709551615", Seeds{{top - 1, top}}},
	} {
		got, err := ParseSeeds(tt.text)
		if err != nil || !slices.Equal(got, tt.want) {
			t.Errorf("%q: got %v, %v, want %v", tt.text, got, err, tt.want)
		}
	}
}

func TestParseSeedsErrors(t *testing.T) {
	for text, want := range map[string]string{
		"0":                      "expected at least 1 seed",
		"x":                      `"x" is not a number of seeds`,
		"0x":                     `"0x" is not a number of seeds`,
		"1_000":                  `"1_000" is not a number of seeds`,
		"9223372036854775809":    "too many seeds",
		"18446744073709551616":   `"18446744073709551616" is not a number of seeds`,
		"-5":                     `in "-5": "" is not a seed`,
		"5-":                     `in "5-": "" is not a seed`,
		"1,,2":                   "the list has an empty item",
		"1,2,":                   "the list has an empty item",
		"1-2-3":                  `in "1-2-3": "2-3" is not a seed`,
		"1,two":                  `in "two": "two" is not a seed`,
		"9-5":                    `the range "9-5" ends before it begins`,
		"0-18446744073709551615": "too many seeds",
		"0-9223372036854775807,9223372036854775809-18446744073709551615": "too many seeds",
	} {
		got, err := ParseSeeds(text)
		if err == nil {
			t.Errorf("%q: got %v, want an error", text, got)
		} else if !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "5-900") {
			t.Errorf("%q: error %q, want %q and how to write seeds", text, err, want)
		}
	}
}

// value returns a setting from the text of its flag, or else from the environment.
func value(name, text string, env map[string]string) Value {
	if text != "" {
		return Value{Text: text, Source: "-dst." + name + "=" + text, Flag: true}
	}
	name = "DST_" + strings.ToUpper(name)
	return Value{Text: env[name], Source: name + "=" + env[name]}
}

func TestAskedSeeds(t *testing.T) {
	type env = map[string]string
	for _, tt := range []struct {
		seed, seeds string
		env         env
		want        Seeds // nil: nobody asked
		err         string
	}{
		{},
		{seed: "42", want: Seeds{{42, 42}}},
		{seed: "0x2a", want: Seeds{{42, 42}}},
		{seeds: "3", want: Seeds{{1, 3}}},
		{env: env{"DST_SEED": "42"}, want: Seeds{{42, 42}}},
		{env: env{"DST_SEEDS": "2-4"}, want: Seeds{{2, 4}}},
		{env: env{"DST_SEED": "42", "DST_SEEDS": "3"}, want: Seeds{{42, 42}}},
		{seed: "7", env: env{"DST_SEED": "42"}, want: Seeds{{7, 7}}},
		{seeds: "3", env: env{"DST_SEED": "42"}, want: Seeds{{1, 3}}},
		{seed: "7", seeds: "3", want: Seeds{{7, 7}}},
		{seed: "x", err: `-dst.seed=x: "x" is not a seed`},
		{seeds: "1,", err: "-dst.seeds=1,: the list has an empty item"},
		{env: env{"DST_SEED": "1-2"}, err: `DST_SEED=1-2: "1-2" is not a seed`},
		{env: env{"DST_SEEDS": "lots"}, err: `DST_SEEDS=lots: "lots" is not a number of seeds`},
	} {
		got, _, err := Choice{Seed: value("seed", tt.seed, tt.env), Seeds: value("seeds", tt.seeds, tt.env)}.Requested()
		if tt.err != "" {
			if err == nil || !strings.Contains(err.Error(), tt.err) {
				t.Errorf("%+v: got %v, error %v", tt, got, err)
			}
		} else if err != nil || !slices.Equal(got, tt.want) {
			t.Errorf("%+v: got %v, %v", tt, got, err)
		}
	}
}

func TestSetOperations(t *testing.T) {
	const size = 7
	// setOf returns the seeds whose bits are set.
	setOf := func(bits uint64) (s Seeds) {
		for seed := range uint64(size) {
			if bits>>seed&1 == 1 {
				s = s.With(Seeds{{seed, seed}})
			}
		}
		return s
	}
	for a := range uint64(1 << size) {
		if got, want := setOf(a).Upto(3), setOf(a&0b1111).Len(); got != want {
			t.Fatalf("%v has %d seeds up to 3, want %d", setOf(a), got, want)
		}
		for b := range uint64(1 << size) {
			if !slices.Equal(setOf(a).With(setOf(b)), setOf(a|b)) || !slices.Equal(setOf(a).Without(setOf(b)), setOf(a&^b)) {
				t.Fatalf("%v with %v is %v, and without it %v", setOf(a), setOf(b), setOf(a).With(setOf(b)), setOf(a).Without(setOf(b)))
			}
		}
	}
}
