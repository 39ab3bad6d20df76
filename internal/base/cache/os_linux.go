package cache

import (
	"io/fs"
	"os"
	"syscall"
	"time"
)

// now returns the real time, even while the packages of a simulation build are initialized.
func now() time.Time {
	var tv syscall.Timeval
	_ = syscall.Gettimeofday(&tv) // fails only for a bad address
	return time.Unix(tv.Unix())
}

// lastRead returns when a file was last read, or the zero time if that is unknown. Creating a file
// sets its access time too, but restoring a cache from an archive is no use of it.
func lastRead(info fs.FileInfo) time.Time {
	st := info.Sys().(*syscall.Stat_t)
	if read := time.Unix(st.Atim.Unix()); read.After(time.Unix(st.Ctim.Unix())) {
		return read
	}
	return time.Time{}
}

// inherit keeps f open across exec.
func inherit(f *os.File) {
	_, _, _ = syscall.Syscall(syscall.SYS_FCNTL, f.Fd(), syscall.F_SETFD, 0) // the descriptor is valid
}

// lastChange returns when a file was last written or replaced. Unlike the modification time, a tool
// such as cp -p cannot set it.
func lastChange(info fs.FileInfo) time.Time {
	return time.Unix(info.Sys().(*syscall.Stat_t).Ctim.Unix())
}
