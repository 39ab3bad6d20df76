// Package entrypoint imitates the official container images of PostgreSQL, MySQL, MariaDB, Redis and
// Valkey with the servers that are installed on the machine.
//
// An image's entry point initializes the data directory on a temporary server that clients cannot
// reach, and then starts the real one. Here one server plays both parts, and its data directory
// comes from the cache. The cache is only a shortcut: whatever fails while a directory is built, or
// would depend on the run, is done again in the run.
//
// The code runs in a process that initializes no packages, so the rules of [server.Do] apply.
package entrypoint
