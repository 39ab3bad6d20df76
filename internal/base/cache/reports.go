package cache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	reportRetention = 14 * 24 * time.Hour
	ownReports      = "reports-" // the prefix of a directory of [NewReportDir]
)

// ReportRoot returns the directory in temp that holds a user's directories of [ReportDir]. It may be the
// user's own link to a private directory, as it is in the launcher's container.
func ReportRoot(temp string, uid int) string { return filepath.Join(temp, fmt.Sprintf("dst-%d", uid)) }

// ReportDir returns a directory for reports, and removes its old ones. It is in the temporary
// directory, where CI jobs collect it. That may be shared, so a subdirectory that other users created
// or can access is not used.
func ReportDir(name string) (string, error) { return ReportDirIn(os.TempDir(), name) }

// ReportDirIn is [ReportDir] with temp in place of the temporary directory.
func ReportDirIn(temp, name string) (string, error) {
	top := ReportRoot(temp, os.Getuid())
	if target, err := os.Readlink(top); err == nil && isOwnLink(top) && filepath.IsAbs(target) {
		top = target
	}
	err := os.Mkdir(top, 0o700)
	if errors.Is(err, fs.ErrExist) && !isPrivateDir(top) {
		top, err = os.MkdirTemp(temp, "dst-*")
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	dir := filepath.Join(top, name)
	expired := now().Add(-reportRetention)
	removeReports(dir, expired)
	removeUnused(top, expired)
	return dir, os.MkdirAll(dir, 0o700)
}

// NewReportDir creates a directory for the reports of one command, in that of [ReportDir].
func NewReportDir(name string) (string, error) {
	dir, err := ReportDir(name)
	if err != nil {
		return "", err
	}
	return os.MkdirTemp(dir, ownReports)
}

// removeUnused removes the directories that have had no new report for long, such as those of deleted checkouts.
func removeUnused(top string, before time.Time) {
	entries, _ := os.ReadDir(top)
	for _, e := range entries {
		info, err := e.Info()
		if err == nil && e.IsDir() && info.ModTime().Before(before) {
			dir := filepath.Join(top, e.Name())
			removeReports(dir, before)
			_ = os.Remove(dir) // it stays if it has other files
		}
	}
}

// removeReports removes old reports and pages, as far as it can.
func removeReports(dir string, before time.Time) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		info, err := e.Info()
		ext := filepath.Ext(e.Name())
		if ours := e.Type().IsRegular() && (ext == ".txt" || ext == ".html") || e.IsDir() && strings.HasPrefix(e.Name(), ownReports); ours &&
			err == nil && info.ModTime().Before(before) {
			_ = os.RemoveAll(filepath.Join(dir, e.Name()))
		}
	}
}
