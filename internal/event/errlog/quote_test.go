package errlog

import (
	"strings"
	"testing"
)

func TestQuote(t *testing.T) {
	for line, want := range map[string]string{
		`time=2026-01-01T00:00:00.000Z level=ERROR source=/src/a.go:7 msg="cannot send" size=12 err="no route"`: "ERROR cannot send: no route size=12",
		`{"level":"info","ts":1767225600.1,"caller":"a/b.go:7","msg":"elected","term":0,"name":"a b"}`:          `elected term=0 name="a b"`,
		`level=warn ts=2026-01-01T00:00:00Z caller=a.go:7 err="disk full"`:                                      "WARN disk full",

		"2026-01-01T00:00:00.000Z\tWARN\traft\ta/b.go:7\tslow\t{\"ms\": 7}":   `WARN raft slow {"ms": 7}`,
		"2026-01-01T00:00:00.000Z [INFO]  raft: entering state: term=2":       "raft: entering state: term=2",
		`E0101 00:00:00.000000       1 a.go:7] "sync failed" key="x"`:         `ERROR "sync failed" key="x"`,
		"turnc ERROR: 2026/01/01 00:02:08 Failed to bind":                     "turnc ERROR: Failed to bind",
		"2026/01/01 00:00:00 a.go:7: order-1 was charged":                     "order-1 was charged",
		"2026/01/01 00:00:00 lease-1 expires 2026-01-01 00:00:05":             "lease-1 expires 2026-01-01 00:00:05",
		"2026-01-01 00:00:00.000 UTC [12] LOG:  database system is shut down": "database system is shut down",

		"put x=1 y=2 ok":     "put x=1 y=2 ok",
		"compacting level=3": "compacting level=3",
		"5 items lost":       "5 items lost",
		"panic: x":           "panic: x",
		"":                   "",
	} {
		if got := Quote(line); got != want {
			t.Errorf("Quote(%q) = %q, want %q", line, got, want)
		}
	}
}

func TestUpToExit(t *testing.T) {
	for output, want := range map[string]string{
		"up\npanic: x\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:7 +0x1\nbye": "up|panic: x",
		"level=fatal msg=x\nmain.main\n\t/a.go:7\nlevel=info msg=tick":             "level=fatal msg=x",
		"F0101 00:00:00.000000 1 a.go:7] x\nI0101 00:00:00.000000 1 a.go:9] tick":  "F0101 00:00:00.000000 1 a.go:7] x",
		"level=info msg=\"panic avoided\"\nno config":                              "level=info msg=\"panic avoided\"|no config",
		"cannot dial\nno config": "cannot dial|no config",
	} {
		if got := strings.Join(UpToExit(strings.Split(output, "\n")), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestReason(t *testing.T) {
	for _, c := range []struct{ output, want string }{
		{"error: index out of date\nclosing database\ngoodbye", "error: index out of date … goodbye"},
		{"level=ERROR msg=fatal err=EOF\nlevel=INFO msg=stopping", "ERROR fatal: EOF … stopping"},
		{"error: timeout\ncannot listen", "cannot listen"},
		{"error: timeout\none\ntwo\nthree\nport in use", "port in use"},
		{"\tmain.go:3", ""},
	} {
		if got := Reason(strings.Split(c.output, "\n")); got != c.want {
			t.Errorf("Reason(%q) = %q, want %q", c.output, got, c.want)
		}
	}
}
