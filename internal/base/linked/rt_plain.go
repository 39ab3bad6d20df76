//go:build !dstsim

package linked

func load() ([]*Program, *Program) { return nil, Test }

// RealFile returns file: without simulated processes, package runtime reports only real paths.
func RealFile(_ uintptr, file string) string { return file }

// CoveredPackage returns nothing: only a simulation build exposes its coverage.
func CoveredPackage(int) (meta []byte, dir string, boots uint64) { return nil, "", 0 }

// CoverageCounters returns nil.
func CoverageCounters() []uint32 { return nil }
