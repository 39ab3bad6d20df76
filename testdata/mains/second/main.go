//go:debug panicnil=1

// Second declares the same flag and type as first.
package main

import (
	"flag"
	"fmt"
	"slices"

	_ "github.com/dstkit/dst/testdata/mains/lib"
)

var config = flag.String("config", "second.yml", "")

type record struct{ a, b string }

func (r record) String() string { return "second " + r.a + r.b }

func main() {
	var s fmt.Stringer = slices.Clone([]record{{"a", "b"}, {"c", "d"}})[1]
	defer func() { fmt.Println(*config, s, recover()) }()
	panic(nil)
}
