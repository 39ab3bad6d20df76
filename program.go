package dst

import (
	"github.com/dstkit/dst/internal/world"
)

// Main returns a function that runs an unmodified main package with the given arguments:
//
//	api := w.Host("api", dst.Main("../cmd/api", "-listen=:8080"))
//	api.Boot(dst.Main("example.com/shop/cmd/api@v1.4.0", "-listen=:8080"))
//
// The package is an import path, or a directory relative to the calling file. It may end in @ and a
// git revision of the current repository or a module version. It must be a constant, because the
// program is built, with the dependencies of its own go.mod, when the test is linked.
//
// Each process initializes the program's packages and no others. It shares no variables with the
// test, even those of a package that both import. If args is empty, [Host.Args] applies.
//
// As a host's main, the program is the host's process; [Host.Do] and [Host.Go] use a second process
// beside it. A program that exits with a nonzero status is restarted if it has lived through a fault,
// and otherwise fails the seed: see [RestartPolicy] and [Host.Err].
//
// Code on a host can also call the function, to run a migration or a command-line client. The
// program then runs as a child process with the caller's environment, directory and standard files,
// and the function returns nil or an [*ExitError]. While a host's main or a [World.Program] waits
// for it, the child receives that process's signals. In a World.Program, empty args stand for the
// caller's own.
//
// A program that needs cgo runs with [Executable] instead.
func Main(pkg string, args ...string) func() error { return world.Main(pkg, args...) }

// Executable returns a function that runs a main package as an ordinary executable, with cgo:
//
//	notes := w.Host("notes", dst.Executable("../cmd/notes", "-db=/data/notes.db"))
//
// Use it for a program that calls C, such as one with github.com/mattn/go-sqlite3. The package is
// named, and the function is used, as for [Main]. The unpatched Go toolchain builds the program when
// the test is linked, whatever CGO_ENABLED says, and the test binary contains it.
//
// The program runs as one of [Command] does: its Go and C code use the host's network, disk and
// clock, faults apply, and a seed replays. Unlike with Main, the seed does not choose among its
// goroutines, and the race detector, coverage and package probe do not see it.
//
// Executable needs a C compiler.
func Executable(pkg string, args ...string) func() error { return world.Executable(pkg, args...) }

// Command returns a function that runs an installed Linux program with the given arguments:
//
//	cache := w.Host("cache", dst.Command("redis-server", "--protected-mode", "no"))
//
// The unmodified executable runs on the host's network, disk and clock, and is subject to the same
// faults as Go code. The function is used like that of [Main]: as a host's main, or called on a host
// to run a child process. Packages simpostgres, simmysql and simredis provide configured servers.
//
// The name is a path on the real machine, or is looked up in $DST_PATH, $PATH and the usual
// locations of database servers. The host can then read, but not change, the real /usr and the
// program's installation. The program gets the host's environment, and runs as the user nobody
// instead of root.
//
// A seed gives the same run only with the same executable and libraries, so reports and saved
// failures record their digests. A system call that is not simulated, a busy wait or a missing
// program fails the seed. Command is not a sandbox for hostile code.
//
// To build a Go program from source and run it in this way, use [Executable].
func Command(name string, args ...string) func() error { return world.Command(name, args...) }

// Program puts a program on every host: a file that os/exec and os.StartProcess can
// run, as which main stands in for the machine's own. A name without a slash is that
// of a file in /usr/bin; any other must be an absolute path. Hosts have a PATH then,
// unless the test set one.
//
// What runs it gets a process of its own, on the same host: with its arguments
// (os.Args), environment, working directory, standard files (pipes, as the Cmd has
// it), pid, signals, memory, and randomness. Its exit status is what
// main returns; os.Exit and log.Fatal work, too. A panic of main ends it as on Linux, and
// fails the seed, unless there is [AllowPanics]. It shares the host's network, disk and
// clock, and ends with the host's own process.
//
// Programs should be there before main of a host begins. It panics if there is one of
// that name already.
func (w *World) Program(name string, main func() int) { w.impl().Program(name, main) }
