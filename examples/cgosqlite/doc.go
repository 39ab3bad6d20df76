// Package cgosqlite tests services that keep their data in SQLite through cgo, with dst.Executable.
//
// It is a module of its own, so that dst's users do not depend on github.com/mattn/go-sqlite3.
package cgosqlite
