//go:build linux && (amd64 || arm64)

package kernel

import (
	"github.com/dstkit/dst/simfs"
)

// A process uses its working directory and its executable without a descriptor. Like open files,
// they keep their inode numbers when they are removed.

func (p *Process) setCwd(dir *simfs.Inode) {
	simfs.Repin(p.cwd, dir)
	p.cwd = dir
}

func (p *Process) setExe(file *simfs.Inode) {
	simfs.Repin(p.exe, file)
	p.exe = file
}

// fileAt returns the executable of a program that [Process.find] has found, or nil if it has no file.
func (p *Process) fileAt(dir *simfs.Inode, path string) *simfs.Inode {
	file, _ := p.findExecutable(dir, path)
	return file
}
