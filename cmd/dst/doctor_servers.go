package main

import (
	"errors"

	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// commands reports whether dst.Command works here.
func commands() finding {
	if err := stub.Check(); err != nil {
		return finding{"commands", "limited", err.Error(), ""} // the error has the remedy
	}
	return finding{"commands", "ok", "dst.Command can run installed programs", ""}
}

// server reports whether one of the programs of a ready-made host is installed.
func server(name string, programs ...string) finding {
	path, err := installed.Find(programs...)
	if missing, ok := errors.AsType[*installed.NotFoundError](err); ok {
		return finding{name, "limited", "not installed", "for package sim" + name + ", " + missing.Remedy()}
	} else if err != nil {
		return finding{name, "limited", err.Error(), "check the permissions of its directory"}
	}
	return finding{name, "ok", path, ""}
}
