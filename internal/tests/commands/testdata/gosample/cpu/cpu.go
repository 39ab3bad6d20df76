// Package cpu asks the CPU about itself. A package with cgo cannot have assembly.
package cpu

// Features returns the register ECX of leaf 1 of CPUID.
func Features() uint32
