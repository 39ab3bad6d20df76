// Package chaos injects the random faults of dst.World.Chaos into a [World].
//
// A fault follows from the seed, its index and what the workload uses, not from earlier faults, so a
// rerun can omit one and keep the rest. Saved failures depend on the order of draws and on the
// strings hashed into keys.
//
// To add a kind, write a draw function such as [pause], add a row to the table of kinds, and name
// its bit in dst.Kinds. A default kind takes a bit from [Reserved].
//
// Everything runs in kernel context, except [Engine.Run], [Engine.Wait] and [Engine.Stop].
package chaos
