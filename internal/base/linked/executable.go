package linked

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Build is the result of building a main package for dst.Main or dst.Executable.
type Build struct {
	Names   []string // the arguments of the calls that refer to it
	Path    string   // import path
	Digest  string   // changes with the program's code
	Content string   // the ELF file; empty for dst.Main
	Tests   bool     // it has the tests of a hunt; see [Add]
}

// An Executable is a build by the ordinary toolchain, for dst.Executable.
type Executable Build

// Command returns the name that go build gives the executable.
func (x *Executable) Command() string { return (&Program{Path: x.Path}).Command() }

// Bundle encodes builds for the linker, which stores them in the test binary. Each field follows its
// length and a colon, so that decoding copies no executable.
func Bundle(builds []Build) []byte {
	data := []byte(bundleStart)
	for _, b := range builds {
		for _, field := range [...]string{strings.Join(b.Names, "\x00"), b.Path, b.Digest, b.Content} {
			data = append(fmt.Appendf(data, "%d:", len(field)), field...)
		}
	}
	return data
}

// bundleStart keeps a bundle from being empty, since the runtime takes that for a test without programs.
const bundleStart = "builds "

var builds = unbundle(bundle())

func unbundle(data string) (list []*Build) {
	next := func() (field string) {
		length, rest, _ := strings.Cut(data, ":")
		n, _ := strconv.Atoi(length) // Bundle has written it
		field, data = rest[:n], rest[n:]
		return field
	}
	for data = strings.TrimPrefix(data, bundleStart); data != ""; {
		list = append(list, &Build{Names: strings.Split(next(), "\x00"), Path: next(), Digest: next(), Content: next()})
	}
	return list
}

// Add adds an executable that was built after this binary. It is called outside of worlds.
func Add(b *Build) { builds = append(builds, b) }

func lookupBuild(name string, executable bool) *Build {
	for _, b := range builds {
		if slices.Contains(b.Names, name) && (b.Content != "") == executable {
			return b
		}
	}
	return nil
}

// LookupExecutable returns the executable that an argument of dst.Executable refers to, or nil.
func LookupExecutable(name string) *Executable { return (*Executable)(lookupBuild(name, true)) }

// Digest returns a text that changes with the program's code.
func (p *Program) Digest() string { return lookupBuild(p.Names[0], false).Digest }

// Command returns the name that go build gives the executable of the program with a name.
func Command(name string) string {
	return (&Program{Path: cmp.Or(lookupBuild(name, false), lookupBuild(name, true)).Path}).Command()
}
