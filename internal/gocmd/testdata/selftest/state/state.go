// Package state has variables of each kind that the compiler initializes in a different way. The
// self-test adds a generated file with thousands more.
package state

import (
	"errors"
	"fmt"
	"net/http"
)

var (
	zero     int
	static   = 1
	pointer  = &struct{ n int }{1}
	slice    = []int{1}
	bytes    = []byte("\x01")
	fromInit int
	created  int
)

func init() { fromInit++ }

//go:noinline
func newCounter() *int {
	created++
	return new(1)
}

//go:noinline
func newError() error { return errors.New("shared") }

// Claim changes all variables. It fails unless each has its initial value.
func Claim() error {
	zero++
	http.DefaultClient.Timeout++
	values := []*int{&zero, &static, &pointer.n, &slice[0], &fromInit, new(int(bytes[0])), new(int(http.DefaultClient.Timeout))}
	bytes[0]++
	if created == 0 || created != len(counters) {
		return fmt.Errorf("processes are not isolated: %d initializers ran for %d variables", created, len(counters))
	}
	for i := range created {
		values = append(values, counters[i])
	}
	for i, v := range values {
		if v == nil || *v != 1 {
			return fmt.Errorf("processes are not isolated: variable %d does not have its initial value", i)
		}
		*v++
	}
	return nil
}
