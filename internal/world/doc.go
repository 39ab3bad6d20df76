// Package world is the machinery beneath package dst: it boots hosts, loads their programs, connects
// them with the faults and the checks, and records their failures.
//
// Package dst defines its World, Host and other types as those of this package, and documents the
// methods and functions that have the same names in both. The others serve dst's own packages, such as
// cluster and simpostgres, which reach them by a conversion:
//
//	(*world.Host)(h).LastExit()
//
// Unless their comments say otherwise, exported methods are called outside of kernel context.
package world
