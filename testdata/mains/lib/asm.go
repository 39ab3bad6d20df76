package lib

// Computed reads a variable from assembly.
func Computed() int64

// Defined is read-only data of the assembly file.
var Defined int64
