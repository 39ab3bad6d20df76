// Anchors lists the anchors of the simulation patches that do not fit a Go installation:
//
//	go run ./internal/seam/anchors [-patches RELEASE] GOROOT
//
// The exit status is 1 if there are any. CONTRIBUTING.md has the procedure for a new Go release.
package main

import (
	"flag"
	"fmt"
	"os"

	"github.com/dstkit/dst/internal/seam"
)

func main() {
	supported := seam.Supported()
	release := flag.String("patches", supported[len(supported)-1], "try the patches for this Go `release`")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintf(os.Stderr, "anchors: expected one argument, a GOROOT, found %d\n", flag.NArg())
		os.Exit(2)
	}
	fit, err := seam.TryPatches(*release, flag.Arg(0))
	if err != nil {
		fmt.Fprintln(os.Stderr, "anchors:", err)
		os.Exit(2)
	}
	for _, m := range fit.Misfits {
		switch {
		case m.Got < 0:
			fmt.Printf("src/%s: no declaration %q, for %q\n", m.File, m.In, m.Anchor)
		case m.In == "":
			fmt.Printf("src/%s: expected %d of %q, found %d\n", m.File, m.Want, m.Anchor, m.Got)
		default:
			fmt.Printf("src/%s: in %q, expected %d of %q, found %d\n", m.File, m.In, m.Want, m.Anchor, m.Got)
		}
	}
	for _, file := range fit.Occupied {
		fmt.Printf("src/%s: the patches add this file, but it exists\n", file)
	}
	fmt.Printf("%d of the %d anchors for Go %s fit %s\n", fit.Anchors-len(fit.Misfits), fit.Anchors, *release, fit.Version)
	if len(fit.Misfits)+len(fit.Occupied) > 0 {
		os.Exit(1)
	}
}
