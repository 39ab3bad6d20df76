// Package effect finds, for each function, the chain of calls by which it reaches something
// that makes a program differ from run to run: the wall clock, randomness of
// the process, other programs, and so on. It reports nothing; the passes do.
//
// # Facts
//
// Each package exports one fact, with one chain for each function and [Kind].
// So facts stay small however large the graph of packages is. A package sees
// the facts of those that it imports directly, whatever the driver.
//
// # The standard library
//
// The packages of std have facts like any others, with two exceptions. Chains end at the
// functions that [Source] knows. And packages that do IO (net, os, log, …) have no facts: nearly
// all of their functions read the clock somewhere, so every line that does IO would be reported.
package effect
