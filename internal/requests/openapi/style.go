package openapi

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// An encoding says how a parameter or a field of a form represents an array or an object.
type encoding struct {
	Style            string
	Explode          *bool
	CollectionFormat string // Swagger has this in place of both

	// With a media type, the value remains JSON.
	Content     json.RawMessage
	ContentType string
}

var (
	delimiters = map[string]string{"spaceDelimited": "%20", "ssv": "%20", "pipeDelimited": "%7C", "pipes": "%7C", "tsv": "%09"}
	// bareVariable matches a {{variable}} that stands for a number inside an array or an object.
	bareVariable = regexp.MustCompile(`([\[ ])(\{\{\w[^{}]*\}\})`)
)

// serialize returns a JSON value in the style of e. It applies encode to each key and element.
func (e encoding) serialize(defaultStyle, name, value string, encode func(string) string) string {
	style := cmp.Or(e.Style, defaultStyle)
	exploded := style == "form" && cmp.Or(e.CollectionFormat, "multi") == "multi"
	if e.Explode != nil {
		exploded = *e.Explode
	}
	name = url.QueryEscape(name)
	var prefix, label, separator string
	switch style {
	case "simple":
		separator = ","
	case "label":
		prefix = "."
		separator = "."
	case "matrix":
		prefix = ";"
		label = name + "="
		separator = ";"
	default:
		label = name + "="
		separator = "&"
	}

	var array []json.RawMessage
	var object map[string]json.RawMessage
	data := []byte(bareVariable.ReplaceAllString(value, `$1"$2"`))
	scalar := json.Unmarshal(data, &array) != nil && json.Unmarshal(data, &object) != nil
	if scalar || e.Content != nil || strings.Contains(e.ContentType, "json") {
		return prefix + label + encode(value)
	}
	var items, pairs []string
	for _, element := range array {
		item := encode(string(element))
		items = append(items, item)
		pairs = append(pairs, label+item)
	}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		item := encode(string(object[key]))
		key = encode(quoted(key))
		items = append(items, key, item)
		if style == "deepObject" {
			key = name + "[" + key + "]"
		}
		pairs = append(pairs, key+"="+item)
	}
	if exploded || style == "deepObject" {
		return prefix + strings.Join(pairs, separator)
	}
	delimiter := cmp.Or(delimiters[style], delimiters[e.CollectionFormat], ",")
	return prefix + label + strings.Join(items, delimiter)
}
