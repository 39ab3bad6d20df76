// The simulator replaces SYSCALL instructions with jumps, answers some calls ahead of time, merges the
// mappings of loaded files and recycles shared memory. A program must not notice. This one passes on
// Linux too. With a file as its argument, it prints how long each read takes, in milliseconds.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define CHECK(x) do { if (!(x)) { fprintf(stderr, "line %d: %s\n", __LINE__, #x); _exit(1); } } while (0)
#define FAILS(x, e) CHECK((x) == -1 && errno == (e))

// Each function makes a system call with marked registers, flags and red zone, and returns 0 if the
// call has changed them as on Linux. They differ in how they can be patched.
#define CALLER(name, load) \
	".p2align 6\n" #name ": .cfi_startproc\n" \
	"movq $11, -8(%rsp); movq $12, -128(%rsp); movq $13, %r8; movq $14, %r9; movq %r9, %xmm7\n" \
	"xorl %r10d, %r10d; std; stc\n" load "syscall\n" \
	"1: setnc %r10b; cld; leaq 1b(%rip), %rax; subq %rcx, %rax; jmp 2f; .nops 9\n" \
	"2: andq $0x401, %r11; xorq $0x401, %r11; orq %r11, %rax; orq %r10, %rax\n" \
	"movq %xmm7, %rcx; addq -8(%rsp), %rcx; addq -128(%rsp), %rcx; addq %r8, %rcx; addq %r9, %rcx\n" \
	"subq $64, %rcx; orq %rcx, %rax; ret\n.cfi_endproc\n"
#define ROOM ".cfi_startproc; ret; .cfi_endproc; .nops 15\n"
__asm__(".text\n" CALLER(after_move, "movl $39, %eax\n") CALLER(other, "movl %edi, %eax\n") ROOM ROOM ROOM ROOM ROOM ROOM);
long after_move(void), other(int number);

static int pipe_ends[2];
static sigjmp_buf escape;
static const char constant[3 * 4096] = {1};
static char variable[3 * 4096] = {1};

static void feed(int sig) { CHECK(write(pipe_ends[1], "x", 1) == 1); }
static void leave(int sig) { siglongjmp(escape, 1); }

static int writable(const char *p) {
	if (sigsetjmp(escape, 1))
		return 0;
	*(volatile char *)p = 0;
	return 1;
}

static void files(void) {
	static char content[40000], got[2 * sizeof content];
	for (int i = 0; i < sizeof content; i++)
		content[i] = i % 251;
	char name[] = "/tmp/entryXXXXXX";
	int writer = mkstemp(name), fd;
	struct stat before, after;
	CHECK(write(writer, content, sizeof content) == sizeof content);
	for (int step = 21; step < sizeof content; step = step * 4 + 1) {
		CHECK((fd = open(name, O_RDONLY)) >= 0 && fstat(fd, &before) == 0 && before.st_size == sizeof content);
		int total = 0;
		for (int n; (n = read(fd, got + total, step)) != 0; total += n)
			CHECK(n == step || n == sizeof content - total);
		CHECK(total == sizeof content && memcmp(got, content, total) == 0 && lseek(fd, 0, SEEK_CUR) == total);
		CHECK(close(fd) == 0);
	}

	fd = open(name, O_RDONLY);
	FAILS(read(fd, (char *)constant, 10), EFAULT);
	close(fd), fd = open(name, O_RDONLY);
	FAILS(fstat(fd, (struct stat *)constant), EFAULT);
	close(fd), fd = open(name, O_RDONLY);
	CHECK(fstatat(fd, "/", &after, AT_EMPTY_PATH) == 0 && S_ISDIR(after.st_mode));
	close(fd), fd = open(name, O_RDONLY);
	CHECK(close(fd) == 0);
	FAILS(read(fd, got, 1), EBADF);
	close(open(name, O_RDONLY));
	FAILS(fstat(fd, &after), EBADF);
	close(open(name, O_RDONLY));
	FAILS(close(fd), EBADF);

	// A read changes the time of the last access, and sees earlier writes.
	CHECK(futimens(writer, (struct timespec[]){{1}, {2}}) == 0 && (fd = open(name, O_RDONLY)) >= 0);
	CHECK(read(fd, got, 1) == 1 && fstat(fd, &before) == 0 && stat(name, &after) == 0 && before.st_atime == after.st_atime);
	CHECK(read(fd, got, 1) == 1 && pwrite(writer, "x", 1, 2) == 1 && read(fd, got, 1) == 1 && got[0] == 'x');
	CHECK(unlink(name) == 0);
}

static volatile int caught;
static void count(int sig) { caught++; }

static void signals(void) {
	struct sigaction set = {.sa_handler = count}, old;
	sigfillset(&set.sa_mask);
	CHECK(signal(SIGUSR1, SIG_IGN) == SIG_DFL && sigaction(SIGUSR1, &set, &old) == 0 && old.sa_handler == SIG_IGN);
	CHECK(sigaction(SIGUSR1, NULL, &old) == 0 && old.sa_handler == count);
	CHECK(sigismember(&old.sa_mask, SIGINT) && !sigismember(&old.sa_mask, SIGKILL));
	FAILS(sigaction(SIGKILL, &set, NULL), EINVAL);

	sigset_t one, mask;
	sigemptyset(&one), sigaddset(&one, SIGUSR1);
	CHECK(sigprocmask(SIG_SETMASK, &set.sa_mask, NULL) == 0 && sigprocmask(SIG_UNBLOCK, &one, &mask) == 0);
	CHECK(sigismember(&mask, SIGUSR1) && !sigismember(&mask, SIGSTOP));
	CHECK(sigprocmask(SIG_BLOCK, &one, &mask) == 0 && !sigismember(&mask, SIGUSR1) && sigismember(&mask, SIGINT));
	FAILS(sigprocmask(7, &one, NULL), EINVAL);
	FAILS(sigprocmask(SIG_BLOCK, NULL, (sigset_t *)constant), EFAULT);
	CHECK(kill(getpid(), SIGUSR1) == 0 && caught == 0 && sigprocmask(SIG_UNBLOCK, &set.sa_mask, NULL) == 0 && caught == 1);

	// A loop of answered calls lets time pass.
	signal(SIGALRM, count), ualarm(100, 0);
	while (caught == 1)
		getpid();
}

static long milliseconds(void) {
	struct timespec now;
	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int time_reads(const char *name) {
	char c;
	for (int fd = open(name, O_RDONLY), n = 1; n > 0;) {
		long start = milliseconds();
		CHECK((n = read(fd, &c, 1)) >= 0);
		printf("%ld ", (milliseconds() - start) / 10 * 10);
	}
	puts("");
	return 0;
}

int main(int argc, char **argv) {
	if (argc > 1)
		return time_reads(argv[1]);
	CHECK(after_move() == 0 && other(39) == 0);
	files();
	signals();

	// A signal interrupts the read, which then starts again.
	char c;
	CHECK(pipe(pipe_ends) == 0 && sigaction(SIGALRM, &(struct sigaction){.sa_handler = feed, .sa_flags = SA_RESTART}, NULL) == 0);
	ualarm(1000, 0);
	CHECK(read(pipe_ends[0], &c, 1) == 1);

	signal(SIGSEGV, leave);
	char *page = (char *)((long)(variable + 4095) & ~4095L);
	CHECK(!writable(constant + 4096) && writable(page));
	CHECK(mprotect(page, 4096, PROT_READ) == 0 && !writable(page));

	for (int round = 0; round < 3; round++) {
		size_t size = 5 << 20;
		char *shared = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
		char *second = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
		CHECK(shared != MAP_FAILED && shared[0] == 0 && memcmp(shared, shared + 1, size - 1) == 0);
		if (fork() == 0) {
			memset(shared, 7, size);
			_exit(0);
		}
		CHECK(wait(NULL) > 0 && shared[size - 1] == 7 && second[size - 1] == 0);
		if (round > 0) // the first mappings last until the process ends
			CHECK(munmap(shared, size) == 0 && munmap(second, size) == 0);
	}
	return 0;
}
