package main

import (
	"crypto/sha256"
	"fmt"
	"go/scanner"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A record has the hashes of the declarations that the patches edit, in the version of Go for which
// they were last reviewed.
type record struct {
	Version string
	Files   map[string]map[string]string // by file below GOROOT/src, then by declaration
}

// constraint is the name under which a file's build constraint is recorded.
const constraint = "the build constraint"

// watched lists declarations of patched files that the patches depend on, but do not edit.
var watched = map[string][]string{
	"cmd/compile/internal/noder/reader.go":     {"func (r *reader) pkgInit", "func (r *reader) pkgInitOrder"},
	"cmd/compile/internal/staticinit/sched.go": {"func tryWrapGlobalInit", "func OutlineMapInits"},
	"regexp/regexp.go":                         {"type Regexp"},
}

// newRecord hashes each declaration of a GOROOT that is watched, or that differs in the patched text
// of its file.
func newRecord(goroot, version string, patched map[string]string) record {
	r := record{version, map[string]map[string]string{}}
	for _, file := range slices.Sorted(maps.Keys(patched)) {
		sums := hashFile(goroot, file)
		after := hashDeclarations(patched[file])
		maps.DeleteFunc(sums, func(name, sum string) bool {
			return after[name] == sum && name != constraint && !slices.Contains(watched[file], name)
		})
		r.Files[file] = sums
	}
	return r
}

// changed describes each recorded declaration that differs in a GOROOT.
func (r record) changed(goroot string) (lines []string) {
	for _, file := range slices.Sorted(maps.Keys(r.Files)) {
		sums := hashFile(goroot, file)
		for _, name := range slices.Sorted(maps.Keys(r.Files[file])) {
			if sums[name] != r.Files[file][name] {
				lines = append(lines, fmt.Sprintf("src/%s: %s has changed since %s", file, name, r.Version))
			}
		}
	}
	return lines
}

func hashFile(goroot, file string) map[string]string {
	data, _ := os.ReadFile(filepath.Join(goroot, "src", file)) // a missing file has no declarations
	if filepath.Ext(file) != ".go" {
		return map[string]string{"the file": hash(string(data))}
	}
	return hashDeclarations(string(data))
}

// hashDeclarations returns a hash of each top-level declaration but the imports. Directives count,
// but other comments and spaces do not. It only scans the source, whose syntax may be too new for
// this Go's parser.
func hashDeclarations(source string) map[string]string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, scanner.ScanComments)
	sums := map[string]string{}
	var directives, words []string
	depth := 0
	for {
		_, tok, literal := s.Scan()
		switch tok {
		case token.EOF:
			return sums
		case token.LPAREN, token.LBRACE:
			depth++
		case token.RPAREN, token.RBRACE:
			depth--
		}
		switch {
		case strings.HasPrefix(literal, "//go:"):
			directives = append(directives, literal)
		case tok == token.COMMENT:
		case tok.IsLiteral():
			words = append(words, literal)
		case tok != token.SEMICOLON || depth > 0:
			words = append(words, tok.String())
		default:
			if name := nameOf(words); name != "" {
				// A name such as init may occur again.
				sums[name] = hash(fmt.Sprint(sums[name], directives, words))
			}
			directives, words = nil, nil
		}
	}
}

// nameOf returns a name such as "func (s *state) addr" for the tokens of a declaration, or "" for
// imports. A group has the name of its first member.
func nameOf(words []string) string {
	if len(words) == 2 && words[0] == "package" {
		return constraint
	}
	if len(words) < 3 || words[0] == "import" {
		return ""
	}
	end := slices.Index(words[:len(words)-1], ")")
	switch {
	case words[1] != "(":
		return words[0] + " " + words[1]
	case words[0] == "func" && end > 2:
		receiver := strings.TrimSpace(words[2] + " " + strings.Join(words[3:end], ""))
		return fmt.Sprintf("func (%s) %s", receiver, words[end+1])
	default:
		return words[0] + " " + words[2]
	}
}

func hash(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }
