package dialect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

const prefix = "DST_"

// Variable returns the environment variable of a setting.
func Variable(setting string) string { return prefix + strings.ToUpper(setting) }

var (
	// general names the variables that both commands honour, and that have no flag.
	general = strings.Fields("parts limits path cache_size container container_image container_flags newer_go")

	// private names the variables that dst sets for its own processes, and that of the workflow in
	// docs/ci.md.
	private = strings.Fields("command tagged called outside flags executable terminal notice_file record work hunt hunt_programs race_builds link_record json_copy git_url")
)

// Public reports whether a variable is one that users set for dst.
func Public(name string) bool {
	return slices.ContainsFunc(slices.Concat(TestSettings, general), func(setting string) bool { return Variable(setting) == name })
}

// Unread returns a warning for each DST_ variable in environ that has a value but no effect, given
// the [TestSettings] that the command honours.
func Unread(environ, honoured []string) (warnings []string) {
	public := slices.Concat(TestSettings, general)
	for _, entry := range slices.Sorted(slices.Values(environ)) {
		name, value, _ := strings.Cut(entry, "=")
		is := func(setting string) bool { return Variable(setting) == name }
		switch {
		case !strings.HasPrefix(name, prefix) || value == "" || slices.ContainsFunc(slices.Concat(honoured, general, private), is):
		case slices.ContainsFunc(TestSettings, is):
			warnings = append(warnings, name+" is ignored: it applies to dst test")
		default:
			warnings = append(warnings, fmt.Sprintf("%s is ignored: dst has no such variable%s", name, suggestion(name[len(prefix):], public, Variable)))
		}
	}
	return warnings
}

// CheckFlag returns an error if the name of a flag begins with "dst." but is not one of the [TestSettings].
func CheckFlag(name string) error {
	setting, ok := strings.CutPrefix(name, "dst.")
	if !ok || slices.Contains(TestSettings, setting) {
		return nil
	}
	asFlag := func(setting string) string { return "-dst." + setting }
	return fmt.Errorf("-%s is not a flag of dst test%s", name, suggestion(setting, TestSettings, asFlag))
}

// suggestion returns a clause that spells the setting of which a name may be a misspelling, or "".
func suggestion(name string, settings []string, spell func(setting string) string) string {
	name = strings.ToLower(name)
	closerThenLonger := func(a, b string) int { return cmp.Or(distance(name, a)-distance(name, b), len(b)-len(a)) }
	best := slices.MinFunc(settings, closerThenLonger)
	if distance(name, best) > len(best)/3 {
		return ""
	}
	return "; did you mean " + spell(best) + "?"
}

// distance returns how many bytes must be inserted, deleted, replaced or swapped with a neighbor to
// turn a into b.
func distance(a, b string) int {
	d := make([][]int, len(a)+1) // between a[:i] and b[:j]
	for i := range d {
		d[i] = make([]int, len(b)+1)
		for j := range d[i] {
			switch {
			case i == 0 || j == 0:
				d[i][j] = i + j
			case a[i-1] == b[j-1]:
				d[i][j] = d[i-1][j-1]
			case i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1]:
				d[i][j] = 1 + min(d[i-1][j], d[i][j-1], d[i-2][j-2])
			default:
				d[i][j] = 1 + min(d[i-1][j], d[i][j-1], d[i-1][j-1])
			}
		}
	}
	return d[len(a)][len(b)]
}
