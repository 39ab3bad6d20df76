//go:build dstsim && linux && (amd64 || arm64)

package kernel

// TakeFileOfC returns a real file that C has used since the last call and the number of its machine,
// or "". It is called after a run.
func TakeFileOfC() (machine uint32, path string) { return rtTakeFileOfC() }

func rtTakeFileOfC() (machine uint32, path string)
