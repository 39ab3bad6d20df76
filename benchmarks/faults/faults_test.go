package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// A new recall case or general workload has to be added to the lists.
func TestCasesAreComplete(t *testing.T) {
	t.Chdir("../..")
	bugs, err := loadBugs()
	if err != nil {
		t.Fatal(err)
	}
	var listed, found []string
	for _, b := range bugs {
		listed = append(listed, filepath.Join(b.Dir, b.Package, b.Test))
	}
	test := regexp.MustCompile(`(?m)^func (Test\w+)`)
	for _, pattern := range []string{
		lab.RecallDir + "/*/workload_test.go", lab.RecallDir + "/heldout/*/workload_test.go", "examples/findings/*/*/search_test.go",
	} {
		files, _ := filepath.Glob(pattern) // the patterns are valid
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range test.FindAllStringSubmatch(string(source), -1) {
				if dir := filepath.Dir(file); filepath.Base(dir) != "etcd" {
					found = append(found, filepath.Join(dir, m[1]))
				}
			}
		}
	}
	slices.Sort(listed)
	slices.Sort(found)
	if !slices.Equal(listed, found) {
		t.Errorf("the benchmark lists\n%q\nbut the repository has\n%q", listed, found)
	}
}

func TestMeanOfUDPCases(t *testing.T) {
	base, this := count{Seeds: 10, Hits: 2, CPU: time.Second}, count{Seeds: 10, Hits: 6, CPU: time.Second}
	rows := []row{{bug{name: udpCases[0]}, base, this}, {bug{name: "dque-enqueue"}, base, base}}
	if got, want := (&table{rows: rows}).means(), "| UDP | 1 | 3.00 | "+udpCases[0]+", 3.00 |\n"; !strings.HasSuffix(got, want) {
		t.Errorf("got\n%swant the last row\n%s", got, want)
	}
}

func TestMeans(t *testing.T) {
	rows := []row{
		{bug{name: "dque-enqueue"}, count{Seeds: 100, CPU: time.Second}, count{Seeds: 100, Hits: 8, CPU: 2 * time.Second}},
		{bug{name: "buntdb-torn-tail", noChaos: true}, count{Seeds: 10, Hits: 4, CPU: time.Second}, count{Seeds: 10, Hits: 4, CPU: 2 * time.Second}},
	}
	for _, tt := range []struct {
		bySeeds bool
		want    string
	}{
		{false, "| all | 2 | 2.00 | buntdb-torn-tail, 0.50 |\n| all, with Chaos | 1 | 8.00 | dque-enqueue, 8.00 |\n"},
		{true, "| all | 2 | 4.00 | buntdb-torn-tail, 1.00 |\n| all, with Chaos | 1 | 16.00 | dque-enqueue, 16.00 |\n"},
	} {
		if got := (&table{tt.bySeeds, rows}).means(); !strings.HasSuffix(got, tt.want) || strings.Contains(got, string(heldOut)) {
			t.Errorf("got\n%swant no held-out cases, and\n%s", got, tt.want)
		}
	}
}
