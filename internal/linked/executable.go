package linked

// An Executable is a main package that was built with the ordinary toolchain, for dst.Executable.
type Executable struct {
	Names   []string // the arguments of dst.Executable that refer to it
	Path    string   // import path
	Content string   // the ELF file
}

// Command returns the name that go build gives the executable.
func (x *Executable) Command() string { return (&Program{Path: x.Path}).Command() }
