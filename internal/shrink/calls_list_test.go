package shrink_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/shrink"
)

// workload returns operations that each create a session, and call Get, Put or Delete with it.
func workload(operations int) []calls.Call {
	var list []calls.Call
	for id := 1; id <= operations; id++ {
		session := fmt.Sprint("v", id)
		request := calls.Value{Kind: calls.Composite, Text: "&Request", Elements: []calls.Value{
			{Key: "Session", Kind: calls.Reference, Text: session, Path: ".ID"},
			{Key: "Limit", Text: "24"},
			{Key: "Reason", Text: `"k1"`},
		}}
		list = append(list,
			calls.Call{Operation: id, Results: []string{session}, Receiver: calls.Client, Method: "Create"},
			calls.Call{Operation: id, Receiver: calls.Client, Method: []string{"Get", "Put", "Delete"}[id%3], Args: []calls.Value{request}},
		)
	}
	return list
}

func sourceOf(list []calls.Call) string { return (&calls.Script{Calls: list}).String() }

func TestFewestCallsSharesResultsAndSimplifies(t *testing.T) {
	// It needs a Put with a limit, and a later Delete, each with a session that exists.
	fails := func(list []calls.Call) bool {
		var sessions []string
		hasPut := false
		for _, c := range list {
			sessions = append(sessions, c.Results...)
			hasSession := slices.ContainsFunc(c.Uses(), func(v string) bool { return slices.Contains(sessions, v) })
			hasLimit := strings.Contains(c.String(), "Limit") && !strings.Contains(c.String(), "Limit: 0")
			hasPut = hasPut || c.Method == "Put" && hasSession && hasLimit
			if hasPut && c.Method == "Delete" && hasSession {
				return true
			}
		}
		return false
	}
	const want = `call 1: v1 := client.Create()
call 1: client.Put(&Request{Session: v1.ID, Limit: 1})
call 2: client.Delete(&Request{Session: v1.ID})
`
	if got := sourceOf(shrink.FewestCalls(workload(100), fails)); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func TestFewestCallsRepeatsWhatALeakNeeds(t *testing.T) {
	fails := func(list []calls.Call) bool {
		puts := slices.DeleteFunc(slices.Clone(list), func(c calls.Call) bool { return c.Method != "Put" })
		return len(puts) >= 25 || len(puts) > 0 && puts[0].Operation == calls.Every
	}
	const want = "call 0: client.Put(&Request{})\n"
	if got := sourceOf(shrink.FewestCalls(workload(100), fails)); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}
