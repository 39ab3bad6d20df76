package shrink

import (
	"slices"

	"github.com/dstkit/dst/internal/base/calls"
)

// FewestCalls returns few and simple calls for which fails is true, as it is for the whole list. The
// result is the last list for which it has returned true.
func FewestCalls(list []calls.Call, fails func([]calls.Call) bool) []calls.Call {
	r := &callReducer{list: list, fails: fails}
	if len(list) == 0 || r.try(nil) {
		return nil
	}
	const repetitions = 2000 // a run has so many calls only if a check has repeated its workload
	isShort := r.keepLastOperation() || len(list) > repetitions && r.repeatEachMethod()
	if !isShort {
		r.removeMethods()
	}
	if !r.removeCalls(Few) {
		r.repeatEachMethod()
		r.removeCalls(len(r.list))
	}
	if len(r.list) <= FewCalls {
		r.shareResults()
		r.simplifyArguments()
		r.removeCalls(len(r.list)) // a call may have been needed only for its result
	}
	return r.list
}

// A callReducer holds the smallest list of calls that has failed.
type callReducer struct {
	list  []calls.Call
	fails func([]calls.Call) bool
}

func (r *callReducer) try(list []calls.Call, _ ...[]calls.Call) bool {
	if !r.fails(list) {
		return false
	}
	r.list = list
	return true
}

// selectCalls returns some calls of a list, with the earlier ones whose results they use.
func selectCalls(list []calls.Call, selects func(i int) bool) []calls.Call {
	var selected []calls.Call
	used := map[string]bool{}
	for i, c := range slices.Backward(list) {
		isUsed := slices.ContainsFunc(c.Results, func(variable string) bool { return used[variable] })
		if !selects(i) && !isUsed {
			continue
		}
		selected = append(selected, c)
		for _, variable := range c.Uses() {
			used[variable] = true
		}
	}
	slices.Reverse(selected)
	return selected
}

// keepLastOperation saves most reruns for a crash that one call causes at once.
func (r *callReducer) keepLastOperation() bool {
	last := r.list[len(r.list)-1].Operation
	return r.try(selectCalls(r.list, func(i int) bool { return r.list[i].Operation == last }))
}

// removeMethods removes all calls of a method at once. That keeps the chances of a race among the others.
func (r *callReducer) removeMethods() {
	all := r.list
	var methods []string // by their last calls
	for _, c := range slices.Backward(all) {
		if !slices.Contains(methods, c.Method) {
			methods = slices.Insert(methods, 0, c.Method)
		}
	}
	only := func(kept []string) []calls.Call {
		return selectCalls(all, func(i int) bool { return slices.Contains(kept, all[i].Method) })
	}
	bisect(methods, len(methods), 1, only, r.try)
}

// removeCalls removes single calls. It gives up, and returns false, if more than most are needed.
func (r *callReducer) removeCalls(most int) bool {
	all := r.list
	indexes := make([]int, len(all))
	for i := range indexes {
		indexes[i] = i
	}
	only := func(kept []int) []calls.Call {
		return selectCalls(all, func(i int) bool { return slices.Contains(kept, i) })
	}
	_, ok := bisect(indexes, most, 1, only, r.try)
	return ok
}

// repeatEachMethod lets every operation make one call of each method, for a failure that needs many,
// such as a growing leak.
func (r *callReducer) repeatEachMethod() bool {
	all := r.list
	repeated := selectCalls(all, func(i int) bool {
		return i == slices.IndexFunc(all, func(c calls.Call) bool { return c.Method == all[i].Method })
	})
	for i := range repeated {
		repeated[i].Operation = calls.Every
	}
	return len(repeated) < len(all) && r.try(repeated)
}

// shareResults lets the users of a call's results use those of the first call of its method instead.
func (r *callReducer) shareResults() {
	for i, later := range r.list {
		first := r.list[slices.IndexFunc(r.list, func(c calls.Call) bool { return c.Method == later.Method })]
		rename := func(variable string) string {
			if k := slices.Index(later.Results, variable); 0 <= k && k < len(first.Results) {
				return first.Results[k]
			}
			return variable
		}
		list := slices.Clone(r.list)
		isChanged := false
		for j := i + 1; j < len(list); j++ {
			list[j].Receiver = rename(list[j].Receiver)
			list[j].Args = calls.Rename(list[j].Args, rename)
			isChanged = isChanged || !slices.Equal(list[j].Uses(), r.list[j].Uses())
		}
		if isChanged {
			r.try(list)
		}
	}
}

func (r *callReducer) simplifyArguments() {
	for i := range r.list {
		simplifyEach(r.list[i].Args, func(args []calls.Value) bool {
			list := slices.Clone(r.list)
			list[i].Args = args
			return r.try(list)
		})
	}
}

// simplifyEach returns values for which fails is true, with each as simple as it can be.
func simplifyEach(values []calls.Value, fails func([]calls.Value) bool) []calls.Value {
	for i := range values {
		with := func(v calls.Value) []calls.Value {
			list := slices.Clone(values)
			list[i] = v
			return list
		}
		values = with(simplify(values[i], func(v calls.Value) bool { return fails(with(v)) }))
	}
	return values
}

// simplify returns a value for which fails is true. It never makes an argument nil.
func simplify(v calls.Value, fails func(calls.Value) bool) calls.Value {
	for _, simpler := range v.Simpler() {
		simpler.Key = v.Key
		if fails(simpler) {
			return simpler
		}
	}
	with := func(elements []calls.Value) calls.Value {
		other := v
		other.Elements = elements
		return other
	}
	if v.Kind == calls.Composite {
		holds := func(other calls.Value, _ ...calls.Value) bool { return fails(other) }
		v.Elements, _ = bisect(v.Elements, len(v.Elements), 1, with, holds)
	}
	return with(simplifyEach(v.Elements, func(elements []calls.Value) bool { return fails(with(elements)) }))
}
