package event

import (
	"runtime/debug"
	"testing"

	"github.com/dstkit/dst/internal/base/linked"
)

func TestPath(t *testing.T) {
	for want, f := range map[string]Frame{
		"lib/pq/conn.go:7":              {"github.com/lib/pq.(*conn).recv", "/go/pkg/mod/github.com/lib/pq@v1.10.9/conn.go", 7},
		"IBM/sarama/mocks/a.go:7":       {"other.F.func1", "/go/pkg/mod/github.com/!i!b!m/sarama@v1.0.0/mocks/a.go", 7},
		"gopkg.in/yaml.v3/decode.go:7":  {"gopkg.in/yaml%2ev3.parse", "/src/vendor/gopkg.in/yaml.v3/decode.go", 7},
		"orders/handlers/command.go:7":  {dst + "/orders/handlers.Do", "/src/orders/handlers/command.go", 7},
		"baskets/handlers/command.go:7": {dst + "/baskets/handlers.Do", "/src/baskets/handlers/command.go", 7},
		"cmd/api/main.go:7":             {"main.run", "/src/cmd/api/main.go", 7},
		"frame.go:7":                    {dst + "/internal/event.FrameOf", "/src/internal/event/frame.go", 7},
		"sim_test.go:7":                 {"example.com/m_test.TestX", "/src/sim_test.go", 7},
		"":                              {},
	} {
		if got := f.Path(); got != want {
			t.Errorf("%+v: got %q, want %q", f, got, want)
		}
	}
}

// The directories above a program's module are not a part of its paths.
func TestPathInProgram(t *testing.T) {
	defer func(programs []*linked.Program) { linked.Programs = programs }(linked.Programs)
	build := &debug.BuildInfo{Main: debug.Module{Path: "example.com/bank"}}
	linked.Programs = []*linked.Program{
		{Path: "example.com/bank", Build: build},
		{Path: "example.com/bank/worker", Build: build},
		{Path: "example.com/bank/tools/cmd/worker", Build: build},
	}
	for _, want := range []string{"main.go", "worker/main.go", "tools/cmd/worker/main.go"} {
		if got := (Frame{"main.run", "/home/ann/checkout/" + want, 7}).ShortFile(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
