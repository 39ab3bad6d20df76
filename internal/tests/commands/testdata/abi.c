// Each case checks what a man page says, and passes on Linux too. The argument selects one; without
// an argument, the program lists them.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <fenv.h>
#include <linux/futex.h>
#include <linux/magic.h>
#include <net/if.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/select.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>

#define CHECK(x) do { if (!(x)) { fprintf(stderr, "line %d: %s (errno %d)\n", __LINE__, #x, errno); _exit(1); } } while (0)
#define FAILS(x, e) CHECK((long)(x) == -1 && errno == (e))
#define RW (PROT_READ | PROT_WRITE)

#ifdef __x86_64__
#define ILLEGAL "ud2"
#define SKIP_ILLEGAL(context) ((context)->uc_mcontext.gregs[REG_RIP] += 2)
#define HANDLER_ROUNDING(interrupted) FE_TONEAREST
#define COUNTER() __builtin_ia32_rdtsc()
#define RELAX() __builtin_ia32_pause()
#else
#define ILLEGAL "udf 1"
#define SKIP_ILLEGAL(context) ((context)->uc_mcontext.pc += 4)
#define HANDLER_ROUNDING(interrupted) (interrupted)
#define REGISTER(name) ({ unsigned long value; __asm__ volatile("mrs %0, " name : "=r"(value)); value; })
#define COUNTER() REGISTER("cntvct_el0")
#define RELAX() __asm__ volatile("yield" ::: "memory")
#endif

static char *self;
static volatile int count, fds[2];
static siginfo_t last;
static volatile pid_t handler_thread;

static void record(int sig, siginfo_t *info, void *context) { count++, last = *info, handler_thread = gettid(); }

static void on(int sig, void (*handler)(int, siginfo_t *, void *), int flags) {
	struct sigaction a = {.sa_sigaction = handler, .sa_flags = SA_SIGINFO | flags};
	CHECK(sigaction(sig, &a, NULL) == 0);
}

static sigset_t mask(int how, int sig) {
	sigset_t set;
	sigemptyset(&set), sigaddset(&set, sig);
	CHECK(pthread_sigmask(how, &set, NULL) == 0);
	return set;
}

static int blocked(int sig) {
	sigset_t set;
	pthread_sigmask(SIG_BLOCK, NULL, &set);
	return sigismember(&set, sig);
}

static void soon(void) { CHECK(setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_usec = 50000}, NULL) == 0); }

static int status_of(pid_t pid) {
	int status;
	CHECK(waitpid(pid, &status, 0) == pid);
	return status;
}

static char *anonymous(size_t size, int flags) { return mmap(NULL, size, RW, MAP_ANONYMOUS | flags, -1, 0); }

static void pending_signals(void) {
	on(SIGUSR1, record, 0), on(SIGRTMIN, record, 0);
	sigset_t set = mask(SIG_BLOCK, SIGUSR1);
	raise(SIGUSR1), raise(SIGUSR1);
	CHECK(sigpending(&set) == 0 && sigismember(&set, SIGUSR1) && count == 0);
	mask(SIG_UNBLOCK, SIGUSR1);
	CHECK(count == 1 && last.si_code == SI_TKILL && last.si_pid == getpid() && last.si_uid == getuid());
	set = mask(SIG_BLOCK, SIGRTMIN);
	for (int i = 1; i <= 3; i++) CHECK(sigqueue(getpid(), SIGRTMIN, (union sigval){i}) == 0);
	siginfo_t info;
	CHECK(sigwaitinfo(&set, &info) == SIGRTMIN && info.si_value.sival_int == 1);
	mask(SIG_UNBLOCK, SIGRTMIN);
	CHECK(count == 3 && last.si_value.sival_int == 3 && last.si_code == SI_QUEUE);
	FAILS(sigtimedwait(&set, NULL, &(struct timespec){0, 1000}), EAGAIN);
	mask(SIG_BLOCK, SIGUSR1), raise(SIGUSR1), signal(SIGUSR1, SIG_IGN);
	CHECK(sigpending(&set) == 0 && !sigismember(&set, SIGUSR1));
	FAILS(sigaction(SIGKILL, &(struct sigaction){.sa_handler = SIG_IGN}, NULL), EINVAL);
}

static void check_mask(int sig, siginfo_t *info, void *context) { count = 1 + blocked(sig); }

static void handler_flags(void) {
	on(SIGUSR1, check_mask, 0), raise(SIGUSR1);
	CHECK(count == 2 && !blocked(SIGUSR1));
	on(SIGUSR1, check_mask, SA_NODEFER | SA_RESETHAND), raise(SIGUSR1);
	CHECK(count == 1 && signal(SIGUSR1, SIG_DFL) == SIG_DFL);
}

static void feed(int sig, siginfo_t *info, void *context) { CHECK(write(fds[1], "x", 1) == 1); }

static void interrupted_calls(void) {
	char c;
	CHECK(pipe((int *)fds) == 0);
	on(SIGALRM, record, 0), soon();
	FAILS(read(fds[0], &c, 1), EINTR);
	on(SIGALRM, feed, SA_RESTART), soon();
	CHECK(read(fds[0], &c, 1) == 1 && c == 'x');
	on(SIGALRM, record, SA_RESTART), soon();
	struct timespec left;
	FAILS(nanosleep(&(struct timespec){100, 0}, &left), EINTR);
	CHECK(left.tv_sec > 90 && left.tv_sec < 100);
	struct timeval timeout = {100, 0};
	soon();
	FAILS(select(0, NULL, NULL, NULL, &timeout), EINTR);
	CHECK(timeout.tv_sec > 90 && timeout.tv_sec < 100);
	soon();
	FAILS(poll(NULL, 0, -1), EINTR);
	static char large[1 << 20];
	soon();
	CHECK(write(fds[1], large, sizeof large) == 65536);
}

static void temporary_masks(void) {
	sigset_t none;
	struct epoll_event event;
	sigemptyset(&none), on(SIGUSR1, record, SA_RESTART), mask(SIG_BLOCK, SIGUSR1);
	raise(SIGUSR1);
	FAILS(sigsuspend(&none), EINTR);
	raise(SIGUSR1);
	FAILS(ppoll(NULL, 0, NULL, &none), EINTR);
	raise(SIGUSR1);
	FAILS(pselect(0, NULL, NULL, NULL, NULL, &none), EINTR);
	raise(SIGUSR1);
	FAILS(epoll_pwait(epoll_create1(0), &event, 1, -1, &none), EINTR);
	CHECK(count == 4 && blocked(SIGUSR1));
	CHECK(ppoll(NULL, 0, &(struct timespec){0, 1000}, &none) == 0 && blocked(SIGUSR1));
}

static void signal_descriptor(void) {
	sigset_t set = mask(SIG_BLOCK, SIGURG); // ignored by default
	int fd = signalfd(-1, &set, SFD_NONBLOCK);
	struct signalfd_siginfo info;
	FAILS(read(fd, &info, sizeof info), EAGAIN);
	pid_t child = fork();
	if (child == 0) usleep(1000), kill(getppid(), SIGURG), _exit(0);
	CHECK(poll(&(struct pollfd){fd, POLLIN}, 1, -1) == 1);
	CHECK(read(fd, &info, sizeof info) == sizeof info && info.ssi_signo == SIGURG && info.ssi_pid == child);
	CHECK(poll(&(struct pollfd){fd, POLLIN}, 1, 0) == 0);
}

static sigjmp_buf escape;
static char alternate[1 << 16];

static void escape_fault(int sig, siginfo_t *info, void *context) {
	char here;
	last = *info, count = &here > alternate && &here < alternate + sizeof alternate;
	siglongjmp(escape, 1);
}

static void skip_instruction(int sig, siginfo_t *info, void *context) { count++, SKIP_ILLEGAL((ucontext_t *)context); }

static int recurse(int depth) {
	volatile char frame[1024] = {1};
	return depth < 0 ? 0 : recurse(depth + 1) + frame[0];
}

static void faults(void) {
	CHECK(sigaltstack(&(stack_t){alternate, 0, sizeof alternate}, NULL) == 0);
	on(SIGSEGV, escape_fault, SA_ONSTACK);
	char *page = anonymous(4096, MAP_PRIVATE);
	CHECK(mprotect(page, 4096, PROT_READ) == 0);
	if (!sigsetjmp(escape, 1)) *(volatile char *)(page + 7) = 1;
	CHECK(count == 1 && last.si_addr == page + 7 && last.si_code == SEGV_ACCERR);
	if (count = 0, !sigsetjmp(escape, 1)) recurse(0);
	CHECK(count == 1);
	on(SIGILL, skip_instruction, 0);
	__asm__ volatile(ILLEGAL ::: "memory");
	CHECK(count == 2);
	pid_t child = fork();
	if (child == 0) mask(SIG_BLOCK, SIGSEGV), *(volatile char *)page = 1, _exit(0);
	CHECK(WTERMSIG(status_of(child)) == SIGSEGV);
	CHECK(pipe((int *)fds) == 0 && write(fds[1], "x", 1) == 1);
	FAILS(read(fds[0], page, 1), EFAULT);
	FAILS(open((char *)8, O_RDONLY), EFAULT);
}

static void round_down(int sig, siginfo_t *info, void *context) { count = fegetround() == HANDLER_ROUNDING(FE_UPWARD), fesetround(FE_DOWNWARD); }

static void *keep_rounding(void *mode) {
	static __thread long mine;
	fesetround(mine = (long)mode);
	for (int i = 0; i < 50; i++) CHECK(usleep(10) == 0 && fegetround() == (long)mode && mine == (long)mode);
	return NULL;
}

static void cpu_state(void) {
	fesetround(FE_UPWARD), on(SIGUSR1, round_down, 0), raise(SIGUSR1);
	CHECK(count == 1 && fegetround() == FE_UPWARD);
	pthread_t t;
	pthread_create(&t, NULL, keep_rounding, (void *)FE_TOWARDZERO), keep_rounding((void *)FE_DOWNWARD), pthread_join(t, NULL);
}

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t cond = PTHREAD_COND_INITIALIZER;

static void *add(void *unused) {
	for (int i = 0; i < 20; i++) {
		pthread_mutex_lock(&mutex);
		int old = count;
		sched_yield(), count = old + 1;
		pthread_cond_broadcast(&cond), pthread_mutex_unlock(&mutex);
	}
	return (void *)(long)gettid();
}

static void *wait_forever(void *unused) { for (;;) pause(); }

static void threads(void) {
	pthread_t t[4];
	void *result;
	for (int i = 0; i < 4; i++) CHECK(pthread_create(&t[i], NULL, add, NULL) == 0);
	for (pthread_mutex_lock(&mutex); count < 80;) pthread_cond_wait(&cond, &mutex);
	struct timespec deadline;
	clock_gettime(CLOCK_REALTIME, &deadline), deadline.tv_sec++;
	CHECK(pthread_cond_timedwait(&cond, &mutex, &deadline) == ETIMEDOUT && time(NULL) + 1 >= deadline.tv_sec);
	for (int i = 0; i < 4; i++) CHECK(pthread_join(t[i], &result) == 0 && (long)result != getpid());
	count = 0, on(SIGUSR1, record, 0), pthread_create(&t[0], NULL, wait_forever, NULL);
	kill(getpid(), SIGUSR1);
	CHECK(count == 1 && handler_thread == getpid());
	for (mask(SIG_BLOCK, SIGUSR1), kill(getpid(), SIGUSR1); count < 2;) usleep(100);
	CHECK(handler_thread != getpid());
	CHECK(pthread_cancel(t[0]) == 0 && pthread_join(t[0], &result) == 0 && result == PTHREAD_CANCELED);
}

static volatile int polling_flag;

static void *poll_until_signal(void *unused) {
	sigset_t none;
	sigemptyset(&none);
	polling_flag = 1;
	FAILS(ppoll(NULL, 0, NULL, &none), EINTR);
	polling_flag = 0;
	return wait_forever(NULL);
}

// The sender spins without a call until the signal has had its effect.
static void signal_and_spin(void) {
	pthread_t t;
	on(SIGUSR1, record, 0), mask(SIG_BLOCK, SIGUSR1);
	for (int i = 0; i < 10; i++) {
		for (pthread_create(&t, NULL, poll_until_signal, NULL); !polling_flag;) sched_yield();
		for (pthread_kill(t, SIGUSR1); polling_flag;) {}
	}
}

static void *exit_later(void *unused) { return usleep(1000), exit(7), NULL; }
static void *exec_shell(void *unused) { return execl("/bin/sh", "sh", "-c", "exit 9", NULL), NULL; }

static void thread_exits(void) {
	pthread_t t;
	pid_t child = fork();
	if (child == 0) pthread_create(&t, NULL, exit_later, NULL), pthread_exit(NULL);
	CHECK(status_of(child) == 7 << 8);
	if ((child = fork()) == 0) pthread_create(&t, NULL, exec_shell, NULL), wait_forever(NULL);
	CHECK(status_of(child) == 9 << 8);
}

static int words[2];
static long futex(int *word, int op, int value, long limit, int third) { return syscall(SYS_futex, word, op, value, limit, &words[1], third); }
static void *wait_for_word(void *unused) { return (void *)futex(words, FUTEX_WAIT, 0, 0, 0); }

static void futexes(void) {
	pthread_t t;
	void *result;
	FAILS(futex(words, FUTEX_WAIT, 1, 0, 0), EAGAIN);
	FAILS(futex(words, FUTEX_WAIT, 0, (long)&(struct timespec){0, 1000}, 0), ETIMEDOUT);
	for (pthread_create(&t, NULL, wait_for_word, NULL); futex(words, FUTEX_CMP_REQUEUE, 0, 1, 0) == 0;) usleep(100);
	CHECK(futex(words, FUTEX_WAKE, 1, 0, 0) == 0);
	CHECK(futex(words, FUTEX_WAKE_OP, 1, 1, FUTEX_OP(FUTEX_OP_ADD, 5, FUTEX_OP_CMP_EQ, 0)) == 1 && words[1] == 5);
	CHECK(pthread_join(t, &result) == 0 && result == NULL);

	pthread_mutex_t *shared = (void *)anonymous(4096, MAP_SHARED);
	pthread_mutexattr_t attr;
	pthread_mutexattr_init(&attr), pthread_mutexattr_setpshared(&attr, 1), pthread_mutexattr_setrobust(&attr, PTHREAD_MUTEX_ROBUST);
	CHECK(pthread_mutex_init(shared, &attr) == 0 && pipe((int *)fds) == 0);
	if (fork() == 0) pthread_mutex_lock(shared), feed(0, NULL, NULL), usleep(1000), _exit(0);
	CHECK(read(fds[0], &attr, 1) == 1 && pthread_mutex_lock(shared) == EOWNERDEAD);
}

static void shared_memory(void) {
	char name[32];
	sprintf(name, "/abi%d", getpid());
	int fd = shm_open(name, O_RDWR | O_CREAT | O_EXCL, 0600);
	CHECK(ftruncate(fd, 8192) == 0 && shm_unlink(name) == 0);
	sem_t *sem = (sem_t *)((char *)mmap(NULL, 8192, RW, MAP_SHARED, fd, 0) + 4096);
	CHECK(sem_init(sem, 1, 0) == 0);
	if (fork() == 0) usleep(1000), sem_post(mmap(NULL, 4096, RW, MAP_SHARED, fd, 4096)), _exit(0); // at another address
	CHECK(sem_wait(sem) == 0 && wait(NULL) > 0);

	int id = shmget(IPC_PRIVATE, 100, 0600);
	struct shmid_ds status;
	if (fork() == 0) strcpy(shmat(id, NULL, 0), "child"), _exit(0);
	char *segment = (wait(NULL), shmat(id, NULL, 0));
	CHECK(strcmp(segment, "child") == 0 && shmctl(id, IPC_STAT, &status) == 0 && status.shm_nattch == 1 && status.shm_segsz == 100);
	CHECK(shmctl(id, IPC_RMID, NULL) == 0 && segment[0] == 'c' && shmdt(segment) == 0);
	FAILS(shmctl(id, IPC_STAT, &status), EINVAL);
}

static void mappings(void) {
	char *p = anonymous(3 * 4096, MAP_PRIVATE), buffer[4];
	p[0] = 1, p[8192] = 3;
	CHECK(munmap(p + 4096, 4096) == 0);
	FAILS(mprotect(p, 3 * 4096, RW), ENOMEM);
	FAILS(mmap(p, 4096, RW, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0), EEXIST);
	FAILS(mremap(p, 4096, 3 * 4096, 0), ENOMEM);
	char *moved = mremap(p, 4096, 1 << 20, MREMAP_MAYMOVE);
	CHECK(moved != p && moved[0] == 1 && moved[(1 << 20) - 1] == 0 && p[8192] == 3);
	if (fork() == 0) moved[0] = 2, _exit(0);
	CHECK(wait(NULL) > 0 && moved[0] == 1 && madvise(moved, 4096, MADV_DONTNEED) == 0 && moved[0] == 0);
	char *heap = sbrk(1 << 20);
	CHECK(heap[(1 << 20) - 1] == 0 && sbrk(-(1 << 20)) == heap + (1 << 20));

	char name[] = "/tmp/abiXXXXXX";
	int fd = mkstemp(name);
	CHECK(write(fd, "abc", 3) == 3);
	FAILS(mmap(NULL, 3, RW, MAP_SHARED, open(name, O_RDONLY), 0), EACCES);
	p = mmap(NULL, 3, RW, MAP_SHARED, fd, 0), p[0] = 'x';
	CHECK(pwrite(fd, "z", 1, 2) == 1 && p[2] == 'z' && msync(p, 3, MS_SYNC) == 0 && munmap(p, 3) == 0);
	CHECK(pread(fd, buffer, 4, 0) == 3 && memcmp(buffer, "xbz", 3) == 0 && unlink(name) == 0);
}

static void children(void) {
	on(SIGCHLD, record, SA_RESTART);
	pid_t child = fork();
	if (child == 0) _exit(3);
	CHECK(status_of(child) == 3 << 8 && last.si_pid == child && last.si_code == CLD_EXITED && last.si_status == 3);
	if ((child = fork()) == 0) abort();
	CHECK(WTERMSIG(status_of(child)) == SIGABRT);
	CHECK(pipe((int *)fds) == 0 && close(fds[0]) == 0);
	if ((child = fork()) == 0) feed(0, NULL, NULL), _exit(0);
	CHECK(WTERMSIG(status_of(child)) == SIGPIPE);
	CHECK(posix_spawn(&child, "/nonexistent", NULL, NULL, (char *[]){"x", NULL}, NULL) == ENOENT);
	CHECK(system("exit 5") == 5 << 8);

	// The pipe ends when the grandchild has died with its parent.
	CHECK(pipe((int *)fds) == 0);
	if ((child = fork()) == 0) {
		char c;
		if (fork() == 0) prctl(PR_SET_PDEATHSIG, SIGKILL), feed(0, NULL, NULL), wait_forever(NULL);
		_exit(read(fds[0], &c, 1));
	}
	CHECK(status_of(child) == 1 << 8 && close(fds[1]) == 0 && read(fds[0], &child, 1) == 0);
	CHECK(prctl(PR_SET_TIMERSLACK, 1234) == 0 && prctl(PR_GET_TIMERSLACK) == 1234);
	signal(SIGCHLD, SIG_IGN);
	if (fork() == 0) _exit(0);
	FAILS(wait(NULL), ECHILD);
}

static void after_exec(void) {
	CHECK(signal(SIGUSR1, SIG_DFL) == SIG_DFL && signal(SIGUSR2, SIG_DFL) == SIG_IGN && blocked(SIGHUP));
	CHECK(fcntl(10, F_GETFD) == 0 && fcntl(11, F_GETFD) == -1 && alarm(0) > 90 && strcmp(getenv("A"), "b") == 0);
}

static void exec(void) {
	char name[] = "/tmp/abiXXXXXX";
	int fd = mkstemp(name);
	CHECK(dprintf(fd, "#!/bin/sh -e\nexit $#\n") > 0 && fchmod(fd, 0700) == 0 && close(fd) == 0);
	pid_t child = vfork();
	if (child == 0) execl(name, "ignored", "a", "b", NULL), _exit(99);
	CHECK(status_of(child) == 2 << 8 && truncate(name, 1) == 0);
	FAILS(execl(name, "x", NULL), ENOEXEC);
	unlink(name), on(SIGUSR1, record, 0), signal(SIGUSR2, SIG_IGN), mask(SIG_BLOCK, SIGHUP), alarm(100);
	CHECK(dup2(1, 10) == 10 && dup3(1, 11, O_CLOEXEC) == 11);
	CHECK(execle(self, self, "-after_exec", NULL, (char *[]){"A=b", NULL}) == 0);
}

static void timers(void) {
	timer_t timer;
	struct itimerspec left;
	sigset_t set = mask(SIG_BLOCK, SIGUSR1);
	CHECK(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_value = {42}, .sigev_signo = SIGUSR1}, &timer) == 0);
	CHECK(timer_settime(timer, 0, &(struct itimerspec){{0, 1000000}, {0, 1000000}}, NULL) == 0 && usleep(10000) == 0);
	CHECK(sigwaitinfo(&set, &last) == SIGUSR1 && last.si_code == SI_TIMER && last.si_value.sival_int == 42 && last.si_overrun >= 8);
	CHECK(timer_gettime(timer, &left) == 0 && left.it_interval.tv_nsec == 1000000 && timer_delete(timer) == 0);
	CHECK(alarm(10) == 0 && alarm(0) == 10);
	struct timeval began, now;
	for (gettimeofday(&began, NULL), now = began; now.tv_usec / 1000 == began.tv_usec / 1000;) gettimeofday(&now, NULL);
}

static void descriptors(void) {
	int pair[2], n;
	char a[2], b[8], control[CMSG_SPACE(sizeof(int))] = {0};
	CHECK(close(0) == 0 && open("/dev/null", O_RDONLY) == 0);
	CHECK(socketpair(AF_UNIX, SOCK_DGRAM, 0, pair) == 0 && pipe((int *)fds) == 0);
	struct msghdr m = {.msg_iov = (struct iovec[]){{"abc", 3}, {"de", 2}}, .msg_iovlen = 2, .msg_control = control, .msg_controllen = sizeof control};
	*CMSG_FIRSTHDR(&m) = (struct cmsghdr){CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
	*(int *)CMSG_DATA(CMSG_FIRSTHDR(&m)) = fds[1];
	CHECK(sendmsg(pair[0], &m, 0) == 5);
	m.msg_iov = (struct iovec[]){{a, 2}, {b, 8}};
	CHECK(recvmsg(pair[1], &m, 0) == 5 && memcmp(a, "ab", 2) == 0 && memcmp(b, "cde", 3) == 0);
	CHECK(write(*(int *)CMSG_DATA(CMSG_FIRSTHDR(&m)), "xyz", 3) == 3 && ioctl(fds[0], FIONREAD, &n) == 0 && n == 3);
	struct mmsghdr two[2] = {{{.msg_iov = &(struct iovec){"1", 1}, .msg_iovlen = 1}}, {{.msg_iov = &(struct iovec){"22", 2}, .msg_iovlen = 1}}};
	CHECK(sendmmsg(pair[0], two, 2, 0) == 2 && two[1].msg_len == 2);
	two[0].msg_hdr.msg_iov = &(struct iovec){a, 2}, two[1].msg_hdr.msg_iov = &(struct iovec){b, 8};
	CHECK(recvmmsg(pair[1], two, 2, 0, NULL) == 2 && two[0].msg_len == 1 && a[0] == '1' && b[1] == '2');
	CHECK(syscall(SYS_close_range, 3, ~0U, 0) == 0 && dup(0) == 3 && !isatty(3));
	struct addrinfo *found;
	CHECK(getaddrinfo("localhost", "80", NULL, &found) == 0);
}

// InnoDB does not sync a log that it can map with MAP_SYNC, or that is on the device of /dev/shm.
static void persistent_memory(void) {
	int fd = open("/var/tmp", O_TMPFILE | O_RDWR, 0600), unknown = 0x200000;
	CHECK(ftruncate(fd, 4096) == 0);
	FAILS(mmap(NULL, 4096, RW, MAP_SHARED_VALIDATE | MAP_SYNC, fd, 0), EOPNOTSUPP);
	FAILS(mmap(NULL, 4096, RW, MAP_SHARED | MAP_SYNC, fd, 0), EOPNOTSUPP);
	FAILS(mmap(NULL, 4096, RW, MAP_SHARED_VALIDATE | unknown, fd, 0), EOPNOTSUPP);
	FAILS(mmap(NULL, 4096, RW, MAP_SHARED_VALIDATE | MAP_ANONYMOUS, -1, 0), EINVAL);
	CHECK(mmap(NULL, 4096, RW, MAP_SHARED | unknown, fd, 0) != MAP_FAILED);
	CHECK(mmap(NULL, 4096, RW, MAP_SHARED_VALIDATE | MAP_POPULATE, fd, 0) != MAP_FAILED);
}

// mounted checks that stat, statx, statfs and /proc agree about a file system that is not the disk.
static void mounted(char *dir, char *file, long type) {
	struct stat top, below, disk;
	struct statx x;
	struct statfs fs;
	char line[4096], want[100];
	int listed = 0;
	CHECK(stat(dir, &top) == 0 && stat(file, &below) == 0 && stat("/var", &disk) == 0);
	CHECK(top.st_dev == below.st_dev && top.st_dev != disk.st_dev && statfs(file, &fs) == 0 && fs.f_type == type);
	CHECK(statx(AT_FDCWD, file, 0, STATX_BASIC_STATS, &x) == 0 && makedev(x.stx_dev_major, x.stx_dev_minor) == top.st_dev);
	sprintf(want, " %d:%d / %s ", x.stx_dev_major, x.stx_dev_minor, dir);
	for (FILE *f = fopen("/proc/self/mountinfo", "r"); fgets(line, sizeof line, f);) listed |= strstr(line, want) ? 1 : 0;
	sprintf(want, " %s ", dir);
	for (FILE *f = fopen("/proc/mounts", "r"); fgets(line, sizeof line, f);) listed |= strstr(line, want) ? 2 : 0;
	CHECK(listed == 3);
}

static void file_systems(void) {
	char name[] = "/dev/shm/abiXXXXXX";
	CHECK(mkstemp(name) >= 0);
	mounted("/dev/shm", name, TMPFS_MAGIC), unlink(name);
	mounted("/dev", "/dev/null", TMPFS_MAGIC);
	mounted("/proc", "/proc/self/stat", PROC_SUPER_MAGIC);
	mounted("/sys", "/sys/devices/system/cpu/possible", SYSFS_MAGIC);
	CHECK(sysconf(_SC_NPROCESSORS_CONF) >= sysconf(_SC_NPROCESSORS_ONLN) && access("/sys/devices/system/cpu/cpu0", R_OK) == 0);
}

static void interfaces(void) {
	struct ifreq list[64];
	struct ifconf size = {0}, all = {sizeof list, {.ifcu_req = list}}, one = {2 * sizeof *list - 1, {.ifcu_req = list}};
	int fd = socket(AF_INET, SOCK_DGRAM, 0);
	CHECK(ioctl(fd, SIOCGIFCONF, &size) == 0 && ioctl(fd, SIOCGIFCONF, &all) == 0 && all.ifc_len == size.ifc_len);
	CHECK(strcmp(list[0].ifr_name, "lo") == 0 && ((struct sockaddr_in *)&list[0].ifr_addr)->sin_addr.s_addr == htonl(INADDR_LOOPBACK));
	CHECK(ioctl(fd, SIOCGIFCONF, &one) == 0 && one.ifc_len == sizeof *list && one.ifc_req == list);
}

static void signal_driven_input(void) {
	int pair[2], enable = 1;
	sigset_t set = mask(SIG_BLOCK, SIGIO);
	CHECK(socketpair(AF_UNIX, SOCK_STREAM, 0, pair) == 0 && fcntl(pair[0], F_SETOWN, getpid()) == 0 && fcntl(pair[0], F_GETOWN) == getpid());
	CHECK(write(pair[1], "x", 1) == 1);
	FAILS(sigtimedwait(&set, NULL, &(struct timespec){0, 1000000}), EAGAIN);
	CHECK(ioctl(pair[0], FIOASYNC, &enable) == 0 && fcntl(pair[0], F_GETFL) & O_ASYNC);
	CHECK(write(pair[1], "y", 1) == 1 && sigtimedwait(&set, NULL, &(struct timespec){10}) == SIGIO);
	FAILS(ioctl(pair[0], TIOCSCTTY, 0), ENOTTY);
}

static double seconds(clockid_t clock) {
	struct timespec ts;
	CHECK(clock_getres(clock, &ts) == 0 && clock_gettime(clock, &ts) == 0);
	return ts.tv_sec + ts.tv_nsec / 1e9;
}

static void cpu_time(void) {
	clockid_t thread, process;
	timer_t timer;
	struct itimerspec left;
	CHECK(pthread_getcpuclockid(pthread_self(), &thread) == 0 && clock_getcpuclockid(getpid(), &process) == 0);
	while (seconds(thread) < 0.02) {}
	CHECK(seconds(process) >= 0.02 && seconds(CLOCK_PROCESS_CPUTIME_ID) >= 0.02);
	// Sleeping uses none, so neither timer ends the process.
	CHECK(timer_create(thread, NULL, &timer) == 0 && timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 200000000}}, NULL) == 0);
	CHECK(setitimer(ITIMER_PROF, &(struct itimerval){.it_value = {0, 200000}}, NULL) == 0 && usleep(400000) == 0);
	CHECK(timer_gettime(timer, &left) == 0 && left.it_value.tv_nsec > 0 && seconds(thread) < 0.2 && clock() < CLOCKS_PER_SEC / 5);
}

static void main_stack(void) {
	pthread_attr_t attr;
	void *low;
	size_t size;
	CHECK(pthread_getattr_np(pthread_self(), &attr) == 0 && pthread_attr_getstack(&attr, &low, &size) == 0);
	CHECK((size_t)((char *)&attr - (char *)low) < size);
}

static void priorities(void) {
	CHECK(sched_get_priority_max(SCHED_FIFO) == 99 && sched_get_priority_min(SCHED_RR) == 1 && sched_get_priority_max(SCHED_OTHER) == 0);
	CHECK(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}) == 0 && sched_setparam(0, &(struct sched_param){0}) == 0);
	FAILS(sched_setparam(0, &(struct sched_param){1}), EINVAL);
	FAILS(sched_get_priority_max(99), EINVAL);
	CHECK(syscall(SYS_capset, (unsigned[]){0x20080522, 0}, (unsigned[6]){0}) == 0 && syscall(SYS_setfsuid, -1) == geteuid());
	CHECK(madvise(anonymous(4096, MAP_PRIVATE), 4096, MADV_DONTFORK) == 0 && syscall(SYS_personality, 0xffffffff) >= 0);
}

// The cases whose names start with a hyphen are not listed: they do what the simulator refuses.

static void spin(void) { for (;;) count++; }
static void unsupported(void) { syscall(SYS_mount, "a", "b", "c", 0, 0); }
static void freeze(void) { ioctl(open("/", O_RDONLY), 0xc0045877, 0); }
static void semaphore(void) { syscall(SYS_semget, 0, 1, 0600); }
static void shared_files(void) { syscall(SYS_clone, CLONE_FILES | SIGCHLD, 0, 0, 0, 0); }

static void foreign(void) {
#ifdef __x86_64__
	__asm__ volatile("int $0x80" ::"a"(20));
#endif
}

// optional gets the errors of a kernel that lacks each feature.
static void optional(void) {
	int fd = socket(AF_INET, SOCK_STREAM, 0), on = 1;
	pthread_mutex_t mutex;
	pthread_mutexattr_t inherit;
	FAILS(syscall(425, 1, NULL), ENOSYS); // io_uring_setup
	FAILS(syscall(SYS_io_setup, 1, NULL), ENOSYS);
	FAILS(syscall(SYS_pkey_alloc, 0, 0), ENOSYS);
	FAILS(memfd_create("x", 0), ENOSYS);
	FAILS(syscall(462, 0, 0, 0), ENOSYS); // mseal
	FAILS(syscall(1000), ENOSYS);
	FAILS(syscall(SYS_seccomp, 1, 0, NULL), ENOSYS);
	FAILS(unshare(CLONE_NEWUSER), EPERM);
	FAILS(syscall(SYS_clone, CLONE_NEWUSER | SIGCHLD, 0, 0, 0, 0), EPERM);
	FAILS(prctl(PR_SET_CHILD_SUBREAPER, 1), EINVAL);
	FAILS(prctl(12345), EINVAL);
	FAILS(setsockopt(fd, SOL_SOCKET, SO_ZEROCOPY, &on, sizeof on), ENOPROTOOPT);
	FAILS(socket(AF_VSOCK, SOCK_STREAM, 0), EAFNOSUPPORT);
	FAILS(ioctl(fd, 0x8946, &(struct ifreq){"eth0"}), EOPNOTSUPP); // SIOCETHTOOL
	FAILS(ioctl(fd, 0x4004ff01, &on), ENOTTY);
	FAILS(fcntl(fd, F_GET_SEALS), EINVAL);
	FAILS(mremap(anonymous(4096, MAP_PRIVATE), 4096, 4096, MREMAP_MAYMOVE | 4, NULL), EINVAL);
	pthread_mutexattr_init(&inherit), pthread_mutexattr_setprotocol(&inherit, PTHREAD_PRIO_INHERIT);
	CHECK(pthread_mutex_init(&mutex, &inherit) == ENOTSUP);
}

// polling waits for a second in each way that does not block.
static void polling(void) {
	for (time_t end = time(NULL) + 2; time(NULL) < end;) {}
	for (unsigned long long end = COUNTER() + 1e9; COUNTER() < end;) {}
	for (on(SIGALRM, record, 0), alarm(1); count == 0;) sched_yield();
	for (alarm(1); count == 1;) RELAX();
}

// machine prints what would differ between runs on a real machine.
static void machine(void) {
	int local;
	printf("%p %p %p %p %p %llu\n", &local, machine, printf, malloc(1), malloc(1 << 20), (unsigned long long)COUNTER());
#ifdef __x86_64__
	unsigned a = 1, b, c = 0, d, (*generated)(void) = (void *)anonymous(4096, MAP_PRIVATE);
	__asm__ volatile("cpuid" : "+a"(a), "=b"(b), "+c"(c), "=d"(d));
	printf("%x rdrand=%d\n", b, c >> 30 & 1);
	memcpy(generated, "\x0f\x31\xc3", 3), mprotect(generated, 4096, PROT_READ | PROT_EXEC);
	printf("%u\n", generated());
#else
	register unsigned long signed_address __asm__("x17") = (unsigned long)machine;
	__asm__ volatile("hint 8" : "+r"(signed_address)); // PACIA1716, which has no effect without pointer authentication
	CHECK(signed_address == (unsigned long)machine && REGISTER("cntfrq_el0") == 1e9);
	printf("%lx %lx %lx %lx rdrand=%lu\n", getauxval(AT_HWCAP), REGISTER("midr_el1"), REGISTER("ctr_el0"), REGISTER("dczid_el0"), REGISTER("id_aa64isar0_el1") >> 60);
#endif
}

#define CASE(name) {#name, name}

int main(int argc, char **argv) {
	struct { char *name; void (*run)(void); } cases[] = {
		CASE(pending_signals), CASE(handler_flags), CASE(interrupted_calls), CASE(temporary_masks), CASE(signal_descriptor),
		CASE(faults), CASE(cpu_state), CASE(threads), CASE(thread_exits), CASE(futexes), CASE(shared_memory), CASE(mappings),
		CASE(children), CASE(exec), CASE(timers), CASE(descriptors), CASE(persistent_memory), CASE(file_systems),
		CASE(interfaces), CASE(signal_driven_input), CASE(cpu_time), CASE(main_stack), CASE(priorities), CASE(signal_and_spin),
		{"-after_exec", after_exec}, {"-spin", spin}, {"-unsupported", unsupported}, {"-foreign", foreign}, {"-machine", machine},
		{"-polling", polling}, {"-optional", optional}, {"-freeze", freeze}, {"-semaphore", semaphore}, {"-shared_files", shared_files},
	};
	self = argv[0];
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		if (argc < 2 && cases[i].name[0] != '-') puts(cases[i].name);
		if (argc == 2 && strcmp(argv[1], cases[i].name) == 0) return cases[i].run(), 0;
	}
	return argc != 1;
}
