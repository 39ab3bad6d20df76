package lib

// Computed reads a variable from assembly.
func Computed() int64
