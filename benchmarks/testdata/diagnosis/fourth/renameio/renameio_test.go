//go:build dst

package renameio_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/dstkit/dst"
	"github.com/google/renameio/v2"
)

var control = os.Getenv("CONTROL") != ""

// load reads every rule, as the firewall does when it starts.
func load() (map[string]int, error) {
	pattern := "/etc/rules/*"
	if control {
		pattern += ".json"
	}
	names, _ := filepath.Glob(pattern)
	rules := map[string]int{}
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		if err := json.Unmarshal(data, &rules); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return rules, nil
}

func save(_ context.Context, c dst.Call, _ map[string]int) error {
	rule := fmt.Appendf(nil, `{"team%d": %d}`, c.Client, c.ID)
	name := fmt.Sprintf("/etc/rules/team%d.json", c.Client)
	return renameio.WriteFile(name, rule, 0o644, renameio.WithTempDir("/etc/rules"))
}

func TestRules(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("firewall").Do(func() {
			os.MkdirAll("/etc/rules", 0o755)
			syscall.Sync()
		})
		app := dst.Embed(w.Host("firewall"), load, func(map[string]int) error { return nil })
		clients := w.Host("admin").Clients(dst.Workload{Checks: dst.AllChecks}, app.Op("save", save))
		w.Chaos(dst.Chaos{})
		clients.Wait()
	})
}
