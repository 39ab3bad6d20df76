package cluster

import "fmt"

// A violation is an error about a guarantee, which identifies its failure.
type violation struct {
	error
	guarantee string
}

func violated(guarantee, format string, args ...any) error {
	return violation{fmt.Errorf("%s violated: %s", guarantee, fmt.Sprintf(format, args...)), guarantee}
}

func (v violation) Guarantee() string { return v.guarantee }
