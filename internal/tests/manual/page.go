// Package manual reads the project's Markdown pages for the tests that keep them correct: links
// resolve, excerpts match their source, and commands print what the pages show.
package manual

import (
	"fmt"
	"os"
	"strings"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

// A Page holds the parts of a Markdown file that tests check.
type Page struct {
	Anchors []string // of the headings, as GitHub derives them
	Links   []string // the destinations of links and images
	Blocks  []Block
}

// A Language is the first word of a code block's info string.
type Language string

// The languages of the pages that tests follow.
const (
	Shell  Language = "sh"
	Go     Language = "go"
	Output Language = "text" // what the preceding commands print
)

// A Block is a code block. An indented one has no Language.
type Block struct {
	Section  string // the anchor of the nearest heading above
	Language Language
	Text     string
}

// Read parses a Markdown file.
func Read(file string) (*Page, error) {
	source, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return parse(source), nil
}

func parse(source []byte) *Page {
	var (
		page    Page
		section string
		uses    = map[string]int{}
	)
	root := goldmark.New(goldmark.WithExtensions(extension.Table)).Parser().Parse(text.NewReader(source))
	_ = ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // this returns no error
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.Heading:
			name := anchor(string(n.Text(source)))
			if section = name; uses[name] > 0 {
				section = fmt.Sprintf("%s-%d", name, uses[name])
			}
			uses[name]++
			page.Anchors = append(page.Anchors, section)
		case *ast.Link:
			page.Links = append(page.Links, string(n.Destination))
		case *ast.Image:
			page.Links = append(page.Links, string(n.Destination))
		case *ast.FencedCodeBlock:
			page.Blocks = append(page.Blocks, Block{section, Language(n.Language(source)), content(n, source)})
		case *ast.CodeBlock:
			page.Blocks = append(page.Blocks, Block{section, "", content(n, source)})
		}
		return ast.WalkContinue, nil
	})
	return &page
}

func anchor(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-' || r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r):
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
}

func content(block ast.Node, source []byte) string {
	var b strings.Builder
	for i := range block.Lines().Len() {
		line := block.Lines().At(i)
		b.Write(line.Value(source))
	}
	return strings.ReplaceAll(b.String(), "\r\n", "\n")
}
