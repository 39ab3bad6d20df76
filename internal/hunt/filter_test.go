package hunt

import "testing"

func TestNarrow(t *testing.T) {
	for _, c := range []struct{ pattern, want string }{
		{"", "^TestA_b$"},
		{"A b", "^TestA_b$"},
		{"Other/A", ""},
		{"/x", "^TestA_b$/x"},
		{"A/x y/z", "^TestA_b$/x y/z"},
		{"A/x|Other/y|_b/z", "^TestA_b$/x|^TestA_b$/z"},
		{"A/x|A", "^TestA_b$"},
		{"(Other|A)/(x|y)", "^TestA_b$/(x|y)"},
		{`[/|([:upper:]]_/x\|y`, `^TestA_b$/x\|y`},
	} {
		for _, pattern := range []string{c.pattern, c.want} {
			f, err := ParseFilter(pattern)
			if got := f.narrow("TestA_b"); err != nil || got != c.want {
				t.Errorf("-run %q: got %q, %v, want %q", pattern, got, err, c.want)
			}
			if c.want == "" {
				break
			}
		}
	}
	if _, err := ParseFilter("A/*"); err == nil {
		t.Error("an invalid subtest pattern was accepted")
	}
}
