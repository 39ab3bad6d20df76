package limit

import "testing"

func TestParse(t *testing.T) {
	for text, want := range map[string]Set{
		"":                           {},
		"off":                        None(),
		"memory=4GiB, Steps=off\r\n": {Memory: 4 << 30, Steps: Off},
		"disk=1000,goroutines=7":     {Disk: 1000, Goroutines: 7},
	} {
		if got, err := Parse(text); got != want || err != nil {
			t.Errorf("Parse(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"4GiB", "memory", "memory=0", "memory=-1", "memory=4GB", "steps=1KiB", "steps=1,000", "disk=99999999TiB"} {
		if got, err := Parse(text); err == nil {
			t.Errorf("Parse(%q) = %v, want an error", text, got)
		}
	}
	for i, n := range Defaults() {
		r := Resource(i)
		if got, err := Parse(r.String() + "=" + r.Format(n)); got[r] != n {
			t.Errorf("%v: %d became %d, %v", r, n, got[r], err)
		}
	}
}
