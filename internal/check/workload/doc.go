// Package workload runs the clients of dst.Host.Clients, and the experiments of the ready-made checks.
//
//	warm up > load and faults > heal > Returns, Recovers > the body returns > hosts come back > NoLeaks > oracles > Stops
//
// The rules that judge what an experiment has seen are pure functions, in the packages leaks,
// recovery and life. A failure that an experiment itself may have caused gets an appeal: see [Terms].
package workload
