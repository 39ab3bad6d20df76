//go:build unix

package cache

import (
	"os"
	"syscall"
)

// isPrivateDir reports whether path is a directory, not a link, that only this user can access.
func isPrivateDir(path string) bool {
	var st syscall.Stat_t
	return syscall.Lstat(path, &st) == nil && st.Mode&syscall.S_IFMT == syscall.S_IFDIR && st.Mode&0o077 == 0 && int(st.Uid) == os.Getuid()
}

// isOwnLink reports whether path is a symbolic link that this user has made.
func isOwnLink(path string) bool {
	var st syscall.Stat_t
	return syscall.Lstat(path, &st) == nil && st.Mode&syscall.S_IFMT == syscall.S_IFLNK && int(st.Uid) == os.Getuid()
}
