//go:build dst

package points

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/internal/tests/child"
)

// Each scenario hits the second of two requests, on a connection that the first one has opened.
func TestScenarios(t *testing.T) {
	const putKey = "PUT /{key}"
	for _, tc := range []struct {
		name    string
		script  func(w *dst.World, kv, client *dst.Host) *dst.Scenario
		err     string // a part of the request's error, or "" if it succeeds
		stored  string
		running bool // kv is, right after the request
	}{
		{"crash before a write", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.BeforeFile(dst.FileWrite, "a")).Crash()
		}, "EOF", "", false},
		{"crash before a truncation", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.BeforeFile(dst.FileTruncate, "/*")).Crash()
		}, "EOF", "old", false},
		{"crash after a write", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.AfterFile(dst.FileWrite, "a")).Crash()
		}, "EOF", "new", false},
		{"crash after the response", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.AfterResponse(putKey)).Crash()
		}, "", "new", false},
		{"stop", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.AfterRequest(putKey).From("client")).Stop()
		}, "http://kv/a", "old", false},
		{"crash of another host", func(w *dst.World, _, client *dst.Host) *dst.Scenario {
			return w.At(client.AfterResponse(putKey)).Crash().On("kv")
		}, "", "new", false},
		{"later", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.AfterRequest(putKey)).Later(time.Minute).Crash().For(time.Second)
		}, "", "new", true},
		{"pause", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.AfterRequest(putKey)).Pause().For(2 * time.Second)
		}, "deadline", "old", true},
		{"partition", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.BeforeResponse(putKey).To("cl*")).Partition().For(2 * time.Second)
		}, "deadline", "new", true},
		{"reset", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.BeforeResponse(putKey)).Reset()
		}, "reset", "new", true},
		{"black hole", func(w *dst.World, _, client *dst.Host) *dst.Scenario {
			return w.At(client.BeforeRequest("PUT")).BlackHole()
		}, "deadline", "old", true},
		{"truncation", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.BeforeResponse(putKey)).Truncate(1 << 20)
		}, "connection broken", "new", true},
		{"short delay", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.BeforeResponse(putKey)).Delay(900 * time.Millisecond)
		}, "", "new", true},
		{"long delay", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.BeforeResponse(putKey)).Delay(1100 * time.Millisecond)
		}, "deadline", "new", true},
		{"full disk", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.BeforeFile(dst.FileWrite, "a")).Fail(syscall.ENOSPC)
		}, "no space", "", true},
		{"function", func(w *dst.World, kv, _ *dst.Host) *dst.Scenario {
			return w.At(kv.AfterFile(dst.FileTruncate, "a")).Do(func() {
				if time.Sleep(100 * time.Millisecond); stored(kv, "a") != "" {
					w.Failf("the host continued during Do")
				}
			})
		}, "", "new", true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				kv := w.Host("kv", store(false)).WaitTCP(80)
				if err := put(w, "a", "old"); err != nil {
					w.Fatalf("%v", err)
				}
				s := tc.script(w, kv, w.Host("client"))
				err := put(w, "a", "new")
				if (err == nil) != (tc.err == "") || !strings.Contains(fmt.Sprint(err), tc.err) {
					w.Failf("got the error %v, want %q", err, tc.err)
				}
				if time.Sleep(time.Millisecond); stored(kv, "a") != tc.stored || kv.Running() != tc.running {
					w.Failf("stored %q, running %v; want %q, %v", stored(kv, "a"), kv.Running(), tc.stored, tc.running)
				}
				if s.Wait(); kv.Running() != tc.running {
					w.Failf("after Wait, running is %v", kv.Running())
				} else if err := put(w, "b", "later"); tc.running && err != nil {
					w.Failf("after Wait: %v", err)
				}
			}, dst.Twice())
		})
	}
}

// The fault has begun before any other goroutine runs, even if the network takes no time.
func TestFaultPrecedesOtherGoroutines(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		kv := w.Host("kv", store(false)).WaitTCP(80)
		w.At(kv.AfterResponse("PUT")).PowerLoss()
		if err := put(w, "a", "x"); err != nil || kv.Running() {
			w.Failf("got the error %v, and running is %v; want neither", err, kv.Running())
		}
	}, dst.Seeds(100))
}

func TestThenAndNth(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		kv := w.Host("kv", store(false)).WaitTCP(80)
		write := kv.BeforeFile(dst.FileWrite, "*")
		w.At(write.Nth(2)).Fail(syscall.EIO).Then(write).Fail(syscall.EIO).Then(write.Nth(3)).Fail(syscall.EIO)
		var failed []int
		for i := range 8 {
			if put(w, "a", "x") != nil {
				failed = append(failed, i+1)
			}
		}
		if fmt.Sprint(failed) != "[2 3 6]" {
			w.Failf("requests %v failed, want 2, 3 and 6", failed)
		}
	})
}

// As on Linux, a second fsync succeeds without saving the data of one that has failed.
func TestFailedSyncLosesData(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		h.Do(func() {
			_, _ = os.WriteFile("/f", []byte("old"), 0o600), syncFile("/f")
			_ = syncFile("/")
			w.At(h.BeforeFile(dst.FileSync, "f")).Fail(syscall.EIO)
			f, _ := os.OpenFile("/f", os.O_WRONLY, 0)
			_, _ = f.WriteString("new")
			if first, second := f.Sync(), f.Sync(); first == nil || second != nil {
				w.Failf("the calls of fsync returned %v and %v, want only the first to fail", first, second)
			}
		})
		if h.PowerLoss(); stored(h, "f") != "old" {
			w.Failf("the file holds %q", stored(h, "f"))
		}
	})
}

func TestDatagrams(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var got []string
		w.Host("b", func() error {
			c, err := net.ListenPacket("udp", ":7")
			for buf := make([]byte, 99); err == nil; {
				var n int
				n, _, err = c.ReadFrom(buf)
				got = append(got, string(buf[:n]))
			}
			return err
		})
		time.Sleep(time.Second)
		w.Net().Describe(7, func(b []byte) string { return map[byte]string{'1': "Prepare", '2': "Accept"}[b[0]] })
		w.At(w.Host("a").BeforeRequest("Accept").To("b")).Drop()
		last := w.At(w.Host("b").AfterRequest("Accept").From("a"))
		w.Host("a").Do(func() {
			c, _ := net.Dial("udp", "b:7")
			for _, message := range []string{"1a", "2b", "1c", "2d"} {
				_, _ = c.Write([]byte(message))
				time.Sleep(time.Millisecond)
			}
		})
		if last.Wait(); strings.Join(got, " ") != "1a 1c 2d" {
			w.Failf("b received %q", got)
		}
	})
}

func TestPointsOfInstalledPrograms(t *testing.T) {
	if _, err := installed.Find("sh"); err != nil {
		t.Skip(err)
	} else if err := stub.Check(); err != nil {
		t.Skip(err)
	}
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a", dst.Command("sh", "-c", "echo 1 >/one; echo 2 >/two; echo 3 >/three"))
		w.At(h.AfterFile(dst.FileWrite, "one")).Do(func() {}).Then(h.AfterFile(dst.FileCreate, "two")).Crash().Wait()
		if got := stored(h, "one") + stored(h, "two") + stored(h, "three"); got != "1\n" {
			w.Failf("the files hold %q", got)
		}
	}, dst.Seeds(2))
}

func init() {
	child.Tests["missed"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			kv := w.Host("kv", store(false)).WaitTCP(80)
			switch os.Getenv("CASE") {
			case "pattern":
				w.At(kv.AfterResponse("POST /{key}")).Crash()
			case "nth":
				w.At(kv.AfterResponse("PUT").Nth(2)).Crash()
			case "wait":
				w.At(kv.AfterResponse("PUT")).Crash().Wait()
			case "later":
				w.At(kv.AfterResponse("PUT")).Later(time.Hour).Crash()
			case "drop":
				w.At(kv.BeforeResponse("PUT")).Drop()
			case "twice":
				w.At(kv.BeforeResponse("PUT")).Duplicate(0)
			case "session":
				w.At(kv.AfterRequest(http.MethodPut)).EndSession()
			case "sql":
				w.At(w.Host("client").BeforeRequest(http.MethodPut)).SQLError(dst.SQLTimeout)
			}
			_ = put(w, "k1", "x")
		}, dst.Seeds(1))
	}
}

func TestScenarioThatDoesNotHappen(t *testing.T) {
	for name, want := range map[string][]string{
		"pattern": {"scenario_sim_test.go:", `"POST /{key}" was never reached`, "kv sends the response to PUT /k* to client (1 time)", "kv writes /k* (1 time)"},
		"nth":     {"was reached 1 time, but Nth is 2"},
		"wait":    {"was never reached"},
		"later":   {"call the scenario's Wait"},
		"drop":    {"needs a datagram"},
		"twice":   {"needs a datagram"},
		"session": {"needs a ready-made server"},
		"sql":     {"needs a request that executes SQL"},
	} {
		child.RunIn(t, t.TempDir(), "missed", []string{"CASE=" + name}).Has(t, want...)
	}
}

func TestScenarioMisuse(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		file, message := h.AfterFile(dst.FileSync, "f"), h.BeforeRequest("*")
		for want, call := range map[string]func(){
			"expected a point of a host":   func() { w.At(dst.Point{}) },
			"expected a pattern":           func() { h.AfterRequest("") },
			"only for BeforeFile":          func() { h.AfterFile(dst.FileRead, "f") },
			"expected one operation":       func() { h.BeforeFile(dst.FileSync|dst.FileWrite, "f") },
			"a host receives a message":    func() { message.From("b") },
			"expected at least 1":          func() { file.Nth(0) },
			"before an operation on a":     func() { w.At(file).Fail(syscall.EIO) },
			"the point of a message":       func() { w.At(file).Reset() },
			"already has the fault Crash":  func() { w.At(file).Crash().Pause() },
			`no host "b"`:                  func() { w.At(file).Crash().On("b") },
			"cannot come later":            func() { w.At(message).Later(1).Truncate(1) },
			"neither hosts nor a duration": func() { w.At(message).Reset().For(1) },
			"expected a positive":          func() { w.At(message).Delay(0) },
			"not negative":                 func() { w.At(message).Duplicate(-1) },
			"or dst.SQLDeadlock":           func() { w.At(message).SQLError("40001") },
			"before a request is sent":     func() { w.At(h.BeforeResponse("*")).SQLError(dst.SQLTimeout) },
		} {
			func() {
				defer func() {
					if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
						w.Failf("got the panic %q, want %q", got, want)
					}
				}()
				call()
			}()
		}
		w.Fatalf("all calls were refused") // otherwise the scenarios would fail the seed
	}, dst.Seeds(1), dst.ExpectFailure("all calls were refused"))
}
