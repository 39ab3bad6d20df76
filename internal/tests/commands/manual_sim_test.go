//go:build dst

package commands_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simpostgres"
)

// The configurations in the manual work as they are printed.
func TestManualConfigurations(t *testing.T) {
	if testing.Short() {
		t.Skip("runs servers")
	}
	const file = "/etc/proxy.conf"
	manual := child.ReadFile(t, "../../../examples/proxies/README.md")
	proxied := func(w *dst.World) bool { return post(w, "http://proxy/", "") == "backend" }
	for _, c := range []struct {
		block   string
		command []string
		port    uint16
		works   func(w *dst.World) bool
	}{
		{"nginx", []string{"nginx", "-e", "stderr", "-c", file}, 80, proxied},
		{"haproxy", []string{"haproxy", "-W", "-db", "-f", file}, 80, proxied},
		{"ini", []string{"pgbouncer", file}, 6432, func(w *dst.World) bool {
			simpostgres.Start(w, "db", pooledDatabase)
			out, err := run(w.Host("client"), "psql", "postgres://app:secret@proxy:6432/app", "-Atc", "SELECT 1")
			return err == nil && out == "1\n"
		}},
		{"conf", []string{"mosquitto", "-c", file}, 1883, func(w *dst.World) bool {
			return exchange(w, "proxy:1883", mqttConnect) == mqttConnected
		}},
	} {
		t.Run(c.command[0], func(t *testing.T) {
			if needPrograms(t, c.command[0]); c.block == "ini" {
				needPrograms(t, "postgres", "psql")
			}
			_, config, _ := strings.Cut(manual, "```"+c.block+"\n")
			config, _, _ = strings.Cut(config, "```")
			dst.Run(t, func(w *dst.World) {
				for _, name := range []string{"a", "b"} {
					w.Host(name, func() error {
						return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) { fmt.Fprint(rw, "backend") }))
					}).WaitTCP(80)
				}
				write(w, w.Host("proxy"), file, config)
				write(w, w.Host("proxy"), "/etc/users.txt", `"app" "secret"`+"\n")
				if w.Host("proxy", dst.Command(c.command[0], c.command[1:]...)).WaitTCP(c.port); !c.works(w) {
					w.Failf("wrong response")
				}
			}, dst.Seeds(1))
		})
	}
}
