//go:build linux && (amd64 || arm64)

package kernel

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// A host has few of the files and programs of a real machine. So if Go code looks for one in vain, the
// likely reason is that it is not simulated. Guests probe for dozens of them as a matter of course.

// reportSystemFile reports the path of a call that has failed, after some words, if Linux may have the file.
func (p *Process) reportSystemFile(c *Call, words string) {
	i := slices.IndexFunc(calls[c.Trap].args[:], func(k argKind) bool { return k == aPath || k == aName })
	if i < 0 || p.guest != nil {
		return
	}
	dir := atCWD
	if i > 0 {
		dir = c.Arg[i-1]
	}
	at, name, errno := p.pathArg(dir, c.Ptr[i])
	if errno != 0 {
		return
	}
	name, _ = p.fs.Locate(at, name, false)
	if file := p.systemFile(name); file != "" {
		p.noteGap(c.Trap, words+" "+file)
	}
}

// systemFile returns what a report calls a missing file, or "" if Linux would not have it either.
func (p *Process) systemFile(name string) string {
	top, rest, _ := strings.Cut(strings.TrimPrefix(name, "/"), "/")
	first, below, _ := strings.Cut(rest, "/")
	switch top {
	case "sys":
		return name
	case "bin": // a search of PATH tries /usr/bin too, before or after
		if _, n := p.fs.Locate(p.cwd, "/usr"+name, false); n == nil {
			return name
		}
	case "dev":
		if first != "shm" && first != "fd" {
			return name
		}
	case "proc":
		pid, err := strconv.Atoi(first)
		switch {
		case strings.HasPrefix(below, "fd/"): // a descriptor that is not open
		case err != nil:
			return name
		case pid > 0 && p.byPID(pid) != nil:
			return "/proc/PID/" + below // the number differs from seed to seed
		}
	}
	return ""
}

// reportMissingProgram reports a program that could not be started, if Linux may have it.
func (p *Process) reportMissingProgram(name string, errno syscall.Errno) {
	if errno == syscall.ENOENT && slices.Contains([]string{"/bin", "/sbin", "/usr/bin", "/usr/sbin"}, path.Dir(name)) {
		p.noteGap(syscall.SYS_EXECVE, "the program "+name)
	}
}
