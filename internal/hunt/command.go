package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/rerun"
)

// rerun returns the command that replays a request under one seed.
func (p *pkg) rerun(req wire.Request, seed uint64) string {
	args := p.settings.surroundings()
	if req.Stalls.Set {
		args = append(args, fmt.Sprint("-stalls=", req.Stalls.Max))
	}
	if req.Shuffle {
		args = append(args, "-shuffle")
	}
	args = append(args, "-run", req.Pattern)
	if req.Focus != "" {
		args = append(args, "-focus", req.Focus)
	}
	return p.settings.command(nil, p.settings.Command, req, append(args, "-seed", fmt.Sprint(seed), p.arg))
}

// rerunFault returns the command that replays a request with a fault.
func (p *pkg) rerunFault(req wire.Request, f wire.Fault) string {
	return p.settings.command(nil, p.settings.Command, req, append(p.settings.surroundings(), "-run", req.Pattern, "-fault", f.String(), p.arg))
}

// surroundings returns the flags -with, -copy, -env-file and -env.
func (s *Settings) surroundings() (args []string) {
	for _, v := range s.With.values {
		args = append(args, "-with", v)
	}
	for _, c := range s.Copies {
		args = append(args, "-copy", c.String())
	}
	for _, v := range s.EnvFiles {
		args = append(args, "-env-file", v)
	}
	for _, v := range s.Env {
		args = append(args, "-env", v)
	}
	return args
}

// key is equal for settings with the same surroundings.
func (s *Settings) key() string { return strings.Join(s.surroundings(), "\x00") }

// whole returns the command of a whole hunt.
func (s *Settings) whole() string {
	if s.Requests != "" {
		return s.requestCommand()
	}
	args := slices.Concat(s.OwnFlags, s.surroundings())
	if pattern := s.Flags.Value("run"); pattern != "" {
		args = append(args, "-run", pattern)
	}
	return s.command(nil, s.Command, wire.Request{Skip: s.Flags.Value("skip")}, append(args, s.Patterns...))
}

// plainShuffle returns the go test command that runs the package's tests in a seed's order.
func (p *pkg) plainShuffle(req wire.Request, seed uint64) string {
	return p.settings.command(p.settings.Env, "go test", req, []string{fmt.Sprint("-shuffle=", seed), p.arg})
}

// command returns a shell command with the user's flags and arguments; own ends with the packages.
// It includes what the environment contributes to the build, so that it works in another shell.
func (s *Settings) command(env []string, program string, req wire.Request, own []string) string {
	var words, args []string
	env = secret.Known().Args(env)
	own = secret.Known().Args(own)
	for _, v := range slices.Concat(inherited("CGO_ENABLED", "GOEXPERIMENT", "GOWORK", "DST_LIMITS"), []string{"DST_SCHEDULE=" + s.Schedule}, env) {
		if name, value, _ := strings.Cut(v, "="); value != "" {
			words = append(words, rerun.Word(name)+"="+rerun.Word(value))
		}
	}
	flags := s.Flags
	if dir := flags.Value("C"); dir != "" { // the go command needs it first
		args = append(args, "-C", dir)
	}
	args = append(args, argsFor(flags, interpreted, forBuild, forTests)...)
	if req.Skip != "" {
		args = append(args, "-skip", req.Skip)
	}
	if args = append(args, own...); len(s.Args) > 0 {
		args = append(append(args, "-args"), s.Args...)
	}
	words = append(words, program)
	for _, arg := range args {
		words = append(words, rerun.Word(arg))
	}
	return strings.Join(words, " ")
}
