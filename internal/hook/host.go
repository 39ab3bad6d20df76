package hook

import "syscall"

// A Host is what the ready-made servers need of a dst.Host beyond its exported methods. The type
// parameter is the build function of dst.Host.CacheDir, whose types this package cannot import.
// Package internal/server wraps and documents the methods, which are called outside kernel context.
type Host[Build any] interface {
	SetStopSignal(syscall.Signal)
	BeforeBoot(func())
	ExplainExits(func(output []string) string)
	Do(func()) bool
	Run(program func() error, env []string) error
	CacheDir(dir, key, host string, build Build)
	Describe(program func() error) (Program, bool)
}

// A Program describes the result of dst.Main, dst.Executable or dst.Command.
type Program struct {
	Name    string
	Args    []string
	Digest  string // of its build; "" for dst.Command
	Missing error  // why dst has not built it, or nil
}
