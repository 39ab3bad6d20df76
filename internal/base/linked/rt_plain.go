//go:build !dstsim

package linked

func load() ([]*Program, *Program) { return nil, Test }

// RealFile returns file: without simulated processes, package runtime reports only real paths.
func RealFile(_ uintptr, file string) string { return file }
