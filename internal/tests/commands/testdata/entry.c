// The simulator replaces SYSCALL instructions with jumps, merges the mappings of loaded files and
// recycles shared memory. A program must not notice. This one passes on Linux too.
#define _GNU_SOURCE
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#define CHECK(x) do { if (!(x)) { fprintf(stderr, "line %d: %s\n", __LINE__, #x); _exit(1); } } while (0)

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

int main(void) {
	CHECK(after_move() == 0 && other(39) == 0);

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
