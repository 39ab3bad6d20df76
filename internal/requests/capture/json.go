package capture

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// A leaf is a string or a number in a JSON document.
type leaf struct {
	value       string
	start, end  int    // offsets in the document, with quotes
	path        string // as a JSONPath
	name, owner string // the keys of the two innermost objects around it
	isKey       bool
	unusual     bool // path has a key that needs quotes
}

// jsonLeaves returns the leaves of a document in order, or nil if it is not JSON.
func jsonLeaves(data []byte) (leaves []leaf) {
	if !json.Valid(data) {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	var walk func(at leaf) (value string)
	walk = func(at leaf) string {
		at.start = len(data) - len(bytes.TrimLeft(data[decoder.InputOffset():], " \t\r\n,:"))
		token, _ := decoder.Token() // the document is valid
		switch token := token.(type) {
		case string, json.Number:
			at.value, at.end = fmt.Sprint(token), int(decoder.InputOffset())
			leaves = append(leaves, at)
		case json.Delim:
			for i := 0; decoder.More(); i++ {
				child := at
				if token == '[' {
					child.path += fmt.Sprintf("[%d]", i)
				} else {
					child.name, child.owner = walk(leaf{isKey: true}), at.name
					child.path += "." + child.name
					child.unusual = at.unusual || !plainName.MatchString(child.name)
				}
				walk(child)
			}
			_, _ = decoder.Token()
		}
		return at.value
	}
	walk(leaf{path: "$"})
	return leaves
}
