package openapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/dstkit/dst/internal/textfile"
)

// A library holds the files of a specification, and the values that their references name.
//
// A library for OpenAPI would be a requirement of every module that tests with dst, and would raise
// the version that the module's own code generator needs. So only YAML comes from one.
type library struct {
	files   map[string]json.RawMessage
	members map[string]map[string]json.RawMessage // of objects and arrays, by reference
	schemas map[string]*schema                    // by the JSON of a reference and its siblings
	err     error                                 // the first one
}

// read returns a file as JSON, in which each reference names its file by an absolute path.
func (l *library) read(path string) (json.RawMessage, error) {
	if data, ok := l.files[path]; ok {
		return data, nil
	}
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	data, err := os.ReadFile(path)
	if err == nil {
		data, err = textfile.Decode(data)
	}
	if err != nil {
		return nil, err
	}
	var tree any
	if json.Valid(data) {
		decoder := json.NewDecoder(bytes.NewReader(data))
		decoder.UseNumber()
		err = decoder.Decode(&tree)
	} else {
		tree, err = decodeYAML(data)
	}
	if err == nil {
		l.files[path], err = json.Marshal(l.normalize(tree, path))
	}
	return l.files[path], err
}

func decodeYAML(data []byte) (any, error) {
	var root yaml.Node
	err := yaml.Unmarshal(data, &root)
	if err == nil {
		err = root.Decode(new(any)) // rejects aliases that form a cycle or expand too much
	}
	if err != nil || len(root.Content) == 0 {
		return nil, err
	}
	return fromYAML(root.Content[0]), nil
}

// fromYAML returns the value of a valid node. A scalar that JSON lacks, such as 2026-03-01 or
// 01234, is a string, except in the schema of a number.
func fromYAML(n *yaml.Node) any {
	switch tag := n.ShortTag(); {
	case n.Kind == yaml.AliasNode:
		return fromYAML(n.Alias)
	case n.Kind == yaml.SequenceNode:
		array := []any{}
		for _, element := range n.Content {
			array = append(array, fromYAML(element))
		}
		return array
	case n.Kind == yaml.MappingNode:
		var members map[string]yaml.Node
		_ = n.Decode(&members)
		object := map[string]any{}
		for key, member := range members {
			object[key] = fromYAML(&member)
		}
		if object["type"] == "integer" || object["type"] == "number" {
			_ = n.Decode(&object)
		}
		return object
	case tag == "!!null":
		return nil
	case tag == "!!bool":
		return strings.EqualFold(n.Value, "true")
	case tag != "!!str" && json.Valid([]byte(n.Value)):
		return json.RawMessage(n.Value)
	}
	return n.Value
}

// normalize gives the maps of a decoded file string keys, and completes its references.
func (l *library) normalize(value any, path string) any {
	switch v := value.(type) {
	case []any:
		for i := range v {
			v[i] = l.normalize(v[i], path)
		}
	case map[any]any:
		object := map[string]any{}
		for key, element := range v {
			object[fmt.Sprint(key)] = element
		}
		return l.normalize(object, path)
	case map[string]any:
		object := maps.Clone(v)
		for key, element := range v {
			if object[key] = l.normalize(element, path); key == "$ref" {
				if ref, ok := element.(string); ok {
					object[key] = complete(ref, path)
				}
			}
		}
		return object
	}
	return value
}

func complete(ref, path string) string {
	switch file, pointer, _ := strings.Cut(ref, "#"); {
	case file == "":
		return path + "#" + pointer
	case filepath.IsAbs(file) || strings.Contains(file, "://"):
		return file + "#" + pointer
	default:
		return filepath.Join(filepath.Dir(path), file) + "#" + pointer
	}
}

// find returns the value that a reference names.
func (l *library) find(ref string) (json.RawMessage, error) {
	if strings.Contains(ref, "://") {
		return nil, fmt.Errorf("dst fetches no $ref, so %s must be a local file", ref)
	}
	end := strings.LastIndexAny(ref, "#/")
	if ref[end] == '#' {
		return l.read(ref[:end])
	}
	parent := ref[:end]
	if l.members[parent] == nil {
		value, err := l.find(parent)
		if err != nil {
			return nil, err
		}
		var array []json.RawMessage
		members := map[string]json.RawMessage{}
		_, _ = json.Unmarshal(value, &array), json.Unmarshal(value, &members) // at most one fits
		for i, element := range array {
			members[strconv.Itoa(i)] = element
		}
		l.members[parent] = members
	}
	name, _ := url.PathUnescape(ref[end+1:])
	if value := l.members[parent][strings.NewReplacer("~1", "/", "~0", "~").Replace(name)]; value != nil {
		return value, nil
	}
	return nil, fmt.Errorf("%s does not exist", ref)
}

// A reference is embedded in the objects that can stand for another one.
type reference struct {
	Ref string `json:"$ref"`
}

func (r *reference) target() *string { return &r.Ref }

// follow adds the fields of the object that v refers to. In a chain of references, the nearest
// field wins. Many specifications have values of the wrong type here and there, which it omits.
func (l *library) follow(v interface{ target() *string }) {
	const maxChain = 20 // references may form a cycle
	var chain []json.RawMessage
	for ref, n := v.target(), 0; *ref != "" && n < maxChain && l.err == nil; n++ {
		var data json.RawMessage
		data, l.err = l.find(*ref)
		*ref = ""
		_ = json.Unmarshal(data, v)
		chain = append(chain, data)
	}
	for _, data := range slices.Backward(chain) {
		_ = json.Unmarshal(data, v)
	}
	*v.target() = ""
}

// resolve returns a schema in which all references have been replaced. The result may have cycles.
func (l *library) resolve(s *schema) *schema {
	if s == nil || s.resolved {
		return s
	}
	if s.Ref != "" {
		// The fields beside a $ref override those of its target, but only for this use.
		own, _ := json.Marshal(s) // it was decoded from JSON
		known := l.schemas[string(own)]
		if known != nil {
			return known
		}
		s = &schema{reference: s.reference}
		l.schemas[string(own)] = s
		l.follow(s)
		inherited := slices.Clone(s.Required)
		_ = json.Unmarshal(own, s)
		s.Required = append(s.Required, inherited...)
	}
	s.resolved = true
	s.Items, s.AdditionalProperties = l.resolve(s.Items), l.resolve(s.AdditionalProperties)
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		s.Properties[name] = l.resolve(s.Properties[name])
	}
	for _, list := range [][]*schema{s.AllOf, s.OneOf, s.AnyOf} {
		for i := range list {
			list[i] = l.resolve(list[i])
		}
	}
	return s
}
