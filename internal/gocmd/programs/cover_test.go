package programs

import "testing"

func TestMatcher(t *testing.T) {
	var (
		own      = &listedPackage{ImportPath: "example.com/m/store", Dir: "/m/store", Module: &listedModule{Main: true}}
		vendored = &listedPackage{ImportPath: "example.com/lib", Dir: "/m/vendor/example.com/lib", Module: &listedModule{}}
		standard = &listedPackage{ImportPath: "net/http", Dir: "/go/src/net/http", Standard: true}
	)
	for _, test := range []struct {
		pattern string
		want    [3]bool
	}{
		{"all", [3]bool{true, true, true}},
		{"std", [3]bool{false, false, true}},
		{"work", [3]bool{true, false, false}},
		{"../...", [3]bool{true, false, false}},
		{"../store/...", [3]bool{true, false, false}},
		{"../vendor/...", [3]bool{false, true, false}},
		{"./...", [3]bool{}},
		{"example.com/...", [3]bool{true, true, false}},
		{"example.com/m", [3]bool{}},
		{"example.com/li/...", [3]bool{}},
		{"n...p", [3]bool{false, false, true}},
		{"(\xff", [3]bool{}},
	} {
		match := matcher(test.pattern, "/m/sim")
		if got := [3]bool{match(own), match(vendored), match(standard)}; got != test.want {
			t.Errorf("%q matches %v, want %v", test.pattern, got, test.want)
		}
	}
}
