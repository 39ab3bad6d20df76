//go:build dst

package commands_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/tests/child"
)

// A service is a test of a third-party program.
type service struct {
	name     string
	programs []string
	run      func(w *dst.World)
	slow     bool
}

var services = []service{
	{"nginx", []string{"nginx"}, testNginx, false},
	{"haproxy", []string{"haproxy"}, testHAProxy, false},
	{"pgbouncer", []string{"pgbouncer", "postgres", "psql"}, testPgBouncer, false},
	{"memcached", []string{"memcached"}, testMemcached, false},
	{"mosquitto", []string{"mosquitto"}, func(w *dst.World) { testMosquitto(w, true) }, false},
	{"python", []string{"/usr/bin/python3"}, testPython, true},
	{"node", []string{"node"}, testNode, true},
	{"java", []string{"java"}, testJava, true},
	{"etcd", []string{"etcd"}, testEtcd, true},
	{"mongodb", []string{"mongod"}, testMongoDB, true},
}

func init() {
	for _, s := range services {
		child.Tests[s.name] = func(t *testing.T) { dst.Run(t, s.run) }
	}
}

func needPrograms(t *testing.T, names ...string) {
	t.Helper()
	needCommands(t)
	for _, name := range names {
		if _, err := installed.Find(name); err != nil {
			t.Skip(err)
		}
	}
}

// Each service passes its test, with the same steps in two processes.
func TestServices(t *testing.T) {
	for _, s := range services {
		t.Run(s.name, func(t *testing.T) {
			if needPrograms(t, s.programs...); s.slow {
				needSlow(t)
			} else if testing.Short() {
				t.Skip("runs a server")
			}
			seeds := 2
			if os.Getenv("SLOW") != "" && !s.slow {
				seeds = 20
			}
			fingerprints := func(env ...string) []string {
				r := child.RunEnv(t, s.name, env, "-test.timeout=10m", "-dst.v=1", "-dst.workers=0", fmt.Sprint("-dst.seeds=", seeds))
				return regexp.MustCompile(`fingerprint=\S+`).FindAllString(r.Passes(t).Out, -1)
			}
			if first, second := fingerprints(), fingerprints("TZ=Asia/Tokyo", "GOGC=30"); len(first) != seeds || !slices.Equal(first, second) {
				t.Errorf("the runs differ:\n%v\n%v", first, second)
			}
		})
	}
}

func must(w *dst.World, err error) {
	if err != nil {
		w.Fatalf("%v", err)
	}
}

func write(w *dst.World, h *dst.Host, path, content string) {
	must(w, h.Disk().WriteFile(path, []byte(content)))
}
