package cluster

// A round is a series of calls that all have to succeed. It resumes at the call that has failed, since
// on a lossy network a long series hardly ever succeeds in one go.
type round struct {
	next     int
	farthest int
}

// newRounds returns a round for each node.
func newRounds(nodes []*Node) map[*Node]*round {
	rounds := map[*Node]*round{}
	for _, m := range nodes {
		rounds[m] = new(round)
	}
	return rounds
}

// A progressError ends a round that has got farther than ever before.
type progressError struct{ error }

func (e progressError) Unwrap() error { return e.error }

// run makes those of n calls that remain. Once all have succeeded, the round begins again.
func (r *round) run(n int, call func(i int) error) error {
	before := r.farthest
	for ; r.next < n; r.next++ {
		r.farthest = max(r.farthest, r.next)
		err := call(r.next)
		switch {
		case err == nil:
			continue
		case r.farthest > before:
			return progressError{err}
		}
		return err
	}
	r.next = 0
	return nil
}
