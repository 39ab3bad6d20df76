//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"syscall"
	"testing"
	"unsafe"

	"pgregory.net/rapid"

	"github.com/dstkit/dst/internal/tests/seeded"
	"github.com/dstkit/dst/internal/tests/transcript"
)

func init() { seeded.Rapid() }

// A fileWalk makes random calls in a directory of one side, and logs their results.
type fileWalk struct {
	*side
	r     *rand.Rand // of the current step
	root  string
	dir   int // descriptor of root
	files []int
	in    *notified
	maps  []walkMap

	reserved bool // space was reserved: how much of it counts as data is the file system's choice
	linked   bool // a file has had several names: which of them inotify reports is the file system's choice
	unnamed  bool // O_TMPFILE was used: Linux delays the events of its directory's removal, the simulator does not
}

// The names are few, so that calls often concern the same file. Some lead
// through directories and links.
var modelNames = []string{"a", "b", "c", "d", "d/a", "d/b", "d/e", "d/e/a", "l", "l/a", "m", ".", "..", "d/..", "a/", "d/", "l/", "a/b", "d/.", "./c", "d//a", "d/../b"}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// path prefers the first names, which are the most likely to exist.
func (w *fileWalk) path() string { return pick(w.r, modelNames[:pick(w.r, 4, len(modelNames))]...) }

// content makes bytes that show where they were written.
func (w *fileWalk) content() []byte {
	return bytes.Repeat([]byte{byte('a' + w.r.IntN(26))}, w.r.IntN(pick(w.r, 21, 9001)))
}

func (w *fileWalk) offset() int {
	return pick(w.r, w.r.IntN(3)-1, w.r.IntN(41), w.r.IntN(20001), pick(w.r, 4095, 4096, 4097, 8192))
}

func (w *fileWalk) fstat(fd int) (st syscall.Stat_t) {
	w.do("fstat", syscall.SYS_FSTAT, fd, ptr(&st))
	return st
}

func (w *fileWalk) openFile() {
	path, flags := w.path(), w.r.IntN(3)|pick(w.r, 0, syscall.O_CREAT)
	for _, f := range []int{syscall.O_EXCL, syscall.O_TRUNC, syscall.O_APPEND, syscall.O_NOFOLLOW, syscall.O_DIRECTORY, oPath, syscall.O_SYNC, oTmpfile | syscall.O_DIRECTORY, syscall.O_NOATIME} {
		if w.r.IntN(8) == 0 {
			flags |= f
		}
	}
	if flags&syscall.O_CREAT == 0 {
		flags &^= syscall.O_EXCL // undefined
	}
	if fd := w.open("open "+path+" "+openFlags(flags), syscall.SYS_OPENAT, w.dir, cstr(path), flags|syscall.O_NONBLOCK, 0o666); fd >= 0 {
		w.files = append(w.files, fd)
		w.unnamed = w.unnamed || flags&oTmpfile != 0
	}
}

// call is do with the call's variable arguments in the log.
func (w *fileWalk) call(name string, trap uintptr, args ...any) uintptr {
	for i, arg := range args {
		switch v := arg.(type) {
		case int:
			name += fmt.Sprint(" ", v)
		case string:
			name += " " + strings.TrimPrefix(v, w.root)
			args[i] = cstr(v)
		case walkFD:
			if n := slices.Index(w.files, int(v)); n >= 0 {
				name += fmt.Sprint(" file", n)
			}
			args[i] = int(v)
		}
	}
	return w.do(name, trap, args...)
}

// A walkFD is a descriptor as an argument of call. Its number differs between the sides.
type walkFD int

// onPath makes a call that takes a path.
func (w *fileWalk) onPath() {
	r, dir, path := w.r, walkFD(w.dir), w.path()
	switch r.IntN(12) {
	case 0:
		w.call("truncate", syscall.SYS_TRUNCATE, w.root+"/"+path, w.offset())
	case 1:
		w.call("mkdir", syscall.SYS_MKDIRAT, dir, path, 0o777)
	case 2:
		w.call("mknod", syscall.SYS_MKNODAT, dir, path, pick(r, syscall.S_IFREG|0o644, syscall.S_IFIFO|0o600, syscall.S_IFSOCK|0o600), 0)
	case 3:
		w.call("unlink", syscall.SYS_UNLINKAT, dir, path, pick(r, 0, 0, atRemoveDir))
	case 4:
		w.call("rename", sysRENAMEAT2, dir, path, dir, w.path(), pick(r, 0, 0, 0, renameNoRepl, renameExch))
	case 5:
		w.linked = true
		w.call("link", syscall.SYS_LINKAT, dir, path, dir, w.path(), pick(r, 0, atFollow))
	case 6:
		w.call("symlink", syscall.SYS_SYMLINKAT, pick(r, "a", "d", "l", "../b", "d/e", "nothing", "./d/"), dir, path)
	case 7:
		w.call("chmod", syscall.SYS_FCHMODAT, dir, path, pick(r, 0, 0o777, 0o4755, 0o2711, 0o1755))
		w.call("chown", syscall.SYS_FCHOWNAT, dir, path, r.IntN(5)-1, -1, pick(r, 0, atNoFollow))
	case 8:
		ts := [2]syscall.Timespec{{Sec: 1, Nsec: 5}, {Sec: 1e9, Nsec: pick[int64](r, 0, utimeOmit, 1e9)}}
		w.call(fmt.Sprint("utimensat ", ts), syscall.SYS_UTIMENSAT, dir, path, ptr(&ts), pick(r, 0, atNoFollow))
	case 9:
		w.call("access", sysFACCESSAT2, dir, path, r.IntN(9), pick(r, 0, atNoFollow, atEaccess))
	case 10:
		// The simulator ignores IN_EXCL_UNLINK in a watch of the unlinked file itself.
		mask := pick(r, inAllEvents, inAllEvents|inExclUnlink|inOnlyDir, syscall.IN_ATTRIB|inDontFollow, syscall.IN_MOVE|inMaskAdd,
			syscall.IN_DELETE|inOnlyDir|inMaskCreate, syscall.IN_MODIFY|inOneShot)
		w.call("watch", syscall.SYS_INOTIFY_ADD_WATCH, walkFD(w.in.fd), w.root+"/"+path, mask)
	case 11:
		w.call("unwatch", syscall.SYS_INOTIFY_RM_WATCH, walkFD(w.in.fd), r.IntN(5))
	}
}

// onFile makes a call on the i'th open file.
func (w *fileWalk) onFile(i int) {
	r, fd, f := w.r, w.files[i], walkFD(w.files[i])
	b := w.content()
	n := len(b)
	b = append(b, "xyz"...)
	switch r.IntN(14) {
	case 0:
		w.close(fd)
		w.files = slices.Delete(w.files, i, i+1)
	case 1:
		w.call("write", syscall.SYS_WRITE, f, bytesPtr(b), n)
	case 2:
		w.call("pwrite", syscall.SYS_PWRITE64, f, bytesPtr(b), n, w.offset())
	case 3:
		v := []syscall.Iovec{{Base: &b[0], Len: 1}, {Base: &b[1], Len: uint64(len(b) - 1)}}
		w.call("pwritev2", sysPWRITEV2, f, ptr(&v[0]), 2, w.offset(), 0, pick(r, 0, rwfDsync, rwfAppend, 0x100000))
	case 4:
		w.call("read", syscall.SYS_READ, f, bytesPtr(b), n)
		w.logf("%s", runs(b))
	case 5:
		w.call("pread", syscall.SYS_PREAD64, f, bytesPtr(b), n, w.offset())
		w.logf("%s", runs(b))
	case 6:
		// The size of a directory, and what is data there, is its file system's.
		if whence := r.IntN(6); whence < 2 || w.fstat(fd).Mode&syscall.S_IFMT == syscall.S_IFREG && (whence == 2 || !w.reserved) {
			w.call("lseek", syscall.SYS_LSEEK, f, w.offset(), whence)
		}
	case 7:
		w.call("ftruncate", syscall.SYS_FTRUNCATE, f, w.offset())
	case 8:
		mode := pick(r, 0, 1, 3, 2, 0x10, 0x11, 0x400)
		w.reserved = w.reserved || mode&2 == 0
		w.call("fallocate", syscall.SYS_FALLOCATE, f, mode, w.offset(), w.offset())
	case 9:
		w.linked = true
		w.call("link", syscall.SYS_LINKAT, f, "", walkFD(w.dir), w.path(), atEmptyPath)
	case 10:
		off := int64(w.offset())
		w.call(fmt.Sprint("copy_file_range from ", off), sysCOPYFILERANGE, f, ptr(&off), walkFD(pick(r, w.files...)), 0, w.offset(), 0)
		w.logf("offset %d", off)
	case 11:
		w.call("fdatasync", syscall.SYS_FDATASYNC, f)
		w.fileFlags(fd)
	case 12:
		w.mapFile(fd)
	case 13:
		// Linux has locks on FIFOs, and the simulator refuses them.
		if w.fstat(fd).Mode&syscall.S_IFMT != syscall.S_IFIFO {
			w.lock(f)
		}
	}
}

func (w *fileWalk) lock(f walkFD) {
	r := w.r
	if r.IntN(2) == 0 {
		w.call("flock", syscall.SYS_FLOCK, f, pick(r, syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN, 7)|syscall.LOCK_NB)
		return
	}
	fl := syscall.Flock_t{Type: int16(r.IntN(4)), Whence: int16(r.IntN(4)), Start: r.Int64N(13) - 3, Len: r.Int64N(13) - 3}
	w.call(fmt.Sprint("fcntl ", fl), syscall.SYS_FCNTL, f, pick(r, syscall.F_SETLK, syscall.F_GETLK, fOfdSetlk, fOfdGetlk), ptr(&fl))
	fl.Pid = min(fl.Pid, 1)
	w.logf("%v", fl)
}

// A walkMap is a mapping of a file.
type walkMap struct {
	fd       int // a descriptor of its own, since touching memory beyond the file's end is SIGBUS
	addr     uintptr
	off      int
	writable bool
}

const walkMapSize = 2 * 4096

func (w *fileWalk) mapFile(fd int) {
	off, flags := w.r.IntN(3)*4096, pick(w.r, syscall.MAP_SHARED, syscall.MAP_PRIVATE)
	prot := syscall.PROT_READ | pick(w.r, 0, syscall.PROT_WRITE)
	addr, errno := w.sys(syscall.SYS_MMAP, 0, walkMapSize, prot, flags, fd, off)
	w.logf("mmap %#x %#x at %d: %v", prot, flags, off, errno)
	if errno == 0 {
		w.maps = append(w.maps, walkMap{w.open("dup", syscall.SYS_DUP, fd), addr, off, prot&syscall.PROT_WRITE != 0})
	}
}

// touch reads a mapping, or stores there, syncs it or gives it up.
func (w *fileWalk) touch(i int) {
	m := w.maps[i]
	switch how := w.r.IntN(7); how {
	case 0:
		w.unmap(i)
	case 1:
		w.do("msync", syscall.SYS_MSYNC, int(m.addr), walkMapSize, pick(w.r, syscall.MS_SYNC, syscall.MS_ASYNC))
	default:
		n := min(int(w.fstat(m.fd).Size)-m.off, walkMapSize)
		if n <= 0 {
			return
		}
		b := mem(m.addr, n)
		if how > 3 && m.writable {
			copy(b[w.r.IntN(n):], w.content())
		}
		w.logf("mapping: %s", runs(b))
	}
}

func (w *fileWalk) unmap(i int) {
	w.do("munmap", syscall.SYS_MUNMAP, int(w.maps[i].addr), walkMapSize)
	w.close(w.maps[i].fd)
	w.maps = slices.Delete(w.maps, i, i+1)
}

// walkFiles takes a step for each seed, and logs the events and the directory's contents after it.
// With a seed of its own, a step stays the same when rapid removes others.
func walkFiles(a *side, steps []uint64) {
	w := &fileWalk{side: a, root: "/tmp", in: a.inotify()}
	if a.p == nil {
		w.root = a.t.TempDir()
	}
	for range 3 { // paths and links lead upward
		w.root += "/root"
		a.do("mkdir", syscall.SYS_MKDIRAT, atFDCWD, cstr(w.root), 0o755)
	}
	w.dir = a.open("root", syscall.SYS_OPENAT, atFDCWD, cstr(w.root), syscall.O_RDONLY|syscall.O_DIRECTORY, 0)
	for _, seed := range steps {
		w.r = rand.New(rand.NewPCG(seed, 1))
		switch n := w.r.IntN(12); {
		case n < 2:
			w.openFile()
		case n < 6 && len(w.files) > 0:
			w.onFile(w.r.IntN(len(w.files)))
		case n == 6 && len(w.maps) > 0:
			w.touch(w.r.IntN(len(w.maps)))
		default:
			w.onPath()
		}
		if events := w.in.events(); !w.linked && !w.unnamed {
			a.logf("events: %q", events)
		}
		a.logf("tree: %q", a.tree(w.dir, ".", map[uint64]int{}))
	}
	for len(w.maps) > 0 {
		w.unmap(0)
	}
}

// tree is what a directory holds, in lines.
func (a *side) tree(at int, path string, seen map[uint64]int) string {
	var b strings.Builder
	r, errno := a.sys(syscall.SYS_OPENAT, at, cstr(path), syscall.O_RDONLY|syscall.O_DIRECTORY, 0)
	if errno != 0 {
		return fmt.Sprintf("%s: %v\n", path, errno)
	}
	fd := int(r)
	defer a.sys(syscall.SYS_CLOSE, fd)
	var names []string
	buf := make([]byte, 200)
	for {
		n, errno := a.sys(syscall.SYS_GETDENTS64, fd, bytesPtr(buf), len(buf))
		if errno != 0 || n == 0 {
			break
		}
		for rest := buf[:n]; len(rest) > 0; {
			size := *(*uint16)(unsafe.Pointer(&rest[16]))
			if name := string(zeroEnded(rest[19:size])); name != "." && name != ".." {
				names = append(names, name)
			}
			rest = rest[size:]
		}
	}
	sort.Strings(names)
	for _, name := range names {
		full := path + "/" + name
		var st syscall.Stat_t
		a.sys(sysFSTATAT, at, cstr(full), ptr(&st), atNoFollow)
		if seen[st.Ino] == 0 {
			seen[st.Ino] = len(seen) + 1
		}
		fmt.Fprintf(&b, "%s #%d %o %d links", full, seen[st.Ino], st.Mode, st.Nlink)
		switch st.Mode & syscall.S_IFMT {
		case syscall.S_IFDIR:
			b.WriteString("\n" + a.tree(at, full, seen))
			continue
		case syscall.S_IFLNK:
			n, _ := a.sys(syscall.SYS_READLINKAT, at, cstr(full), bytesPtr(buf), len(buf))
			fmt.Fprintf(&b, " -> %s", buf[:n])
		case syscall.S_IFREG:
			r, errno := a.sys(syscall.SYS_OPENAT, at, cstr(full), syscall.O_RDONLY|syscall.O_NOATIME, 0)
			if errno == 0 {
				all := make([]byte, st.Size+1)
				n, _ := a.sys(syscall.SYS_READ, int(r), bytesPtr(all), len(all))
				a.sys(syscall.SYS_CLOSE, int(r))
				fmt.Fprintf(&b, " %d bytes, uid %d, %s", st.Size, st.Uid, runs(all[:n]))
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// runs formats values, with x×n for n times x in a row.
func runs[T comparable](values []T) string {
	var parts []string
	for len(values) > 0 {
		n := 1
		for n < len(values) && values[n] == values[0] {
			n++
		}
		part := fmt.Sprint(values[0])
		if n > 1 {
			part += fmt.Sprint("×", n)
		}
		parts, values = append(parts, part), values[n:]
	}
	return strings.Join(parts, " ")
}

// TestFilesModel makes random calls in a directory. Results, errnos, events and the directory's
// contents must be those of ext4. A live run also tries new sequences, and minimizes a failure.
func TestFilesModel(t *testing.T) {
	onBothSeeded(t, 100, func(a *side, r *rand.Rand) {
		steps := make([]uint64, 60)
		for i := range steps {
			steps[i] = r.Uint64()
		}
		walkFiles(a, steps)
	})
	if !transcript.Live(t) {
		return
	}
	rapid.Check(t, func(rt *rapid.T) {
		var steps []uint64
		rt.Repeat(map[string]func(*rapid.T){"step": func(rt *rapid.T) { steps = append(steps, rapid.Uint64().Draw(rt, "seed")) }})
		var want, got []string
		t.Run("new", func(t *testing.T) { // its end frees the process and the directory
			walk := func(a *side) { walkFiles(a, steps) }
			want, got = onLinux(t, walk), simulated(t, walk)
		})
		if diff := transcript.Diff(want, got); diff != "" {
			rt.Logf("on Linux:\n%s\n%s", strings.Join(want, "\n"), diff)
			rt.Fatal("the simulator differs from Linux")
		}
	})
}
