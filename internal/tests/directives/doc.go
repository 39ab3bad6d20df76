// Package directives tests go:debug and go:linkname directives on hosts. It is a separate package
// because go:debug applies to a whole test binary.
package directives
