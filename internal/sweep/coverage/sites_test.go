package coverage

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/report"
)

func TestErrorBranches(t *testing.T) {
	// A comment has the text and rank of each error branch.
	const source = `package p
func f() error {
	_, err := file.Write(b)
	if err != nil { // file.Write 1
		return err
	}
	if syncErr := file.Sync(); syncErr != nil { // file.Sync 0
		rollBack()
	}
	if e := parse(); e != nil { // parse 3
		return e
	}
	if err == nil { // err == nil 2
		done()
	} else {
		retry()
	}
	if errors.Is(err, ErrGone) { // errors.Is(err, ErrGone) 3
		return nil
	}
	if sum != want { // sum != want 3
		return ErrCorrupt
	}
	if id == "" { // id == "" 2
		http.Error(w, "no ID", 400)
		return nil
	}
	switch err {
	case nil:
		done()
	case io.EOF: // io.EOF 2
		done()
	default: // default 2
		retry()
	}
	b, err := os.ReadFile(name)
	switch {
	case err != nil: // os.ReadFile 0
		retry()
	default:
		done()
	}
	if nil != err { // nil != err 2
		retry()
	}
	if _, e := parse(); e != nil { // parse 2
		retry()
	}
	select {
	case <-ctx.Done(): // <-ctx.Done() 3
		return ctx.Err()
	case <-ready:
		return next()
	}
	if e := list.Front(); e != nil {
		return visit(e)
	}
	if err == nil { // err == nil 2
		return nil
	}
	if server != nil {
		return err
	}
}`
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "p.go"), []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	fn := function{name: "f", file: "m/p.go"}
	var got, want []string
	for i, line := range strings.Split(source, "\n") {
		fn.blocks = append(fn.blocks, block{position{i + 1, 1}, 1})
		if _, comment, ok := strings.Cut(line, "// "); ok {
			want = append(want, fmt.Sprint(i+1, " ", comment))
		}
	}
	sites, err := findSites(metadata{"m", []function{fn}}, dir)
	for _, s := range sites {
		if s.Kind == report.ErrorBranch {
			got = append(got, fmt.Sprint(s.Line, " ", s.Text, " ", s.Rank))
		}
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v\nwant %q", got, err, want)
	}
}

func TestBadMetadata(t *testing.T) {
	for _, size := range []int{0, 43, 44, 45} {
		if _, err := decodeMetadata(make([]byte, size)); err == nil {
			t.Errorf("got no error for %d zeros", size)
		}
	}
}
