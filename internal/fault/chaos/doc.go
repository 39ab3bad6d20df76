// Package chaos injects the random faults of dst.World.Chaos into a [World].
//
// A timed fault follows from the seed, its index and what the workload uses, and an aimed one from
// the seed and a visit of a fault point. Neither depends on earlier faults, so a rerun can omit one
// and keep the rest. For that reason, faults wait for [rounds] or a [sequence] only in a run without
// such a list. A rerun can also take its faults from the steps of a scenario.
//
// [Engine.drawProfile] draws all that a seed decides once, beginning with one of the named [presets].
// The rest of the package reads that [profile]. Times that scale with Until are in span.go.
//
// To add a kind, write a draw function such as [pause] or an [aim], and add a row to the table of
// kinds. All bits of dst.Kinds are in use, so the row shares that of a similar kind, or has a higher
// bit that a field of [Config] selects. Its effects must call [fault.acted], or else a failure that
// needs them cannot be saved as a scenario. A test's own faults become rows in [customKind].
//
// Everything runs in kernel context, except [Engine.Run], [Engine.Wait] and [Engine.Stop].
package chaos
