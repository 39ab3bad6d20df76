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
	fmt.Println(*config, s, recoverNil())
}

func recoverNil() (value any) {
	defer func() { value = recover() }()
	panic(nil)
}
