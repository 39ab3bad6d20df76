package a

import (
	"strings"

	"google.golang.org/protobuf/proto"
)

// Only the analysis of the whole module can tell whether some directives are of use.
func serious(m, lower, copied map[string]string) {
	proto.Marshal(m) //dst:ignore mapiter only decoded again

	for k, v := range m { //dst:ignore mapiter the keys differ in more than their case
		lower[strings.ToLower(k)] = v
	}
	for k, v := range m { //dst:ignore mapiter a reason // want `is of no use`
		copied[k] = v
	}
}
