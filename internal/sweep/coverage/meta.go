package coverage

import (
	"bytes"
	"encoding/binary"
	"fmt"
)

// A metadata is the description that cmd/cover compiles into a package.
type metadata struct {
	path      string
	functions []function
}

// A function has a counter for each of its blocks. Those of its closures are among them.
type function struct {
	name, file string
	blocks     []block
}

// A block is a run of statements without a branch.
type block struct {
	start      position
	statements int
}

type position struct{ line, column int }

// decodeMetadata reads the format of Go's package internal/coverage, version 1.
func decodeMetadata(data []byte) (m metadata, err error) {
	defer func() {
		if r := recover(); r != nil { // an index out of range
			err = fmt.Errorf("its coverage metadata has an unknown format: %v", r)
		}
	}()
	const pathAt, countAt, offsetsAt = 8, 40, 44
	word := func(at int) int { return int(binary.LittleEndian.Uint32(data[at:])) }
	r := bytes.NewBuffer(data[offsetsAt+4*word(countAt):])
	number := func() int {
		n, size := binary.Uvarint(r.Bytes())
		_ = r.Next(size)[0]
		return int(n)
	}
	var names []string
	for range number() {
		names = append(names, string(r.Next(number())))
	}
	m.path = names[word(pathAt)]
	for i := range word(countAt) {
		r = bytes.NewBuffer(data[word(offsetsAt+4*i):])
		blocks := number()
		f := function{name: names[number()], file: names[number()]}
		for range blocks {
			start, _ := position{number(), number()}, position{number(), number()}
			f.blocks = append(f.blocks, block{start, number()})
		}
		m.functions = append(m.functions, f)
	}
	return m, nil
}
