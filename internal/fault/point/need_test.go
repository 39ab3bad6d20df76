package point

import (
	"strings"
	"testing"
)

func TestParseNeeds(t *testing.T) {
	list, err := ParseNeeds(" pause ;disk-error at /my data/*.log; pause")
	if want := "disk-error at /my data/*.log; pause"; err != nil || list.String() != want {
		t.Errorf("got %q and the error %v, want %q", list, err, want)
	}
	for _, text := range []string{"", "pause;", "pauses", "at /data", "pause at a\nb"} {
		if _, err := ParseNeeds(text); err == nil || !strings.Contains(err.Error(), "expected one of") {
			t.Errorf("%q: got the error %v", text, err)
		}
	}
}

func TestNeedsSelect(t *testing.T) {
	list, _ := ParseNeeds("restart; disk-error at /data/*.log; disk-error at /snap; pause at raft.go:run+*")
	for _, c := range []struct {
		family Family
		at     *Name
		want   bool
	}{
		{Restarts, nil, true},
		{Crashes, nil, false},
		{Pauses, nil, false},
		{Pauses, &Name{Op: Run, Subject: "raft.go:run+3"}, true},
		{Pauses, &Name{Op: Run, Subject: "raft.go:vote+3"}, false},
		{DiskErrors, &Name{Op: Write, Subject: "/data/1.log"}, true},
		{LostData, &Name{Op: Write, Subject: "/data/1.log"}, false},
		{DiskErrors, &Name{Op: Create, Subject: "/snap/1"}, true},
		{DiskErrors, &Name{Op: Write, Subject: "/snap/1"}, false},
	} {
		if got := list.Selects(c.family, c.at); got != c.want {
			t.Errorf("%v at %v: got %t", Need{Family: c.family}, c.at, got)
		}
	}
}
