// Package chaos injects the random faults of dst.World.Chaos into a [World].
//
// A fault follows from the seed and its index, not from earlier faults, so a rerun can omit one and
// keep the rest. Saved failures depend on the order of draws and on the strings hashed into keys.
//
// Everything runs in kernel context, except [Engine.Run], [Engine.Wait] and [Engine.Stop].
package chaos
