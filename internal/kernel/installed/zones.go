package installed

import (
	"path/filepath"
	"sync"
)

// zones remembers the results of isZone, since PostgreSQL lists the zones at each start.
var zones struct {
	sync.Mutex
	known map[Version]bool
}

// isZone reports whether an entry of a time zone database is a zone or a region.
//
// Programs search those directories to ignore the case of a name. What else they hold, such as
// "localtime", "right" and tables, differs between machines, so listings leave it out. A program can
// still open it by name.
func (f *File) isZone() bool {
	zones.Lock()
	defer zones.Unlock()
	is, known := zones.known[f.Version]
	if known {
		return is
	}
	if path, err := filepath.EvalSymlinks(f.path); err == nil && 'A' <= f.name()[0] && f.name()[0] <= 'Z' {
		target := Stat(path)
		is = target != nil && (target.mode.IsDir() || target.hasPrefix("TZif"))
	}
	if zones.known == nil {
		zones.known = map[Version]bool{}
	}
	zones.known[f.Version] = is
	return is
}
