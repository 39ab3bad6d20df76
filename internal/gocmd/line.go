package gocmd

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Syntax describes a command line.
type Syntax struct {
	Verb  string        // of the go command, or "" for a test binary, whose flags are unknown
	Own   *flag.FlagSet // dst's flags, which take precedence over those of the go command; may be nil
	Mixed bool          // packages may follow "--", or any flag but an unknown one
}

// A Line is a parsed command line.
type Line []token

// A token is a flag with its value, or one other word.
type token struct {
	Flag
	kind  kind
	words []string // as they were given
}

type kind int

const (
	goFlag kind = iota
	ownFlag
	unknownFlag // of a test binary or a vet tool
	pkg
	argument  // of a test binary
	separator // -args, or "--" before packages
)

// Parse splits arguments as the go command does.
//
// Most commands stop at the first word that is not a flag. Go test continues after the packages, up
// to -args, "--" or a second list of words. The line is complete even if there is an error.
func (s Syntax) Parse(args []string) (line Line, err error) {
	test := s.Verb == "test"
	var opened, closed bool // the list of packages
	for len(args) > 0 {
		t, isFlag := s.next(args)
		switch word := args[0]; {
		case len(t.words) == 0:
			return line.with(argument, args), fmt.Errorf("flag needs an argument: %s", word)
		case test && (word == "-args" || word == "--args"):
			return line.with(separator, args[:1]).with(argument, args[1:]), nil
		case isFlag:
			closed = closed || t.kind == unknownFlag || opened && !s.Mixed
		case !test && word == "--":
			return line.with(separator, args[:1]).with(pkg, args[1:]), nil
		case !test:
			return line.with(pkg, args), nil
		case word == "--" && s.Mixed && !opened:
			t.kind = separator
		case word == "--" || closed && !s.Mixed:
			return line.with(argument, args), nil
		case !closed:
			t.kind, opened = pkg, true
		}
		line, args = append(line, t), args[len(t.words):]
	}
	return line, nil
}

// next returns the first token of args. It has no words if it is a flag that lacks its value.
func (s Syntax) next(args []string) (t token, isFlag bool) {
	if !looksLikeFlag(args[0]) {
		return token{kind: argument, words: args[:1]}, false
	}
	name, value, hasValue := strings.Cut(strings.TrimLeft(args[0], "-"), "=")
	f, known := lookup(s.Verb, name)
	switch t = (token{f, goFlag, args[:1]}); {
	case s.Own != nil && s.Own.Lookup(f.Name) != nil:
		b, ok := s.Own.Lookup(f.Name).Value.(interface{ IsBoolFlag() bool })
		t.kind, t.Boolean = ownFlag, ok && b.IsBoolFlag()
	case !known: // the go command assumes that a word after it is its value
		t.kind, t.Boolean = unknownFlag, len(args) == 1 || args[1] == "--" || looksLikeFlag(args[1])
	}
	switch on, err := strconv.ParseBool(value); {
	case hasValue && t.kind == goFlag && t.Boolean && err == nil:
		t.Value = strconv.FormatBool(on)
	case hasValue:
		t.Value = value
	case t.Boolean:
		t.Value = "true"
	case len(args) > 1:
		t.Value, t.words = args[1], args[:2]
	default:
		t.words = nil
	}
	return t, true
}

func looksLikeFlag(word string) bool {
	name := strings.TrimPrefix(strings.TrimPrefix(word, "-"), "-")
	return name != word && name != "" && name[0] != '-' && name[0] != '='
}

// parse is for arguments that the go command will get, and whose errors it will report.
func parse(verb string, args []string) Line {
	line, _ := Syntax{Verb: verb}.Parse(args)
	return line
}

// parseGoflags parses a value of GOFLAGS, in which each word stands alone.
func parseGoflags(goflags string) (line Line, err error) {
	words, err := splitQuoted(goflags)
	if err != nil {
		return nil, fmt.Errorf("cannot read GOFLAGS %q: %w", goflags, err)
	}
	for _, word := range words {
		line = append(line, parse("test", []string{word})...)
	}
	return line, nil
}

// TestFlagsIn returns the flags of go test in a value of GOFLAGS.
func TestFlagsIn(goflags string) (Flags, error) {
	line, err := parseGoflags(goflags)
	return line.Flags(), err
}

func (l Line) with(k kind, words []string) Line {
	for _, word := range words {
		l = append(l, token{kind: k, words: []string{word}})
	}
	return l
}

func (l Line) only(kinds ...kind) Line {
	return slices.DeleteFunc(slices.Clone(l), func(t token) bool { return !slices.Contains(kinds, t.kind) })
}

func (l Line) flags(k kind) (list Flags) {
	for _, t := range l.only(k) {
		list = append(list, t.Flag)
	}
	return list
}

// Flags returns the flags of the go command.
func (l Line) Flags() Flags { return l.flags(goFlag) }

// Own returns the flags of [Syntax.Own].
func (l Line) Own() Flags { return l.flags(ownFlag) }

// Unknown returns the other flags before -args.
func (l Line) Unknown() Flags { return l.flags(unknownFlag) }

// Packages returns the packages, which for go run are followed by the program's arguments.
func (l Line) Packages() []string { return l.only(pkg).Words() }

// Args returns the arguments that go test passes on without interpreting them.
func (l Line) Args() []string { return l.only(unknownFlag, argument).Words() }

// BinaryFlags returns the flags that the test binary finds in [Line.Args].
func (l Line) BinaryFlags() Flags { return parse("", l.Args()).Unknown() }

// Words returns the arguments, without dst's own flags.
func (l Line) Words() (words []string) {
	for _, t := range l {
		if t.kind != ownFlag {
			words = append(words, t.words...)
		}
	}
	return words
}

// Len returns the number of arguments from which the line was parsed.
func (l Line) Len() (n int) {
	for _, t := range l {
		n += len(t.words)
	}
	return n
}

// Leading returns the part of the line before the first package, or all if there is none.
func (l Line) Leading() Line {
	if i := slices.IndexFunc(l, func(t token) bool { return t.kind == pkg }); i >= 0 {
		return l[:i]
	}
	return l
}

// Chdir returns the flag -C if it comes first, as the go command requires, and otherwise nothing.
func (l Line) Chdir() Line {
	if len(l) > 0 && l[0].kind == goFlag && l[0].Name == "C" {
		return l[:1]
	}
	return nil
}

// prepend adds flags of the go command, which those that the line has override.
func (l Line) prepend(flags ...string) Line {
	return slices.Insert(l, len(l.Chdir()), parse("test", flags)...)
}

// override adds flags of the go command, in place of those that the line has.
func (l Line) override(flags ...string) Line {
	l = slices.Clone(l)
	for _, f := range parse("test", flags).Flags() {
		l.edit(f.Name, func(string) string { return f.Value })
	}
	return l.prepend(flags...)
}

// edit changes the values of a flag of the go command. They stay in place, since a flag may be all
// that separates the packages from the arguments.
func (l Line) edit(name string, change func(value string) string) {
	for i, t := range l {
		if t.kind == goFlag && t.Name == name {
			l[i].Value = change(t.Value)
			l[i].words = []string{l[i].String()}
		}
	}
}
