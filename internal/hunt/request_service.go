package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/firsttest"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/requests"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/service"
)

// OpenService builds the service in the settings' one package, and finds out what it needs, as dst init
// does. The first requests of the file help with that. The caller must close the service.
func OpenService(ctx context.Context, s Settings, file *httpfile.File) (_ *requests.Service, err error) {
	options := firsttest.Options{Package: s.Patterns[0], Tags: s.Flags.Value("tags"), EnvFiles: s.EnvFiles, NoTest: true, Time: s.Time}
	if options.Description, err = s.describeService(); err != nil {
		return nil, err
	}
	const observed = 20 // requests that need no capture
	options.Responses = file.Responses
	for _, r := range file.Requests {
		if req, err := file.NewSession().Bind(r); err == nil && len(options.Requests) < observed {
			options.Requests = append(options.Requests, req)
		}
	}
	test, err := firsttest.New(ctx, options, s.Progress)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			test.Close()
		}
	}()
	running, err := test.Start(s.Progress, s.GoTest)
	if e, ok := errors.AsType[*firsttest.NotServing](err); ok {
		s.Args = e.Args
		return nil, fmt.Errorf("%w%s:\n%s", e, e.Purpose, s.requestCommand(e.Flags...))
	} else if err != nil {
		return nil, err
	}
	return requests.NewService(running, test.Close)
}

// describeService returns what the flags say about the service.
func (s Settings) describeService() (d service.Description, err error) {
	if len(s.With.Services) > 0 || s.With.Docker || s.With.none {
		return d, errors.New("-with: expected only postgres, mysql or redis for a hunt of requests, which runs one service")
	}
	given := s.With.Servers
	if err := s.resolve(""); err != nil {
		return d, err
	}
	d.Args, d.Env = s.Args, s.variables()
	for i, c := range s.copies { // the service starts in the root
		info, err := os.Stat(c.From)
		if err != nil {
			return d, fmt.Errorf("-copy: %w", err)
		}
		d.Copies = append(d.Copies, service.Copy{From: c.From, To: path.Join("/", s.Copies[i].To), IsDir: info.IsDir()})
	}
	// An SQL server starts as a stand-in, from which the search learns the account that the service wants.
	for i, resolved := range s.With.Servers {
		server := given[i].Server
		server.Program, server.Port, server.Schema, server.Migrations = "", resolved.Port, resolved.Schema, resolved.Migrations
		if !server.Kind.SQL() { // the service may connect to it only in a later request
			server.Program = resolved.Program
		}
		if server.GivenSchema = server.HasSchema(); server.Kind == customary.Redis && server.Password != "" {
			server = server.WithLogin("", server.Password, "")
		}
		if server.Port != server.Kind.Port() {
			server = server.WithSetting("port", fmt.Sprint(server.Port))
		}
		for _, port := range extend([]uint16{server.Port}, resolved.Ports) {
			server.Forwards = append(server.Forwards, service.Forward{From: fmt.Sprint("localhost:", port), To: fmt.Sprint(server.Host, ":", server.Port)})
		}
		d.Servers = append(d.Servers, server)
	}
	return d, nil
}

// requestCommand returns the command of a hunt of requests, with further flags.
func (s Settings) requestCommand(flags ...string) string {
	args := slices.Concat([]string{"-requests", cmp.Or(s.Requests, "FILE")}, flags, s.surroundings(), s.Patterns)
	if len(s.Args) > 0 {
		args, s.Args = slices.Concat(args, []string{"--"}, s.Args), nil
	}
	return s.command(nil, s.Command, wire.Request{}, args)
}

// checkDatabase records an error if the service has asked for another kind of SQL server than -with
// names, since the hunt then says nothing about the named one.
func (r *record) checkDatabase(s *requests.Service) {
	var given []customary.Server
	for _, server := range r.settings.With.Servers {
		if server.Kind.SQL() {
			given = append(given, server.Kind)
		}
	}
	for _, server := range s.Servers {
		if given != nil && server.Kind.SQL() && !slices.Contains(given, server.Kind) {
			r.fail(fmt.Errorf("expected the service to use %s, found that it connects to %s; select its database with -env, or name both in -with",
				given[0].Title(), server.Kind.Title()))
		}
	}
}
