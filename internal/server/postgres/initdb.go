package postgres

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/server"
)

// ImageLocale is the locale of the official image.
const ImageLocale = "en_US.utf8"

// Hosts do not see the machine's locales, which differ between machines. They get their own.
const (
	localeDir     = "/usr/lib/locale"
	localeSources = "/usr/share/i18n/locales/"
	localedef     = "/usr/bin/localedef"
)

// An Initdb holds the arguments of initdb, and the locales that they need.
type Initdb struct {
	args      []string
	languages []string // of the locales, such as "en_US"
	collation string   // its language, or "" for the order of code points
	compiled  bool     // or else each locale is a copy of C.utf8
	unicode   string   // the machine's directory of C.utf8
	key       string   // identifies the locales
}

var (
	shellWord  = regexp.MustCompile(`(?:[^\s"']|"[^"]*"|'[^']*')+`)
	quotedPart = regexp.MustCompile(`"([^"]*)"|'([^']*)'`)
	utf8Locale = regexp.MustCompile(`(?:^|=)([a-z]{2,3}_[A-Z]{2})\.(?i:utf-?8)$`)
)

// NewInitdb returns an Initdb for a default locale, and for further arguments with a shell's quotes.
// With musl, as in Alpine, each locale has Unicode's letters and sorts by code point. It is called in
// kernel context.
func NewInitdb(locale, args string, musl bool) Initdb {
	in := Initdb{args: []string{"--locale=" + locale}}
	for _, word := range shellWord.FindAllString(args, -1) {
		in.args = append(in.args, quotedPart.ReplaceAllString(word, "$1$2"))
	}
	in.compiled = !musl && installed.Stat(localedef) != nil && installed.Stat(localeSources+"en_US") != nil
	for _, arg := range append([]string{ImageLocale}, in.args...) {
		// Initdb itself refuses a name that is left out.
		if name := language(arg); name != "" && !slices.Contains(in.languages, name) && (!in.compiled || installed.Stat(localeSources+name) != nil) {
			in.languages = append(in.languages, name)
		}
	}
	if !musl {
		in.collation = language(cmp.Or(in.option("--lc-collate"), in.option("--locale")))
	}
	in.key = fmt.Sprint(in.languages, in.compiled)
	for _, dir := range []string{localeDir + "/C.UTF-8", localeDir + "/C.utf8"} {
		if f := installed.Stat(dir + "/LC_CTYPE"); f != nil {
			in.unicode, in.key = dir, fmt.Sprint(in.key, f.Version)
		}
	}
	return in
}

// language returns the language of the UTF-8 locale at the end of an argument, or "".
func language(arg string) string {
	if m := utf8Locale.FindStringSubmatch(arg); m != nil {
		return m[1]
	}
	return ""
}

// option returns the last value of a long option, or "".
func (in Initdb) option(name string) (value string) {
	for i, arg := range in.args {
		if rest, ok := strings.CutPrefix(arg, name+"="); ok {
			value = rest
		} else if arg == name && i+1 < len(in.args) {
			value = in.args[i+1]
		} else if arg == "--no-locale" && name == "--locale" {
			value = "C"
		}
	}
	return value
}

// Key identifies the result of initdb, for a cached directory.
func (in Initdb) Key() string { return fmt.Sprintf("%q %q %s", in.args, in.collation, in.key) }

// Linguistic reports whether text sorts by the rules of a language.
func (in Initdb) Linguistic() bool { return in.collation != "" }

// Approximation names the collation and its substitute, if the machine cannot compile the locale.
func (in Initdb) Approximation() (asked, ran string, approximated bool) {
	return "the collation " + in.collation + ".utf8", "ICU's or, without ICU, C; install the package locales",
		in.Linguistic() && !in.compiled && in.option("--locale-provider") == ""
}

// Attempts returns the arguments for each attempt to run initdb, until one succeeds.
func (in Initdb) Attempts() [][]string {
	if _, _, approximated := in.Approximation(); !approximated {
		return [][]string{in.args}
	}
	// Like glibc's, this collation orders by letters first, and then by case and punctuation. It needs
	// version 15, and a build with ICU.
	icu := []string{"--locale-provider=icu", "--icu-locale=" + strings.ReplaceAll(in.collation, "_", "-") + "-u-ka-shifted"}
	return [][]string{slices.Concat(in.args, icu), in.args}
}

// InstallLocales gives a host the locales, unless it has them. The first call must precede the host's
// first installed program. The locales are a cached directory, so the run records their digest.
func (in Initdb) InstallLocales(h *dst.Host) {
	if _, err := h.Disk().Stat(localeDir + "/" + ImageLocale); err == nil || len(in.languages) == 0 {
		return
	}
	server.CacheDir(h, localeDir, in.key, "build", func(w *dst.World, h *dst.Host) {
		if in.unicode == "" {
			w.Fatalf("expected the locale C.utf8 in %s, found none; install the C library's locales", localeDir)
		}
		h.CopyDir(in.unicode, localeDir+"/C.utf8")
		for _, name := range in.languages {
			dir := localeDir + "/" + name + ".utf8"
			if !in.compiled {
				h.CopyDir(in.unicode, dir)
			} else if err := server.Run(h, dst.Command(localedef, "-i", name, "-f", "UTF-8", dir), "PATH=/usr/bin:/bin"); err != nil {
				w.Fatalf("localedef: %v: %s", err, server.LastProblem(h, errlog.Reason))
			}
		}
	})
}
