package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/requests/capture"
	"github.com/dstkit/dst/internal/requests/har"
	"github.com/dstkit/dst/internal/requests/httpfile"
)

const requestsHelp = `FILE is a HAR file, saved from a browser's developer tools after using the application. Ids and
tokens that came from earlier responses become variables. Assets, failed requests and repeated
reads are dropped. Warnings name the credentials that remain. See docs/request-files.md.

	-o FILE       write the list to a new file, instead of the standard output
	-host HOST    keep the requests to HOST or HOST:PORT; the default is the most active host`

// A requestsInput is the file that dst requests converts, with the flags.
type requestsInput struct {
	path string
	data []byte
	host string
}

func runRequests(args []string, stdout, stderr io.Writer) error {
	var in requestsInput
	fs := flag.NewFlagSet("requests", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	output := fs.String("o", "", "")
	fs.StringVar(&in.host, "host", "", "")
	var draft draftOptions
	draft.define(fs)
	if err := fs.Parse(args); err != nil {
		return gocmd.UsageError(fmt.Sprintf("requests: %v; see dst help requests", err))
	}
	if err := draft.check(fs); err != nil {
		return err
	} else if isDraft(fs.Args()) {
		return draft.run(fs.Args(), *output, stdout, stderr)
	}
	if fs.NArg() != 1 {
		return gocmd.UsageError("requests: expected flags, and then one file, as in dst requests -o api.http session.har")
	}
	in.path = fs.Arg(0)
	f, err := os.Open(in.path)
	if err != nil {
		return fmt.Errorf("requests: %w", err)
	}
	in.data, err = io.ReadAll(io.LimitReader(f, har.MaxSize+1))
	err = errors.Join(err, f.Close())
	if err != nil {
		return fmt.Errorf("requests: %w", err)
	}
	list, warnings, err := in.fromHAR()
	if err != nil {
		return fmt.Errorf("requests: %s: %w", in.path, err)
	}
	for _, warning := range warnings {
		fmt.Fprintln(stderr, "warning:", warning)
	}
	return writeList(*output, list.Format(), len(list.Requests), stdout)
}

// writeList writes a list to a new file, or else to stdout.
func writeList(output string, data []byte, requests int, stdout io.Writer) error {
	if output == "" {
		_, err := stdout.Write(data)
		return err
	}
	if err := writeNewFile(output, data); err != nil {
		return fmt.Errorf("requests: %w", err)
	}
	fmt.Fprintf(stdout, "wrote %s to %s\n", text.Count(requests, "request"), output)
	return nil
}

func (in requestsInput) fromHAR() (*httpfile.File, []string, error) {
	exchanges, omissions, err := har.Parse(in.data)
	if errors.Is(err, har.ErrOtherFormat) {
		return nil, nil, errors.New("expected a HAR file, found another format; export one from the Network tab of a browser's developer tools, or name the service's main package after an OpenAPI file")
	}
	if err != nil {
		return nil, nil, err
	}
	list, warnings := capture.List(slices.DeleteFunc(exchanges, func(x capture.Exchange) bool {
		u, err := url.Parse(x.Request.URL)
		return err != nil || in.host != "" && !strings.EqualFold(u.Host, in.host) && !strings.EqualFold(u.Hostname(), in.host)
	}))
	if len(list.Requests) == 0 {
		return nil, nil, errors.New("expected successful requests other than for assets, found none; check -host, or record again")
	}
	return list, append(omissions, warnings...), nil
}

func writeNewFile(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if os.IsExist(err) {
		return fmt.Errorf("%s exists; remove it, or choose another name", path)
	} else if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}
