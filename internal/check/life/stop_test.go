package life

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"syscall"
	"testing"
)

func TestFailedStop(t *testing.T) {
	for _, c := range []struct {
		Ending
		want bool
	}{
		{Ending{Cause: Returned}, false},
		{Ending{Cause: Returned, Err: fmt.Errorf("serve: %w", http.ErrServerClosed)}, false},
		{Ending{Cause: Returned, Err: errors.Join(&net.OpError{Op: "accept", Net: "tcp", Err: net.ErrClosed}, context.Canceled)}, false},
		{Ending{Cause: Returned, Err: &net.OpError{Op: "write", Net: "tcp", Err: net.ErrClosed}}, true},
		{Ending{Cause: Returned, Err: errors.New("received signal terminated")}, false},
		{Ending{Cause: Returned, Err: errors.New("flush: connection terminated")}, true},
		{Ending{Cause: Returned, Err: errors.Join(errors.New("flush failed"), context.Canceled)}, true},
		{Ending{Cause: Returned, Err: context.DeadlineExceeded}, true},
		{Ending{Cause: Exited}, false},
		{Ending{Cause: Exited, Code: 143}, false},
		{Ending{Cause: Exited, Code: 1}, true},
		{Ending{Cause: Signaled, Code: 143, Signal: syscall.SIGTERM}, false},
	} {
		if got := c.FailedStop(syscall.SIGTERM); got != c.want {
			t.Errorf("%+v: got %v, want %v", c.Ending, got, c.want)
		}
	}
}
