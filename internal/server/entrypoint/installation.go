//go:build linux

package entrypoint

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/kernel/installed"
)

// An Installation is a server on the real machine.
type Installation struct {
	Program          string
	Product, Version string
}

func (in Installation) String() string { return in.Product + " " + in.Version }

// Find returns the installed server that is most like the image's. It is called in kernel context.
func (im Image) Find() (Installation, error) {
	var found []Installation
	for program := range installed.All(im.programs...) {
		if in := identify(im.resolve(program)); in.Version != "" {
			found = append(found, in)
		}
	}
	if len(found) == 0 {
		return Installation{}, &installed.NotFoundError{Name: im.programs[0]}
	}
	return im.choose(found), nil
}

// resolve follows a server's links, since the installation's other programs are beside their target.
// It returns the last path that has a name of the server, because a program may act by its name:
// Debian's redis-server is a link to redis-check-rdb.
func (im Image) resolve(program string) string {
	for link := program; ; {
		target, err := os.Readlink(link)
		if err != nil {
			return program
		}
		if !filepath.IsAbs(target) {
			target = filepath.Dir(link) + "/" + target // not cleaned, since ".." may follow a link
		}
		dir, name := filepath.Split(target)
		if dir, err = filepath.EvalSymlinks(dir); err != nil {
			return program
		}
		if link = filepath.Join(dir, name); slices.Contains(im.programs, name) {
			program = link
		}
	}
}

// choose prefers the image's product, then the version with the longest common prefix, then the
// nearest newer one. Without a version in the tag, it prefers the newest.
func (im Image) choose(found []Installation) Installation {
	want := numbers(im.Tag)
	rank := func(in Installation) []int {
		have, common := numbers(in.Version), 0
		for common < min(len(have), len(want)) && have[common] == want[common] {
			common++
		}
		switch {
		case in.Product != im.product:
			return []int{0} // versions of different products do not compare
		case len(want) > 0 && slices.Compare(have, want) > 0:
			return []int{1, common, 1, -have[0], -have[1]}
		}
		return []int{1, common, 0, have[0], have[1]}
	}
	return slices.MaxFunc(found, func(a, b Installation) int { return slices.Compare(rank(a), rank(b)) })
}

// numbers returns the parts of the version at the start of text.
func numbers(text string) (parts []int) {
	for part := range strings.SplitSeq(strings.TrimSuffix(text, strings.TrimLeft(text, "0123456789.")), ".") {
		if n, err := strconv.Atoi(part); err == nil {
			parts = append(parts, n)
		}
	}
	return parts
}

// identified keeps the results of identify. Worlds run one at a time.
var identified = map[string]Installation{}

var version = regexp.MustCompile(`(?:\(PostgreSQL\) | Ver | v=)(\d+)(\.[\d.]+)?`)

// identify asks a server for its version, which is "" if the program does not run.
func identify(program string) Installation {
	in, known := identified[program]
	if known {
		return in
	}
	args := []string{program, "--version"}
	if name := filepath.Base(program); name == "mysqld" || name == "mariadbd" {
		args = slices.Insert(args, 1, "--no-defaults")
	}
	text := realOutput(args)
	if m := version.FindStringSubmatch(text); m != nil {
		in = Installation{program, mySQL, m[1] + cmp.Or(m[2], ".0")}
		for _, product := range []string{postgreSQL, mariaDB, redis, valkey} {
			if strings.Contains(strings.TrimPrefix(text, program), product) {
				in.Product = product
			}
		}
	}
	identified[program] = in
	return in
}

// realOutput runs a program on the real machine. Package os/exec would block outside kernel context.
func realOutput(args []string) string {
	var pipe [2]int
	if syscall.Pipe2(pipe[:], syscall.O_CLOEXEC) != nil {
		return ""
	}
	defer syscall.Close(pipe[0]) //nolint:errcheck // it is only read
	out := uintptr(pipe[1])
	pid, err := syscall.ForkExec(args[0], args, &syscall.ProcAttr{Files: []uintptr{^uintptr(0), out, out}}) //dst:ignore escape it only prints its version
	if _ = syscall.Close(pipe[1]); err != nil {
		return ""
	}
	var text []byte
	for buf := make([]byte, 512); ; {
		n, err := syscall.Read(pipe[0], buf)
		if n > 0 {
			text = append(text, buf[:n]...)
		} else if err != syscall.EINTR {
			break
		}
	}
	for err = syscall.EINTR; err == syscall.EINTR; {
		_, err = syscall.Wait4(pid, nil, 0, nil)
	}
	return string(text)
}

// Describe returns the server's name for a report about an image: its version, and its product if
// that is another than the image's.
func (im Image) Describe(in Installation) string {
	if in.Product == im.product {
		return in.Version
	}
	return fmt.Sprint(in)
}
