// Package oracle checks whether the answers that a service gave to its clients are right. A
// test records what clients do, and what they get back. In the end, a model of the service
// decides whether the answers are consistent:
//
//	kv := oracle.NewMap[string, string]()
//	… // in each client
//	err := kv.Put("x", "1", func() error { return c.Put(ctx, "x", "1") })
//	x, err := kv.Get("x", func() (string, error) { return c.Get(ctx, "x") })
//	… // in the end
//	if err := kv.Check(); err != nil {
//		w.Failf("%v", err)
//	}
//
// There are models for a [Register], a [Map], a [Set], a [Queue], a [Lock], a [Log] to
// which clients append, [Counters] and a [Bank]. [Agree] compares states that have to be equal, such
// as those of replicas. [Effects] checks that inserts, jobs, payments or messages are neither lost
// nor repeated, and needs no search. Neither do [Feed], a versioned store with watches, [Machine],
// a replicated state machine, [Store], [Deliveries], [Lease] and [Transactions].
// Package cluster has a ready-made workload for several of these.
//
// # What is checked
//
// Linearizability: each operation must seem to take place at one moment between its call and
// its return. So there has to be an order of all operations in which every answer is right, and
// in which an operation that ended before another was called comes first.
// The work of the search for that order grows in proportion to the length of the history, but
// exponentially with the number of operations that overlap. If all written values are distinct, most
// models need no search, so give each write a value of its own.
//
// # Outcomes
//
// An operation whose function returns nil took place. If it returns an error, the outcome is
// unknown: a request that timed out may have been carried out, may be later, or never. The same is
// true if the function has not returned, because the client crashed. An error made by
// [NotDone] says that the operation did not take place.
//
// # Violations
//
// A [Violation] names the few operations that contradict each other, and no others:
//
//	these operations contradict each other: no order of them explains what clients were told
//	       0.102311s –    0.108822s  user1  put x = 1
//	       0.200147s –    0.204159s  user1  put x = 2
//	       0.310002s –    0.312790s  user2  get x: 1
//	811 other operations play no part in it
//
// If the search takes too long, the error is an [Undecided]: the test fails then, too,
// unless it looks for that.
//
// # Use
//
// Everything may be called on any goroutine of a world, and also in tests
// without the simulator. Recording does not change a run, and does not synchronise goroutines. A
// check does change it, so it belongs at the end. With World.Always, it
// runs whenever something was recorded.
//
// In a world, a violation that an oracle's last check has found fails the seed, even if the test drops
// the error. An oracle that has passed its last check is judged again when the run is over, except for
// effects that are missing and might still come. A sweep of five seeds or more fails if none of them has
// checked the oracle, unless the test has dst.AllowMissed.
package oracle
