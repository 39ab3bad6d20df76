package simfs

// InodeCost is the number of bytes that [Disk.Stored] counts for a file or directory itself.
const InodeCost = 1024

// Stored returns the number of bytes in the disk's files, plus [InodeCost] for each file and
// directory. Holes and space that was only reserved do not count. It visits every file, and is
// called in kernel context.
func (d *Disk) Stored() (bytes int64) {
	for _, n := range d.all() {
		if n.nlink == 0 && n.opens == 0 {
			continue
		}
		bytes += InodeCost
		for _, pg := range n.data.pages {
			bytes += int64(len(pg.bytes()))
		}
	}
	return bytes
}

// Created returns the number of files and directories ever created on the disk. It is called in
// kernel context.
func (d *Disk) Created() int64 { return int64(d.inodes) }
