//go:build dst && race

package timing

// The race detector replaces the functions of sync/atomic by assembly in the runtime.
func init() { delete(forms, "function value") }
