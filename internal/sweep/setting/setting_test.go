package setting

import (
	"strings"
	"testing"
)

func TestLevels(t *testing.T) {
	defer clear(flags)
	for text, want := range map[string]int{"": Unset, "0": 0, "1": 1, "2": 2, "true": 1, "false": 0} {
		clear(flags)
		t.Setenv("DST_V", text)
		if s, err := Load(); err != nil || s.Verbose != want {
			t.Errorf("DST_V=%q: got %d, %v, want %d", text, s.Verbose, err, want)
		}
		t.Setenv("DST_V", "3")
		flags["v"] = text
		if s, err := Load(); err != nil || s.Verbose != want {
			t.Errorf("-dst.v=%s over DST_V=3: got %d, %v, want %d", text, s.Verbose, err, want)
		}
	}
}

func TestInvalid(t *testing.T) {
	for name, text := range map[string]string{"v": "loud", "workers": "5000", "shrink": "-1ns", "stop": "3", "schedule": "none", "profile": "none"} {
		flags[name] = text
		if _, err := Load(); err == nil || !strings.HasPrefix(err.Error(), "-dst."+name+"="+text+": ") {
			t.Errorf("-dst.%s=%s: got error %v", name, text, err)
		}
		clear(flags)
	}
}
