package panics

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestBelowLogger(t *testing.T) {
	for _, c := range []struct {
		stack string // a directory and a function for each frame
		want  string
	}{
		{"log@v1/core:core.Write log@v1:log.(*L).log log@v1:log.(*L).Panicf app:app.apply app:app.run", "app.apply"},
		{"log@v1:log.(*L).Panic.func1 log@v1:log.(*E).msg log@v1:log.(*E).Msg app:app.apply", "app.apply"},
		{"log@v1:app.apply.(*L).Panic.1 log@v1:log.(*E).Msg app:app.apply", "app.apply"},
		{"log@v1:log.Panic app:app.(*logger).Panicf app:app.fatalf app:app.apply", "app.apply"},
		{"raft@v1:raft.(*Logger).Panicf raft@v1:raft.commitTo app:app.run", "raft.commitTo"},
		{"app:app.T.String log@v1:log.Panicf app:app.apply", "app.T.String"},
		{"app:app.handle app:app.PanicHandler.func1 app:app.serve", "app.handle"},
		{"app:app.fatal", "app.fatal"},
	} {
		var stack []event.Frame
		for frame := range strings.FieldsSeq(c.stack) {
			dir, function, _ := strings.Cut(frame, ":")
			stack = append(stack, event.Frame{Function: function, File: "/" + dir + "/x.go"})
		}
		if got := belowLogger(stack)[0].Function; got != c.want {
			t.Errorf("%s: got %s, want %s", c.stack, got, c.want)
		}
	}
}
