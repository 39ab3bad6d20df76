package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"github.com/dstkit/dst/internal/gocmd"
)

// publishCmd makes this repository's files a version of the module, and a folder the proxy that
// has it: publish VERSION FOLDER. A further path and folder name another module. The script may download what the module requires.
func publishCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 && len(args) != 4 {
		ts.Fatalf("usage: publish version folder [module source]")
	}
	version, proxy, path, source := args[0], ts.MkAbs(args[1]), gocmd.Module, ts.Getenv("REPO")
	if len(args) == 4 {
		path, source = args[2], ts.MkAbs(args[3])
	}
	dir := filepath.Join(proxy, path, "@v")
	ts.Check(os.MkdirAll(dir, 0o755))
	mod, err := os.ReadFile(filepath.Join(source, "go.mod"))
	ts.Check(err)
	for name, text := range map[string]string{
		"list": version + "\n", version + ".mod": string(mod), version + ".info": `{"Version":"` + version + `","Time":"2026-01-01T00:00:00Z"}`,
	} {
		ts.Check(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	f, err := os.Create(filepath.Join(dir, version+".zip"))
	ts.Check(err)
	ts.Check(zip.CreateFromDir(f, module.Version{Path: path, Version: version}, source))
	ts.Check(f.Close())

	ownModuleCache(ts)
	ts.Setenv("GOPROXY", "file://"+proxy+","+ts.Getenv("GOPROXY"))
}

// Users download the module's zip, so it leaves out the large fixtures.
func TestZipHasNoRecordedFixtures(t *testing.T) {
	const root = "../.."
	files, err := zip.CheckDir(root)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(files.Valid, filepath.Join(root, "go.mod")) {
		t.Fatalf("expected go.mod among the %d files of the zip", len(files.Valid))
	}
	for _, dir := range []string{"internal/requests/testdata", "internal/diagnose/testdata"} {
		inDir := func(file string) bool { return strings.HasPrefix(file, filepath.Join(root, dir)) }
		if slices.ContainsFunc(files.Valid, inDir) {
			t.Errorf("the zip has files of %s; a go.mod there keeps them out", dir)
		}
	}
}

// ownModuleCache keeps a script's downloads out of this machine's module cache, where the next run
// would find them. That cache serves as a proxy instead.
func ownModuleCache(ts *testscript.TestScript) {
	out, err := exec.Command("go", "env", "GOMODCACHE").Output()
	ts.Check(err)
	cache := "file://" + filepath.Join(strings.TrimSpace(string(out)), "cache", "download")
	ts.Setenv("GOMODCACHE", ts.MkAbs("modules"))
	ts.Setenv("GOPROXY", cache+","+ts.Getenv("PROXY"))
	ts.Setenv("GONOSUMDB", "*")
}
