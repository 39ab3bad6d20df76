package postgres

import (
	"slices"
	"testing"
)

func TestNewInitdb(t *testing.T) {
	for _, c := range []struct {
		locale, args string
		musl         bool
		collation    string
		words        []string // after the locale
	}{
		{locale: ImageLocale, collation: "en_US"},
		{locale: ImageLocale, musl: true},
		{locale: "C.UTF-8"},
		{locale: "C", args: "--locale de_DE.UTF-8", collation: "de_DE", words: []string{"--locale", "de_DE.UTF-8"}},
		{locale: ImageLocale, args: "--no-locale", words: []string{"--no-locale"}},
		{locale: ImageLocale, args: ` --lc-collate='C' -c "a=it's $1"`, words: []string{"--lc-collate=C", "-c", "a=it's $1"}},
	} {
		if in := NewInitdb(c.locale, c.args, c.musl); in.collation != c.collation || !slices.Equal(in.args[1:], c.words) {
			t.Errorf("%+v: got the collation %q and the arguments %q", c, in.collation, in.args)
		}
	}
}

func TestICUStandsInForMissingSources(t *testing.T) {
	for _, c := range []struct {
		args     string
		compiled bool
		attempts int
	}{{"", true, 1}, {"", false, 2}, {"--locale-provider=builtin", false, 1}, {"--lc-collate=C", false, 1}} {
		in := NewInitdb(ImageLocale, c.args, false)
		in.compiled = c.compiled
		got := in.Attempts()
		if len(got) != c.attempts || slices.Contains(got[0], "--icu-locale=en-US-u-ka-shifted") != (c.attempts == 2) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
