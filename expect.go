package dst

import (
	"fmt"
	"regexp"
)

// ExpectFailure makes a test pass only if it finds a failure that matches the regular expression
// pattern. Use it to show that a test detects a planted bug, or to keep a reproduction of a bug
// that is not fixed yet:
//
//	dst.Run(t, withoutFsync, dst.Seeds(200), dst.ExpectFailure("acknowledged write .* is missing"))
//
// The pattern is matched against the message of each seed's first failure; for t.Error and t.Fatal,
// that is what the seed logged. The test fails if no seed matches, or if a seed fails in another
// way. A data race, a crash of the test process and a difference between two runs of a seed always
// fail the test.
//
// Run stops at the first match, and explains it under go test -v. When seeds are requested with
// -dst.seed or -dst.seeds, it runs all of them, explains the first match and counts the others.
// The seeds are not divided among shards, since one shard's seeds may have no match: each shard
// stops at the first match instead. Nothing is saved in testdata.
//
// ExpectFailure panics if pattern does not compile. [Fuzz] does not accept it.
func ExpectFailure(pattern string) Option {
	re, err := regexp.Compile(pattern)
	if err != nil {
		panic(fmt.Sprintf("dst: ExpectFailure(%q): %v; use regexp.QuoteMeta to match literal text", pattern, err))
	}
	return func(c *config) { c.harness.Expect = re }
}
