package testbin

import (
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"runtime"
	"sync"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
)

// Code returns what this binary was built from.
var Code = sync.OnceValue(func() report.Code {
	c := report.Code{Build: runtime.Version() + " -tags=" + BuildSetting("-tags"), Digest: digest()}
	c.Commit, c.Modified = rerun.Commit()
	return c
})

// digest returns a checksum of this binary, or "" if it cannot be read.
func digest() string {
	f, err := os.Open(Self)
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }() // it is only read
	sum := crc32.NewIEEE()
	if _, err := io.Copy(sum, f); err != nil {
		return ""
	}
	return fmt.Sprintf("%08x", sum.Sum32())
}
