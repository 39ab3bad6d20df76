package onefault

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestIsTest(t *testing.T) {
	const (
		plain = "package p\n\nfunc Open() {}\n"
		mixed = `package p
import "testing"
func Open() { testing.Testing() }
func MustOpen(t testing.TB) {}
func (c *cluster) Start() {}
type cluster struct{ t *testing.T }
`
	)
	root, onTesting := t.TempDir(), []string{"testing"}
	cases := []struct {
		Package
		source string
		line   int
		want   bool
	}{
		{Package{ImportPath: "m/cmd", Name: "main", Deps: []string{"m/internal/backtest", "m/a", "m/b", "m/c", "contest", "testing"}}, plain, 3, false},
		{Package{ImportPath: "m/internal/backtest"}, plain, 3, false},
		{Package{ImportPath: "m/a", Deps: onTesting}, mixed, 3, false},
		{Package{ImportPath: "m/b", Deps: onTesting}, mixed, 4, true},
		{Package{ImportPath: "m/c", Deps: onTesting}, mixed, 5, true},
		{Package{ImportPath: "m/internal/tested", Deps: onTesting}, mixed, 3, false},
		{Package{ImportPath: "m/latest", Deps: []string{"m/internal/attest"}}, plain, 3, false},
		{Package{ImportPath: "m/internal/attest"}, plain, 3, false},
		{Package{ImportPath: "m/internal/fixtures"}, plain, 3, true},
		{Package{ImportPath: "m/harness", Deps: onTesting}, plain, 3, true},
		{Package{ImportPath: "contest", DepOnly: true}, mixed, 3, false},
		{Package{ImportPath: "driver", DepOnly: true}, plain, 3, false},
		{Package{ImportPath: "framework", DepOnly: true}, mixed, 3, true},
	}
	var packages []Package
	for _, c := range cases {
		c.Dir = filepath.Join(root, c.ImportPath)
		if err := os.MkdirAll(c.Dir, 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(c.Dir+"/p.go", []byte(c.source), 0o666); err != nil {
			t.Fatal(err)
		}
		packages = append(packages, c.Package)
	}
	code := NewCode(root+"/m", "m/internal/tested", packages)
	for i, c := range cases {
		if got := code.isTest(event.Frame{File: packages[i].Dir + "/p.go", Line: c.line}); got != c.want {
			t.Errorf("%s, line %d: isTest is %t, want %t", c.ImportPath, c.line, got, c.want)
		}
	}
}
