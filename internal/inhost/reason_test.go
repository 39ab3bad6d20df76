//go:build !dst

// In a simulation build the package links only into tests that its overlay has prepared.

package inhost

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestReason(t *testing.T) {
	at := []event.Frame{{File: "/assert/assert.go", Line: 3}, {File: "/m/a_test.go", Line: 9}}
	for _, tt := range []struct{ output, want string }{
		{"=== RUN   TestA\n    a_test.go:7: logged\n    a_test.go:9: want 2\n    a_test.go:12: logged\n--- FAIL: TestA (0.00s)\nFAIL\n", "a_test.go:9: want 2"},
		{"--- FAIL: TestA (0.00s)\n    a_test.go:7: logged\nFAIL\n", "a_test.go:9: failed without a message"},
		{"=== RUN   TestA\n    a_test.go:9: \n        \tError Trace:\t/m/a_test.go:9\n        \tError:      \tNot equal: \n--- FAIL: TestA (0.00s)\n", "a_test.go:9: Not equal: "},
		{"panic: send on closed channel\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:860 +0x1\nexample.com/m.(*Queue).Put(...)\n\t/src/m/queue.go:21 +0x2\n",
			"queue.go:21: panic: send on closed channel"},
		{"fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 [chan receive]:\nmain.main()\n\t/tmp/_testmain.go:132 +0x1\n\ngoroutine 7 [chan receive]:\nexample.com/m.TestA(0x1)\n\t/m/a_test.go:8 +0x2\n",
			"a_test.go:8: fatal error: all goroutines are asleep - deadlock!"},
		{"=== RUN   TestA\n--- PASS: TestA (0.00s)\nPASS\ngoleak: found unexpected goroutines:\n[…]\n", "after the tests: goleak: found unexpected goroutines:"},
		{"=== RUN   ExampleA\n--- FAIL: ExampleA (0.00s)\ngot:\n1\nwant:\n2\n", "the example's output is not what its comment says"},
		{"=== RUN   TestA\n", "the tests ended with exit status 3"},
	} {
		at := at
		if !strings.Contains(tt.output, "FAIL: TestA") {
			at = nil
		}
		if got := reason(tt.output, at, "/m", errors.New("exit status 3")).Message; got != tt.want {
			t.Errorf("of\n%s\ngot  %q\nwant %q", tt.output, got, tt.want)
		}
	}
	if !skipped("=== RUN   TestA\n--- SKIP: TestA (0.00s)\nPASS\n", false) || skipped("    --- SKIP: TestA/b (0.00s)\n--- PASS: TestA (0.00s)\n", false) {
		t.Error("a test is skipped if all of it is")
	}
}

func TestLeaks(t *testing.T) {
	const stacks = `goroutine 1 [running]:
example.com/m.TestA(0x1)
	/m/a_test.go:7 +0x1

goroutine 7 [chan send]:
example.com/m.(*Queue).run(0x1)
	/m/queue.go:31 +0x1
created by example.com/m.New in goroutine 1
	/m/queue.go:12 +0x1

goroutine 8 [IO wait]:
example.com/m.serve(0x1)
	/m/serve.go:31 +0x1

goroutine 9 [sync.Mutex.Lock, 2 minutes]:
example.com/other.f(0x1)
	/other/f.go:31 +0x1
created by example.com/m.New in goroutine 1
	/m/queue.go:13 +0x1
`
	want := []string{"queue.go:31: chan send", "queue.go:13: sync.Mutex.Lock"}
	if got := leaks(stacks, "/m"); !slices.EqualFunc(got, want, func(f event.Failure, s string) bool { return f.Message == s }) {
		t.Errorf("got %+v, want %q", got, want)
	}
}
