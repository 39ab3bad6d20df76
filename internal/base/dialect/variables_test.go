package dialect

import (
	"strings"
	"testing"
)

func TestUnread(t *testing.T) {
	for entry, want := range map[string]string{
		"DST_SEEDS=5":       "",
		"DST_LIMITS=off":    "",
		"DST_COMMAND=x":     "",
		"DST_SEDS=":         "",
		"ADST_SEDS=5":       "",
		"DST_VERIFY=1":      "DST_VERIFY is ignored: it applies to dst test",
		"DST_SEDS=5":        "DST_SEDS is ignored: dst has no such variable; did you mean DST_SEEDS?",
		"DST_PRAT=1/2":      "DST_PRAT is ignored: dst has no such variable; did you mean DST_PART?",
		"DST_seed=5":        "DST_seed is ignored: dst has no such variable; did you mean DST_SEED?",
		"DST_CACHESIZE=1GB": "DST_CACHESIZE is ignored: dst has no such variable; did you mean DST_CACHE_SIZE?",
		"DST_HOST=secret":   "DST_HOST is ignored: dst has no such variable",
		"DST_=1":            "DST_ is ignored: dst has no such variable",
	} {
		if got := strings.Join(Unread([]string{entry}, Shared), "\n"); got != want {
			t.Errorf("%s: got %q, want %q", entry, got, want)
		}
	}
}

func TestCheckFlag(t *testing.T) {
	for _, name := range []string{"dst.seed", "dst.v", "sead", "test.run"} {
		if err := CheckFlag(name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for name, advice := range map[string]string{
		"dst.sead":   "; did you mean -dst.seed?",
		"dst.seedz":  "; did you mean -dst.seeds?",
		"dst.Seed":   "; did you mean -dst.seed?",
		"dst.worker": "; did you mean -dst.workers?",
		"dst.host":   "",
		"dst.":       "",
	} {
		want := "-" + name + " is not a flag of dst test" + advice
		if err := CheckFlag(name); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}
}
