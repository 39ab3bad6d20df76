// Package calls has C functions for hosts to call with dst.AllowCgo.
package calls

/*
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int create(const char *path) {
	usleep(1);
	FILE *f = fopen(path, "w");
	return f ? fclose(f) : -1;
}

static void *work(void *arg) { return arg; }

// compute makes the system calls of a library that keeps no data.
static int compute(void) {
	size_t size = 64 << 20;
	char *volatile memory = malloc(size);
	memory[size - 1] = 1;
	free(memory);
	FILE *f = fopen("/dev/urandom", "r");
	if (!f || fgetc(f) == EOF || fclose(f) || sysconf(_SC_NPROCESSORS_ONLN) < 1)
		return 1;
	time_t now = time(0);
	if (!localtime(&now) || access((char *)8, R_OK) != -1 || errno != EFAULT)
		return 2;
	pthread_t thread;
	void *result;
	return pthread_create(&thread, 0, work, &now) || pthread_join(thread, &result) || result != &now ? 3 : 0;
}

static sigset_t mask;
static struct sigaction action;

static void block(void) {
	sigset_t all;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &mask);
}
static void unblock(void) { getppid(); pthread_sigmask(SIG_SETMASK, &mask, 0); }

static void crash(int sig) { abort(); }
static long exact[4]; // the kernel's form of the first action

static void handle(void) {
	syscall(SYS_rt_sigaction, SIGSYS, 0, exact, 8);
	sigaction(SIGSYS, &(struct sigaction){.sa_handler = crash, .sa_flags = SA_ONSTACK}, &action);
}
static void unhandle(void) { getppid(); sigaction(SIGSYS, &action, 0); }
static void restore(void) { getppid(); syscall(SYS_rt_sigaction, SIGSYS, exact, 0, 8); }
*/
import "C"

import "runtime"

// Create creates a file, and reports whether that worked.
//
//dst:ignore escape calling C is its purpose
func Create(path string) bool { return C.create(C.CString(path)) == 0 }

// Exists looks a file up.
//
//dst:ignore escape calling C is its purpose
func Exists(path string) bool { return C.access(C.CString(path), C.F_OK) == 0 }

// Compute returns 0, or the step that failed.
//
//dst:ignore escape calling C is its purpose
func Compute() int { return int(C.compute()) }

// Block makes a system call after an earlier call of C has blocked all signals.
//
//dst:ignore escape calling C is its purpose
func Block() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	C.block()
	C.unblock()
}

// Handle makes system calls after earlier calls of C have installed and removed a crash handler.
//
//dst:ignore escape calling C is its purpose
func Handle() {
	C.handle()
	C.unhandle()
	C.restore()
}
