package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/internal/report/ci"
)

// Hunt runs a job whose arguments are those of dst hunt. It returns the hunt's report and CPU time.
func (w *Workspace) Hunt(ctx context.Context, j Job) (*hunt.Report, time.Duration, error) {
	j.Args = slices.Concat([]string{w.Dst, "hunt", "-json"}, j.Args)
	if os.Geteuid() == 0 { // the empty /run hides the sockets of the machine's own servers
		j.Args = slices.Concat([]string{"sh", "-c", `mount -t tmpfs tmpfs /run && exec "$@"`, "sh"}, j.Args)
	}
	stdout, cpu, err := j.Run(ctx)
	if err != nil {
		return nil, 0, err
	}
	r, err := ParseHunt(stdout)
	if err != nil {
		return nil, 0, fmt.Errorf("%w; see %s.*", err, j.Output)
	}
	return r, cpu, nil
}

// ParseHunt decodes the output of dst hunt -json. It is an error if the hunt itself has failed.
func ParseHunt(data []byte) (*hunt.Report, error) {
	r := new(hunt.Report)
	if err := json.Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("expected JSON from dst hunt: %w", err)
	}
	if i := slices.IndexFunc(r.Incomplete, func(o ci.Omission) bool { return o.Reason == ci.ToolError }); i >= 0 {
		return nil, errors.New(r.Incomplete[i].Message)
	}
	return r, nil
}
