package cache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// stampFile dates the last pruning, and holds the limit at that time.
const stampFile = "pruned"

// grew makes the next call of [Trim] prune, because an entry is new or larger.
func grew(entry string) {
	_ = os.Remove(filepath.Join(filepath.Dir(filepath.Dir(entry)), stampFile)) // it may not exist
}

// Trim prunes the cache if it has grown, the limit has changed, or a day has passed. Otherwise it
// reads one file. It fails only if the limit is invalid.
func Trim() error {
	limit, err := Limit()
	if err != nil || limit == Off {
		return err
	}
	if root, err := Dir(); err == nil && due(root, limit, now()) {
		prune(root, limit, now())
	}
	return nil
}

// due reports whether the caller is to prune, and records that it does.
func due(root string, limit Size, now time.Time) bool {
	stamp, want := filepath.Join(root, stampFile), strconv.FormatInt(int64(limit), 10)+"\n"
	if info, err := os.Stat(stamp); err == nil && now.Sub(info.ModTime()).Abs() < day {
		if text, _ := os.ReadFile(stamp); string(text) == want {
			return false
		}
	}
	return os.WriteFile(stamp, []byte(want), 0o666) == nil
}

// prune removes the entries that are too old, and then the least recently used ones until the cache
// fits the limit. Test binaries go first, as they are the cheapest to make again. What it cannot
// remove now is left for the next time.
func prune(root string, limit Size, now time.Time) {
	entries := scan(root)
	entries, _, _ = evict(entries, func(e *entry, _ Size) bool { return now.Sub(e.used) > e.maxAge })
	entries, _, _ = evict(entries, func(e *entry, total Size) bool {
		return total > limit && e.kind == Binaries && now.Sub(e.used) > e.margin
	})
	_, _, _ = evict(entries, func(e *entry, total Size) bool { return total > limit && now.Sub(e.used) > e.margin })
}

// A Cleaning is the result of [Clean].
type Cleaning struct {
	Freed    Usages
	InUse    Usages // by running processes
	Reserved Usages // see [Reserve]

	BrokeReservation bool // an entry was removed although it was reserved
}

// Clean removes all entries that no process holds. Unless all is set, it keeps the reserved ones.
func Clean(all bool) (Cleaning, error) {
	root, err := Dir()
	if err != nil {
		return Cleaning{}, err
	}
	// The hour allows for entries that are used meanwhile, and for clocks that differ.
	soon := now().Add(time.Hour)
	reserved := func(e *entry) bool { return e.used.After(soon) }
	kept, removed, err := evict(scan(root), func(e *entry, _ Size) bool { return all || !reserved(e) })
	var inUse, forLater []*entry
	for _, e := range kept {
		if !all && reserved(e) {
			forLater = append(forLater, e)
		} else if !e.failed {
			inUse = append(inUse, e)
		}
	}
	return Cleaning{usagesOf(removed), usagesOf(inUse), usagesOf(forLater), slices.ContainsFunc(removed, reserved)}, err
}

// evict removes, in order, the entries that unwanted selects and that are not in use. Total is the
// size of all that remain.
func evict(entries []*entry, unwanted func(e *entry, total Size) bool) (kept, removed []*entry, err error) {
	total := usagesOf(entries).Total()
	for _, e := range entries {
		needed := slices.ContainsFunc(kept, func(k *entry) bool { return k.needs(e) })
		if needed || !unwanted(e, total) {
			kept = append(kept, e)
			continue
		}
		switch failure := e.remove(); failure {
		case nil:
			removed, total = append(removed, e), total-Size(e.size)
		case errInUse:
			kept = append(kept, e)
		default:
			kept, e.failed = append(kept, e), true
			err = errors.Join(err, fmt.Errorf("cannot remove %s: %w", e.path, failure))
		}
	}
	return kept, removed, err
}

var errInUse = errors.New("in use")

// remove removes an entry, unless a process holds it or has used it since the scan.
func (e *entry) remove() error {
	f, err := os.Open(e.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // another process was faster
	} else if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // it was only locked
	if err := lock(f, exclusiveNow); err != nil {
		return err
	}
	if info, ok := stillAt(f, e.path); info == nil {
		return nil
	} else if !ok || !info.ModTime().Equal(e.info.ModTime()) {
		return errInUse
	}
	if !canLock {
		_ = f.Close() // it was only read
	}
	if !e.info.IsDir() {
		return os.Remove(e.path)
	}
	trash := filepath.Join(filepath.Dir(e.path), fmt.Sprintf("%s%d-%d", removedPrefix, os.Getpid(), now().UnixNano()))
	if err := os.Rename(e.path, trash); err != nil {
		return err
	}
	return removeAll(trash)
}

// removeAll is like [os.RemoveAll], but also removes read-only directories.
func removeAll(dir string) error {
	if os.RemoveAll(dir) == nil {
		return nil
	}
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() {
			_ = os.Chmod(path, 0o700) // RemoveAll reports what remains
		}
		return nil
	})
	return os.RemoveAll(dir)
}
