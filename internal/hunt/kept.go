package hunt

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/internal/base/cache"
)

// reuse puts the package's binary from an earlier hunt at the path to which the go command will link.
// That command leaves a binary alone if its build ID shows that it is up to date, and otherwise
// replaces it. Call keep after it has succeeded. Goroot tells a simulation build
// from an ordinary one.
//
// A binary that cannot be restored or kept only costs a link, so errors are ignored.
func (b *builder) reuse(p *pkg, goroot, path string) (keep func()) {
	// Build IDs do not cover linked programs. They do cover the directory of a downloaded module,
	// which is new each time.
	if len(b.named) > 0 || b.work != "" {
		return func() {}
	}
	// Different builds of a package should not displace each other.
	flags := b.settings.Flags
	name := fmt.Sprintf("%.12x", sha256.Sum256(fmt.Append(nil, p.Dir, goroot, flags.Value("tags"), argsFor(flags, forBuild))))
	_ = os.MkdirAll(filepath.Dir(path), 0o777)
	_ = cache.RestoreBinary(name, path)
	old, _ := os.Stat(path)
	return func() {
		if linked, err := os.Stat(path); err == nil && (!os.SameFile(old, linked) || old.Size() != linked.Size()) {
			_ = cache.KeepBinary(name, path)
		}
	}
}
