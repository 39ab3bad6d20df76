package openapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi2"
	"github.com/getkin/kin-openapi/openapi2conv"
	"github.com/getkin/kin-openapi/openapi3"
	"go.yaml.in/yaml/v4"

	"github.com/dstkit/dst/internal/base/text"
)

// A Spec holds the operations of a file.
type Spec struct {
	base       string       // the path of its first server, without a final slash
	operations []*operation // shortest path first, so that parents precede their children
}

// Read reads a specification in JSON or YAML. It follows a $ref to another file, but not to a URL.
func Read(path string) (*Spec, error) {
	doc, err := load(path)
	if err != nil {
		return nil, fmt.Errorf("%s: expected OpenAPI 3 or Swagger 2, found an error: %w; correct the file", path, err)
	}
	base, _ := doc.Servers.BasePath() // without one, the requests fail and show their paths
	s := &Spec{base: strings.TrimSuffix(base, "/")}
	for _, path := range slices.Sorted(maps.Keys(doc.Paths.Map())) {
		item := doc.Paths.Value(path)
		for _, method := range []string{"POST", "PUT", "PATCH", "GET", "DELETE"} {
			if item != nil && item.GetOperation(method) != nil {
				s.operations = append(s.operations, newOperation(method, path, item))
			}
		}
	}
	if len(s.operations) == 0 {
		return nil, fmt.Errorf("%s: expected operations under paths, found none; name the file that lists the routes", path)
	}
	slices.SortStableFunc(s.operations, func(a, b *operation) int { return len(a.segments) - len(b.segments) })
	return s, nil
}

func load(path string) (*openapi3.T, error) {
	loader, location := openapi3.NewLoader(), &url.URL{Path: filepath.ToSlash(path)}
	loader.ReadFromURIFunc = readLocal
	data, err := readLocal(loader, location)
	if err != nil {
		return nil, err
	}
	var version struct{ OpenAPI, Swagger string }
	if json.Unmarshal(data, &version) != nil {
		err = yaml.Unmarshal(data, &version)
	}
	switch {
	case err != nil:
		return nil, err
	case version.OpenAPI != "":
		return loader.LoadFromDataWithPath(data, location)
	case version.Swagger == "":
		return nil, errors.New(`it has no field "openapi" or "swagger"`)
	}
	doc := new(openapi2.T)
	if err := openapi2.UnmarshalFromData(data, doc); err != nil {
		return nil, err
	}
	return openapi2conv.ToV3WithLoader(doc, loader, location)
}

func readLocal(_ *openapi3.Loader, location *url.URL) ([]byte, error) {
	if location.Scheme != "" || location.Host != "" {
		return nil, fmt.Errorf("dst fetches no $ref, so %s must be a local file", location)
	}
	if info, err := os.Stat(location.Path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", location.Path)
	}
	data, err := os.ReadFile(location.Path)
	if err != nil {
		return nil, err
	}
	return text.Decode(data)
}
