package seam

import (
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/dstkit/dst/internal/base/platform"
)

// Supported lists the Go releases that the patches are made for.
func Supported() []string { return []string{"1.26", "1.27"} }

// fallback is the version that dst selects if the installed one is not supported.
const fallback = "go1.27.3"

// Newest returns the last of the [Supported] releases.
func Newest() string { return Supported()[len(Supported())-1] }

// isNewer reports whether a version, or a preview, belongs to a release after the supported ones.
func isNewer(v string) bool { return version.Compare(version.Lang(Number(v)), "go"+Newest()) > 0 }

// A ReleaseError refuses a Go release that no patches are made for.
type ReleaseError struct {
	Found  string // what the GOROOT calls itself, e.g. "go1.25.4" or "devel"
	GOROOT string
	Advice string // why no supported release was selected, and how to get one
}

func (e *ReleaseError) Error() string {
	message := fmt.Sprintf("simulation builds need Go %s, found %s in %s; %s", strings.Join(Supported(), " or "), e.Found, e.GOROOT, e.Advice)
	if isNewer(e.Found) {
		message += fmt.Sprintf("; to try %s itself, set %s=on", Number(e.Found), NewerVariable)
	}
	return message
}

// A PlatformError refuses a target that cannot be simulated.
type PlatformError struct{ GOOS, GOARCH string }

func (e *PlatformError) Error() string {
	return fmt.Sprintf("simulation builds are for linux/amd64 and linux/arm64, found GOOS=%s GOARCH=%s; %s",
		e.GOOS, e.GOARCH, platform.Remedy(runtime.GOOS, runtime.GOARCH))
}

// readVersion returns the first line of the GOROOT's VERSION file, or "devel"
// where there is none: a checkout of the Go repository has no such file, or
// one that begins with "devel".
func readVersion(goroot string) (string, error) {
	data, err := os.ReadFile(filepath.Join(goroot, "VERSION"))
	if os.IsNotExist(err) {
		if _, err := os.Stat(filepath.Join(goroot, "src", "runtime")); err != nil {
			return "", fmt.Errorf("expected a Go installation in GOROOT %s, found no VERSION file and no src/runtime; unset GOROOT, or set it to an installation", goroot)
		}
		return "devel", nil
	}
	if err != nil {
		return "", fmt.Errorf("cannot tell the Go release of GOROOT %s: %w", goroot, err)
	}
	line, _, _ := strings.Cut(string(data), "\n")
	return strings.TrimSpace(line), nil
}

// Number returns a version of Go without what vendors and experiments append to it: "go1.26.8" for
// "go1.26.8-X:nodwarf5" or "go1.26.8 (Red Hat 1.26.8-1.el9)".
func Number(v string) string {
	if i := strings.IndexAny(v, " -"); i >= 0 {
		return v[:i]
	}
	return v
}

// releaseOf maps a version such as "go1.26.8" to the release whose patches fit
// it, "1.26". Vendors append to the version ("go1.26.8-acme", "go1.26.8 X:exp"):
// these pass. If such a vendor changed what we patch, an anchor is missing.
func releaseOf(v string) (string, bool) {
	v, _, _ = strings.Cut(v, " ")
	if !version.IsValid(v) {
		return "", false
	}
	lang := version.Lang(v)
	number, _, _ := strings.Cut(strings.TrimPrefix(v, lang), "-")
	if strings.Contains(number, "rc") || strings.Contains(number, "beta") {
		return "", false
	}
	for _, s := range Supported() {
		if lang == "go"+s {
			return s, true
		}
	}
	return "", false
}
