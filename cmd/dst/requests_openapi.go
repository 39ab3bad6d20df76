package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/openapi"
)

const draftHelp = `

With a main package, FILE is an OpenAPI 3 or Swagger 2 file. dst tries its operations against the
simulated service, and writes a draft in which those that did not work are comments. -env, -env-file,
-copy, -with and -tags are as in dst hunt -requests.

	-login FILE   start with the requests of a .http file. The last must be a GET that needs the
	              login; all later requests get its headers`

// draftOptions are the flags of a draft from an OpenAPI file.
type draftOptions struct {
	huntOptions
	login string
}

func (o *draftOptions) define(fs *flag.FlagSet) {
	own := o.flags()
	for _, name := range []string{"env", "env-file", "copy", "with"} {
		fs.Var(own.Lookup(name).Value, name, "")
	}
	fs.StringVar(&o.login, "login", "", "")
	fs.Func("tags", "", func(tags string) error {
		o.Flags = gocmd.Flags{{Name: "tags", Value: tags, Build: true}}
		return nil
	})
}

// isDraft reports whether the arguments have the form FILE PACKAGE [-- arguments].
func isDraft(args []string) bool {
	return len(args) > 1 && !strings.HasPrefix(args[1], "-") && (len(args) == 2 || args[2] == "--")
}

// check refuses the flags that do not apply to the kind of FILE.
func (o *draftOptions) check(fs *flag.FlagSet) (err error) {
	fs.Visit(func(f *flag.Flag) {
		if f.Name != "o" && (f.Name == "host") == isDraft(fs.Args()) {
			err = gocmd.UsageError(fmt.Sprintf("requests: -%s does not apply; expected [-host HOST] session.har, or [flags] openapi.yaml PACKAGE [-- arguments]", f.Name))
		}
	})
	return err
}

func (o *draftOptions) run(args []string, output string, stdout, stderr io.Writer) error {
	if gocmd.Exists(output) { // before the build, which may take minutes
		return fmt.Errorf("requests: %s exists; remove it, or choose another name", output)
	}
	o.FindSecrets()
	stderr = &secret.Writer{To: stderr, Filter: secret.Set.Text}
	o.Patterns, o.Args, o.Command, o.Progress = args[1:2], args[min(3, len(args)):], gocmd.Command("hunt"), stderr
	d, err := o.draft(args[0])
	if err != nil {
		return fmt.Errorf("requests: %w", err)
	}
	for _, f := range d.Failures {
		fmt.Fprintln(stderr, f)
	}
	fmt.Fprintf(stderr, "%d of %s worked. Correct the others, and add any routes that %s omits.\n",
		d.Operations-len(d.Failures), text.Count(d.Operations, "operation"), args[0])
	// The requests need their values, but the comments after them quote the service's responses.
	list := string(d.File.Format())
	comments := secret.Known().Text(strings.TrimPrefix(string(d.Format()), list))
	return writeList(output, []byte(list+comments), len(d.File.Requests), stdout)
}

func (o *draftOptions) draft(path string) (*openapi.Draft, error) {
	spec, err := openapi.Read(path)
	login := new(httpfile.File)
	if err == nil && o.login != "" {
		login, err = openapi.ReadLogin(o.login)
	}
	if err != nil {
		return nil, err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends the process
	restore, err := o.buildService(o.Progress)
	if err != nil {
		return nil, err
	}
	defer restore()
	service, err := hunt.OpenService(ctx, o.Settings, login)
	if err != nil {
		return nil, err
	}
	defer service.Close()
	if !service.HasSQL { // a draft has to undo the requests that it tries
		return nil, fmt.Errorf("expected %s to use PostgreSQL or MySQL, found that it connects to neither; select the database with -env, or write the list by hand", service.Path)
	}
	fmt.Fprintln(o.Progress, "trying the operations of", path)
	return openapi.NewDraft(spec, login, func() (openapi.World, error) { return service.NewWorld() })
}
