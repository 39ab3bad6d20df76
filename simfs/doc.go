// Package simfs models the disks of simulated hosts.
//
// # What a test uses
//
// A test has the [Disk] of each host.
//
//   - Files: [Disk.WriteFile], [Disk.ReadFile], [Disk.MkdirAll], [Disk.List], [Disk.Stat], [Disk.Chmod],
//     [Disk.Truncate], [Disk.Remove] and [Disk.AddSymlink].
//   - Faults: [Disk.SetFaults] with [Faults], [Disk.SetSize], [Disk.DropCaches], [Disk.Heal] and
//     [Disk.Destroy].
//   - What a power loss takes: [Disk.SetModel] with [Ordered] or [Any], and [Disk.SetWriteback].
//   - States: [Disk.CrashStates], [Disk.Snapshot] and [Disk.Restore].
//   - What happened: [Disk.Observe].
//
// The names that package os has too are those of package os: see the last section. The rest, such as
// [Inode], is the simulator's own, and may change in any release.
//
// # Files
//
// A [Disk] is one host's file system: a tree of directories, regular files,
// symbolic links, character devices, generated files, and the names of FIFOs
// and Unix sockets, which package internal/kernel implements. Operations return
// the errnos of Linux; the system calls themselves are in that package, too.
//
// Processes run as root, so permission bits are kept and shown, but never enforced. One
// exception: most generated files cannot be written. Those that a program may replace, such as
// /etc/hosts, can be: from then on they are ordinary files.
//
// # What survives
//
//	                                 Crash, Restart   PowerLoss            Destroy
//	data, size: synced               kept             kept                 gone
//	data written, not synced         kept             by the model         gone
//	size grown or cut, not synced    kept             by the model         gone
//	entry made, renamed, removed;
//	  the directory synced           kept             kept                 gone
//	  the directory not synced       kept             by the model         gone
//	stored through a shared mapping  kept             as data written      gone
//	file removed, still open         gone             gone, unless the removal is lost
//	mode, owner, times by utimensat  kept             by the model         gone
//	times of writes                  kept             kept                 gone
//	locks, offsets, private mappings gone             gone                 gone
//	generated files, devices         kept             kept                 made anew
//
// Restart and Boot change nothing on a disk: a host that lost its power mounts what
// the loss left, and that is durable.
//
// # The model Ordered
//
// This is ext4 as Linux mounts it by default: data=ordered, delayed allocation,
// auto_da_alloc. A loss of power never leaves a state that ext4 could not have left.
//
//   - Metadata (names, links, attributes, truncations, fallocate) is journalled,
//     in one order for the whole disk. After a loss of power, the first k operations are
//     there, and none of the others.
//   - fsync of an inode makes the journal durable as far as the last change of that
//     inode, and with it all that came before, of other files too. So the name of
//     a new file is durable with fsync of the file; that of a file renamed after
//     its fsync is not. fdatasync does not wait for a change of modes or times. If
//     blocks have to be allocated, both make all of the journal durable.
//   - A write beyond the end of a file, or into a hole, is not in the journal: its blocks
//     are allocated when it is written back, at any later time. After a loss of power the
//     file has its new bytes up to some page of some write, with the right data: it is never longer
//     than what was written. It has them only if all metadata operations before the write are
//     there.
//   - A write within a file overwrites blocks in place, in any order: each sector
//     ([SectorSize] bytes) holds what it held after any of the writes since the last
//     sync, or before them.
//   - A rename over another file, and closing a file that was truncated to
//     nothing, allocates the blocks first (auto_da_alloc). So the pattern "write a
//     temporary file, rename" without fsync gives the old or the new content; the
//     first without the rename may leave anything from nothing on.
//   - Truncating into a page, or clearing a part of one, writes that page.
//   - Without any sync, metadata is durable after 5 seconds (the journal's commit interval) and
//     data after 35 (pages expire after 30, and the flusher runs every 5). A store through a
//     mapping can take 5 seconds longer. [Disk.SetWriteback] changes these ages.
//
// The sources are the kernel's Documentation/filesystems/ext4/ and
// Documentation/admin-guide/ext4.rst (data=ordered, delalloc, auto_da_alloc), fsync(2),
// and T. S. Pillai and others, "All File Systems Are Not Created Equal", OSDI 2014
// (table 1: what ext4-ordered persists atomically and in order). Where ext4 may do
// worse than these say, as with zeroes at the end of a block that was appended to,
// the model does what they say.
//
// # The model Any
//
// [Disk.SetModel] selects it. It promises only what POSIX does: data that was synced is
// there, and a name is synced only by fsync of its directory. Everything else is kept or lost
// separately: each change of a name (a rename is two), each change of mode, and each page of a
// write, which can also be there in part, up to or from some byte. A file has any of the sizes
// that it had since its last sync. If a directory ends up with two names, it keeps one; files
// without a name are gone. POSIX sets no deadline, so a change can be lost however old it is.
//
// # Logs
//
// The disk remembers everything that may still be lost: changes of metadata in the journal, with
// what is needed to undo them, and writes in a log for each file, one operation for each page
// ([PageSize] bytes). A journal or log holds at most [MaxLog] operations; beyond that its oldest
// half is written back, as a kernel's flusher would do.
//
// The draws of a loss of power come from the stream given to [Disk.PowerLoss]; a
// draw of zero loses nothing. First comes one for the journal, then those for files, by
// inode number, with their pages in order. Nothing is drawn if there is no choice.
//
// # Faults
//
// [Faults] lists them; [Disk.SetFaults] turns them on, for all files or some.
// They draw from the world's stream "disk". A disabled fault consumes no randomness.
// [Disk.SetSize] limits space and inodes (ENOSPC).
//
// # States
//
// [Disk.CrashStates] returns the states that a loss of power could leave at this moment: all of
// them if there are few, otherwise a sample. [Disk.Snapshot] and [Disk.Restore] copy whole disks.
//
// # Where the model is simpler
//
// There are no extended attributes, no quotas and no users other than root.
// The access time of files is updated as with the mount option relatime. If a sector cannot be
// read, its whole page cannot. Faults never damage metadata. A file has at most 16 GiB
// ([MaxSize]); writing beyond that fails with EFBIG, "file too large".
//
// # Drop-in for package os
//
// The package also has every exported name of os, with the same types: code that
// imports it instead mixes freely with code that does not. In a normal build, and in
// one with the tag dst alone, all of these are std's.
//
// In a simulation build, the functions use the simulated disk if a host calls them. Called from
// anywhere else (the test's body, other tests, the initialisation of packages), functions that
// open, read or change files, run programs or ask about the machine do not reach the real
// machine: they return an error of std's types that wraps [sched.ErrNotOnHost]. With the tag dstswap,
// that holds only in a world.
// Methods, such as those of [File] and [Root], are those of std's types, and always work. So do
// the functions for environment and identity of the process. The folders ioutil and filepath have
// the drop-ins for io/ioutil and path/filepath, since the names collide.
package simfs
