package saved

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A binary from dst test -c may run far from its package, where nothing else would show that the
// saved failures were left behind.

const shipAdvice = "copy the package's testdata directory there, or build the binary again if the files were removed on purpose"

// built is [rerun.Built] for the package under test.
func built(dir string) (failures int, existed bool) {
	return rerun.Built(strings.TrimSuffix(linked.TestBuild.Path, ".test"), dir)
}

// CheckShipped returns an error if a test has fewer saved failures than when the binary was built.
func CheckShipped(t artifact.Test) error {
	for _, dir := range dirs(t) {
		want, _ := built(dir)
		if want == 0 {
			continue
		}
		if got := rerun.CountSaved(filepath.Join(testbin.Dir, dir)); got < want {
			return fmt.Errorf("expected %s in %s, as when this binary was built, found %d under %s; %s", text.Count(want, "saved failure"), dir, got, testbin.Dir, shipAdvice)
		}
	}
	return nil
}

// CheckTestdata returns an error if the package had a testdata directory when the binary was built,
// and has none here. Tests that loop over its files, such as fuzz targets, pass without them.
func CheckTestdata() error {
	if _, existed := built(rerun.Testdata); !existed {
		return nil
	}
	if _, err := os.Stat(rerun.Testdata); err == nil {
		return nil
	}
	return fmt.Errorf("%s: expected the directory testdata, as when this binary was built, found none under %s; %s", testbin.Package(), testbin.Dir, shipAdvice)
}
