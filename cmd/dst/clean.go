package main

import (
	"fmt"
	"io"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/gocmd"
)

const cleanHelp = `It removes toolchains, extracted revisions, module versions, database images and the test
binaries of hunts, except those that running commands and tests use. All are built again when
needed. Go's own build cache and saved failures are not affected.

	-all    also remove the toolchains that dst env has printed for shells and editors,
	        or the images and volumes if dst runs in a container

dst also prunes the cache automatically. DST_CACHE_SIZE sets its limit, and dst doctor shows
its size.`

func runClean(args []string, stdout, stderr io.Writer) error {
	all, err := gocmd.OnlyFlag("clean", "all", args)
	if err != nil {
		return err
	}
	c, err := cache.Clean(all)
	fmt.Fprintf(stdout, "freed %v\n", c.Freed)
	if len(c.InUse) > 0 {
		fmt.Fprintf(stdout, "kept %v, in use by running processes\n", c.InUse)
	}
	if len(c.Reserved) > 0 {
		fmt.Fprintf(stdout, "kept %v for shells and editors that use dst env; dst clean -all removes it\n", c.Reserved)
	}
	if c.BrokeReservation {
		fmt.Fprintln(stdout, `shells and editors that use dst env need it again: eval "$(dst env)"`)
	}
	return err
}
