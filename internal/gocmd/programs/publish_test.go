package programs

import (
	"bytes"
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

// publish adds a directory to the module proxy in $WORK/proxy: publish VERSION MODULE DIRECTORY.
// The directory need not have a go.mod.
func publish(ts *testscript.TestScript, _ bool, args []string) {
	m, source := module.Version{Version: args[0], Path: args[1]}, ts.MkAbs(args[2])
	gomod, err := os.ReadFile(filepath.Join(source, "go.mod"))
	if err != nil {
		gomod = []byte("module " + m.Path + "\n")
	}
	var archive bytes.Buffer
	ts.Check(zip.CreateFromDir(&archive, m, source))

	dir := filepath.Join(ts.Getenv("WORK"), "proxy", m.Path, "@v")
	ts.Check(os.MkdirAll(dir, 0o777))
	write := func(name string, data []byte) { ts.Check(os.WriteFile(filepath.Join(dir, name), data, 0o666)) }
	earlier, _ := os.ReadFile(filepath.Join(dir, "list")) // missing for the first version
	write("list", append(earlier, m.Version+"\n"...))
	write(m.Version+".info", []byte(`{"Version":"`+m.Version+`"}`))
	write(m.Version+".mod", gomod)
	write(m.Version+".zip", archive.Bytes())
}
