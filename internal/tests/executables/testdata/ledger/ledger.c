#include <fcntl.h>
#include <unistd.h>

// append adds a byte to a file, and returns the new size or -1.
long append(const char *path, int sync) {
	int fd = open(path, O_WRONLY | O_CREAT | O_APPEND, 0644);
	if (fd < 0)
		return -1;
	long size = write(fd, "x", 1) == 1 && !(sync && fsync(fd)) ? lseek(fd, 0, SEEK_END) : -1;
	close(fd);
	return size;
}

void fault(void) { *(volatile int *)0 = 1; }
