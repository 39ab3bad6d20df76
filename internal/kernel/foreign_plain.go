//go:build !dstsim && linux && (amd64 || arm64)

package kernel

// TakeFileOfC returns nothing, since no host runs in a plain build.
func TakeFileOfC() (machine uint32, path string) { return 0, "" }
