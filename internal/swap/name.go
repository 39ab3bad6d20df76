package swap

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The name of a file may contain a build constraint, such as _linux. These are the words for
// it, from the documentation of package go/build. A test compares them with it.
var (
	knownOS = strings.Fields("aix android darwin dragonfly freebsd hurd illumos ios js linux nacl netbsd openbsd plan9 " +
		"solaris wasip1 windows zos")
	knownArch = strings.Fields("386 amd64 amd64p32 arm arm64 arm64be armbe loong64 mips mips64 mips64le mips64p32 mips64p32le " +
		"mipsle ppc ppc64 ppc64le riscv riscv64 s390 s390x sparc sparc64 wasm")
)

// twinName returns the name of a file's twin. The tag comes before build constraints in the
// name, and before _test: these work only at the end.
func twinName(name, tag string) string {
	stem := strings.TrimSuffix(name, ".go")
	stem, isTest := strings.CutSuffix(stem, "_test")
	words := strings.Split(stem, "_")
	n := len(words)
	switch {
	case n >= 3 && slices.Contains(knownOS, words[n-2]) && slices.Contains(knownArch, words[n-1]):
		n -= 2
	case n >= 2 && (slices.Contains(knownOS, words[n-1]) || slices.Contains(knownArch, words[n-1])):
		n--
	}
	twin := strings.Join(slices.Insert(words, n, tag), "_")
	if isTest {
		twin += "_test"
	}
	return twin + ".go"
}

var tagRE = regexp.MustCompile(`^[a-z][a-z0-9]*$`)

// validTag reports whether a tag can be part of a file's name.
func validTag(tag string) bool {
	return tagRE.MatchString(tag) && tag != "test" && !slices.Contains(knownOS, tag) && !slices.Contains(knownArch, tag)
}

// CheckTag returns an error if twins cannot have a tag.
func CheckTag(tag string) error {
	if !validTag(tag) {
		return fmt.Errorf("tag %q: expected small letters and digits, and no word that is a build constraint in a file's name (linux, amd64, test)", tag)
	}
	return nil
}
