package cluster

import "fmt"

// A violation is an error about a guarantee, which identifies its failure.
type violation struct {
	guarantee string
	problem   error
}

func violated(guarantee, format string, args ...any) error {
	return violation{guarantee, fmt.Errorf(format, args...)}
}

func (v violation) Error() string     { return v.guarantee + " violated: " + v.problem.Error() }
func (v violation) Unwrap() error     { return v.problem }
func (v violation) Guarantee() string { return v.guarantee }
