package protocol

import (
	"encoding/hex"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// pgElements returns the elements of a PostgreSQL array of one dimension. For any other value, and
// for one that was cut short, it returns one unknown value.
func pgElements(array event.Value) []event.Value {
	var (
		texts []string
		ok    bool
	)
	switch array.Format {
	case event.Textual:
		texts, ok = pgTextElements(array.Text)
	case event.Binary:
		texts, ok = pgBinaryElements(array.Text)
	}
	if !ok {
		return []event.Value{{}}
	}
	values := make([]event.Value, len(texts))
	for i, text := range texts {
		values[i] = event.Value{Format: array.Format, Text: text}
	}
	return values
}

// pgTextElements reads an array such as {1,"a"}, unless an element has a special character.
func pgTextElements(array string) (texts []string, ok bool) {
	list, opened := strings.CutPrefix(array, "{")
	list, closed := strings.CutSuffix(list, "}")
	for element := range strings.SplitSeq(list, ",") {
		text := strings.Trim(element, `"`)
		if strings.Count(element, `"`) == 1 || strings.ContainsAny(text, `{}"\ `) {
			return nil, false
		}
		texts = append(texts, text)
	}
	return texts, opened && closed
}

// pgBinaryElements reads the format of array_send. The array and its elements are in hexadecimal.
func pgBinaryElements(array string) (texts []string, ok bool) {
	data, err := hex.DecodeString(array)
	f := pgFields(data)
	dimensions := f.number(4)
	f.bytes(8) // whether it has a NULL, and the type of the elements
	count := f.number(4)
	f.bytes(4) // the first index
	for len(f) >= 4 {
		size := max(f.number(4), 0) // a NULL has -1
		if size > len(f) {
			return nil, false
		}
		texts = append(texts, hex.EncodeToString(f.bytes(size)))
	}
	return texts, err == nil && dimensions == 1 && len(texts) == count
}
