// Package simrand makes random numbers that follow from a seed.
//
// A test needs no name of this package: it draws from dst.World.Rand and dst.World.Stream. The names that
// package math/rand lacks are the simulator's own.
//
// # Streams
//
// One seed gives many named streams, some of them for each host. They are independent: one more
// draw from a stream does not change what others draw. The scheduler, the network, the
// disks, the clocks and the test's own workload each have one; see [FromStream].
//
// # What a program draws
//
// On a host, the functions of math/rand, math/rand/v2, crypto/rand and hash/maphash follow from
// the seed. So does the order of a map's iteration, and everything that std makes of these, such as
// keys and the names of temporary files.
//
// A number is a hash of the host and its incarnation, the goroutine, the scheduling point that
// the goroutine came to last, and how many numbers it has drawn since. It is not the next one of a
// stream: so if one goroutine draws more or less, others draw the same as before.
//
// Package crypto and those below it generate keys and signatures from the same numbers, whatever
// reader they are given: since Go 1.26 they ask the system's generator.
//
// A generator that a program makes from a seed of its own works as always.
//
// # Drop-in for package math/rand
//
// The package also has every exported name of math/rand, with the same types: code that
// imports it instead mixes freely with code that does not. In a normal build, and in
// one with the tag dst alone, all of these are std's. In a simulation build they are, too: the
// difference is beneath std. The folders v2 and crypto have the drop-ins
// for math/rand/v2 and crypto/rand, since the names of the three collide.
package simrand

//go:generate go run ../internal/dropin/gen
