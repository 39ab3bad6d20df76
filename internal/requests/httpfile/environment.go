package httpfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"

	"github.com/dstkit/dst/internal/textfile"
)

// environments has the variables of each environment, by its name.
type environments map[string]map[string]json.RawMessage

var trailingComma = regexp.MustCompile(`(` + jsString + `)|,(\s*[}\]])`)

// readEnvironment reads the variables in the settings of both editors. Those of JetBrains win.
func (f *File) readEnvironment() error {
	var settings struct {
		Environments environments `json:"rest-client.environmentVariables"`
	}
	settingsErr := readJSON(f.nearest(".vscode/settings.json"), &settings)
	var public, private environments
	err := errors.Join(
		readJSON(f.nearest("http-client.env.json"), &public),
		readJSON(f.nearest("http-client.private.env.json"), &private))
	if err != nil {
		return err
	}
	f.environment = map[string]string{}
	f.addEnvironment(settings.Environments)
	f.addEnvironment(public, private)
	return settingsErr
}

// readJSON decodes an optional file, which may have comments and trailing commas.
func readJSON(path string, v any) error {
	data, err := os.ReadFile(path)
	if os.IsNotExist(err) {
		return nil
	}
	if err == nil {
		data, err = textfile.Normalize(data)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	plain := trailingComma.ReplaceAllString(withoutComments(string(data)), "$1$2")
	err = json.Unmarshal([]byte(plain), v)
	_, otherMember := errors.AsType[*json.UnmarshalTypeError](err) // such as "$schema"
	if err != nil && !otherMember {
		return fmt.Errorf("%s: %w", path, expected("JSON", excerpt(err.Error()), "correct or remove the file"))
	}
	return nil
}

// addEnvironment adds the shared variables of one editor's files, and those of the only environment
// or of the one for development.
func (f *File) addEnvironment(files ...environments) {
	all := map[string]map[string]string{}
	for _, file := range files {
		for env, values := range file {
			if all[env] == nil {
				all[env] = map[string]string{}
			}
			for name, value := range values {
				all[env][name] = jsonText(value)
			}
		}
	}
	for name, value := range all["$shared"] {
		f.environment[name] = value
		f.environment["$shared "+name] = value
	}
	delete(all, "$schema")
	delete(all, "$shared")
	choices := []string{"dst", "local", "dev", "development", "test"}
	if len(all) == 1 {
		choices = slices.Sorted(maps.Keys(all))
	}
	if i := slices.IndexFunc(choices, func(name string) bool { return all[name] != nil }); i >= 0 {
		maps.Copy(f.environment, all[choices[i]])
	}
}
