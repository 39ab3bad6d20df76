//go:build dst

package addresses

import (
	"fmt"
	"log/slog"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"text/template"
	"unsafe"

	"github.com/dstkit/dst"
)

func TestPrintedPointersReplay(t *testing.T) {
	page := template.Must(template.New("").Parse("{{range .}}{{.}} {{end}}"))
	replay(t, 3, func(w *dst.World, mirrored bool) string {
		var out strings.Builder
		p, channels := new(int), make([]chan int, 20)
		for i := range channels {
			if mirrored {
				i = len(channels) - 1 - i
			}
			channels[i] = make(chan int)
		}
		byChannel := map[chan int]int{}
		for i, c := range channels {
			byChannel[c] = i
		}
		if err := page.Execute(&out, byChannel); err != nil {
			w.Fatalf("%v", err)
		}
		for _, value := range []any{p, unsafe.Pointer(p), &cells[1], fill, channels, byChannel, struct{ p *int }{p}} {
			fmt.Fprintf(&out, "%p %[1]v %[1]d %[1]x %#[1]v\n", value)
			slog.New(slog.NewTextHandler(&out, nil)).Info("value", "is", value)
		}
		return out.String()
	})
}

func TestLabelsSurviveAddressReuse(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		const objects = 2000
		kept := new([4]int)
		before := fmt.Sprintf("%p %p", kept, &kept[1])
		labels, addresses := map[string]bool{}, map[uintptr]bool{}
		for i := range objects {
			if i%200 == 0 {
				runtime.GC()
			}
			p := new([64]int)
			labels[fmt.Sprintf("%p", p)], labels[fmt.Sprintf("%p", &p[1])] = true, true
			addresses[reflect.ValueOf(p).Pointer()] = true
		}
		if len(addresses) == objects {
			w.Failf("no address was reused: printing keeps objects alive")
		}
		if len(labels) != 2*objects {
			w.Failf("%d pointers have %d labels", 2*objects, len(labels))
		}
		if after := fmt.Sprintf("%p %p", &kept[0], &kept[1]); after != before {
			w.Failf("labels changed from %s to %s", before, after)
		}
	}, dst.Seeds(1))
}

var printedAtInit = fmt.Sprintf("%p", initMap)

// Output that is stable in an ordinary build is stable in a world.
func TestStableOutputIsKept(t *testing.T) {
	mixed := map[any]int{1: 1, "a": 2, 1.5: 3, true: 4}
	outside := fmt.Sprint(mixed)
	dst.Run(t, func(w *dst.World) {
		array := new([8]int)
		for _, c := range []struct{ got, want string }{
			{fmt.Sprintf("%p", initMap), printedAtInit},
			{fmt.Sprintf("%p %[1]v", (*int)(nil)), "0x0 <nil>"},
			{fmt.Sprint(mixed), outside},
			{fmt.Sprint(map[*int]int{&array[2]: 2, &array[1]: 1, nil: 0}), fmt.Sprintf("map[<nil>:0 %p:1 %p:2]", &array[1], &array[2])},
		} {
			if c.got != c.want {
				w.Failf("printed %s, want %s", c.got, c.want)
			}
		}
	}, dst.Seeds(10))
}
