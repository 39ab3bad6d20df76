package httpfile

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
)

// readEnvironment reads the variables of JetBrains' environment files: the shared ones, and those
// of the only environment or of the one for development.
func (f *File) readEnvironment() error {
	all := map[string]map[string]string{}
	for _, name := range []string{"http-client.env.json", "http-client.private.env.json"} {
		data, err := os.ReadFile(f.beside(name))
		if os.IsNotExist(err) {
			continue
		}
		if err == nil {
			data, err = text.Normalize(data)
		}
		var file map[string]map[string]json.RawMessage
		if err == nil {
			err = json.Unmarshal(data, &file)
		}
		if err != nil {
			return fmt.Errorf("%s:1: %w", f.beside(name), expected(`JSON such as {"dev": {"name": "value"}}`, excerpt(err.Error()), "correct or remove the file"))
		}
		for env, values := range file {
			if all[env] == nil {
				all[env] = map[string]string{}
			}
			for name, value := range values {
				all[env][name] = jsonText(value)
			}
		}
	}
	f.environment = map[string]string{}
	maps.Copy(f.environment, all["$shared"])
	delete(all, "$shared")
	choices := []string{"dst", "local", "dev", "development", "test"}
	if len(all) == 1 {
		choices = slices.Sorted(maps.Keys(all))
	}
	if i := slices.IndexFunc(choices, func(name string) bool { return all[name] != nil }); i >= 0 {
		maps.Copy(f.environment, all[choices[i]])
	}
	return nil
}
