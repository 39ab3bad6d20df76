package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
)

// cutServiceArgs separates the arguments of a service from those of a hunt of its requests.
func cutServiceArgs(args []string) (own, service []string) {
	end := slices.Index(args, "--")
	if end < 0 || !namesRequests(args[:end]) {
		return args, nil
	}
	return args[:end], args[end+1:]
}

// namesRequests reports whether some arguments have the flag -requests.
func namesRequests(args []string) bool {
	return slices.ContainsFunc(args, regexp.MustCompile(`^--?requests(=|$)`).MatchString)
}

// parseRequests checks and completes the options of a hunt of requests.
func (o *huntOptions) parseRequests(own gocmd.Flags, serviceArgs []string) error {
	reports := o.json || o.sarif != "" || o.junit != "" || o.Accept
	switch o.replay = own.Has("trial"); {
	case o.Requests == "":
		return errors.New("expected a file of requests, as in -requests=api.http")
	case len(o.Patterns) > 1 || strings.Contains(o.Patterns[0], "..."):
		return fmt.Errorf("expected the service's main package, found %q", o.Patterns)
	case len(o.Args) > 0:
		return fmt.Errorf("expected the service's arguments after --, found %q", o.Args)
	case o.replay && reports:
		return errors.New("-trial prints one trial as text, so it cannot be used with -json, -sarif, -junit or -accept")
	case o.Accept && o.Baseline == "":
		return errors.New("-accept needs -baseline=FILE, to which it writes")
	}
	allowed := strings.Fields("requests trial fail-on env env-file copy with json sarif junit baseline accept time dst.time part dst.part C tags run skip v")
	for _, f := range slices.Concat(own, o.Flags) {
		if !slices.Contains(allowed, f.Name) {
			return fmt.Errorf("the flag -%s does not apply to a hunt of requests; remove it", f.Name)
		}
	}
	// Like runs with faults, trials have one seed and no stalls.
	o.Args, o.Faults = serviceArgs, true
	defer func() { o.Faults = false }()
	c, err := o.readShared(own, reports)
	if err != nil {
		return err
	}
	return o.applyShared(c)
}

// buildService lets the hunt build a service. The go command then prints to stderr, which keeps the
// report apart.
func (o *huntOptions) buildService(stderr io.Writer) (restore func(), err error) {
	o.GoTest = func(dir string, env []string, args ...string) error {
		defer func(saved *os.File) { os.Stdout = saved }(os.Stdout)
		os.Stdout = os.Stderr
		return goTest(stderr)(dir, env, args...)
	}
	tags, err := gocmd.SplitTags(o.Flags.Value("tags"))
	if err != nil {
		return nil, err
	}
	return setTags(strings.Join(tags, ","))
}
