package fix // the first of its kind

// What there is.
import (
	"fmt"
	"os" // to write to

	"other/mapiter/lib"
)

func several(m map[string]int) {
	for k := range m { // want `it writes to os.Stdout`
		fmt.Fprintln(os.Stdout, k)
	}
	for k := range m { // want `it (prints|draws randomness)`
		fmt.Println(lib.Pick(2), k)
	}
}
