//go:build dst

package diagnosis

import (
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// A logger is a project's own wrapper.
type logger struct{}

func (l logger) Panicf(format string, args ...any) { l.emit(fmt.Sprintf(format, args...)) }

func (logger) emit(message string) { panic(message) }

// An entry is a record with which a logger panics, as logrus does.
type entry struct {
	Logger  *logger
	Message string
}

func appendEntry() { logger{}.Panicf("index %d is out of order", 3) }

func applyEntry() { logger{}.Panicf("index %d is out of order", 4) }

func init() {
	child.Tests["prefixed log"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("server", func() error {
				log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{AddSource: true}))
				log.Error("cannot send the batch", "size", 12)
				select {}
			})
			time.Sleep(time.Second)
			w.Fatalf("nothing arrived")
		}, dst.Seeds(1))
	}
	child.Tests["logged panics"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("server", func() error {
				switch w.Seed() {
				case 1:
					appendEntry()
				case 2:
					applyEntry()
				}
				panic(&entry{Logger: new(logger), Message: "the term went back"})
			})
			time.Sleep(time.Second)
		}, dst.Seeds(3))
	}
	child.Tests["logged exit"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("server").Do(func() {
				fmt.Fprintln(os.Stderr, "2026-01-01T00:00:00.000Z\tFATAL\tstore/open.go:12\tcannot open the store")
				fmt.Fprintln(os.Stderr, "main.main\n\t/src/main.go:7\nruntime.main\n\t/go/proc.go:283")
				fmt.Fprintln(os.Stderr, "2026-01-01T00:00:00.000Z\tINFO\tstore/tick.go:30\ttick")
				os.Exit(1)
			})
		}, dst.Seeds(1))
	}
}

func TestTimelineShowsMessageOfLogLine(t *testing.T) {
	child.RunIn(t, t.TempDir(), "prefixed log", nil, "-dst.shrink=1m").Has(t, "server  ERROR cannot send the batch size=12")
}

func TestPanicsThroughLoggerAreDistinct(t *testing.T) {
	r := child.RunIn(t, t.TempDir(), "logged panics", nil, "-dst.shrink=0")
	r.Has(t, "diagnosis.appendEntry  ", "diagnosis.applyEntry  ", "panicked: the term went back\n").HasNot(t, "logger.Panicf", "logger.emit")
	if strings.Count(r.Out, "panicked: index") != 2 {
		t.Errorf("want a report for each caller of the logger, got\n%s", r.Out)
	}
}

func TestExitShowsFatalLine(t *testing.T) {
	child.RunIn(t, t.TempDir(), "logged exit", nil, "-dst.shrink=1m").
		Has(t, `(exit status 1); last output: "FATAL cannot open the store"`).
		HasNot(t, "output: \t/go/proc.go", "server  \t/go/proc.go")
}
