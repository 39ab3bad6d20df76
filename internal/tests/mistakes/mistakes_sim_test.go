//go:build dst

package mistakes_test

import (
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// The kinds of failure that can be a right report.
const (
	leak     = "leak"
	hang     = "has not returned|still running|after its .*deadline"
	degraded = "still fails"
	panicked = "runtime error"
	badStop  = "SIGTERM"
	effect   = "effect"
)

func either(kinds ...string) string { return strings.Join(kinds, "|") }

var pairs = []struct {
	name    string
	program func(w *dst.World, bug bool)
	want    string
}{
	{"BodyLeftOpen", bodyLeftOpen, leak},
	{"TransportPerRequest", transportPerRequest, leak},
	{"ContextDropped", contextDropped, hang},
	{"BackoffIgnoresContext", backoffIgnoresContext, hang},
	{"NilResponse", nilResponse, panicked},
	{"NilMapOnError", nilMapOnError, either(panicked, "nil map")},
	{"ParserOverrun", parserOverrun, panicked},
	{"EmptyAverage", emptyAverage, panicked},
	{"DoubleClose", doubleClose, either(panicked, "closed channel")},
	{"FailedHandshake", failedHandshake, leak},
	{"ProxyHalfOpen", proxyHalfOpen, leak},
	{"NoReadDeadline", noReadDeadline, hang},
	{"OnlyWritesReconnect", onlyWritesReconnect, degraded},
	{"HeartbeatPerReconnect", heartbeatPerReconnect, leak},
	{"SocketPerAttempt", socketPerAttempt, leak},
	{"SessionsNeverExpire", sessionsNeverExpire, leak},
	{"DownloadLeftOpen", downloadLeftOpen, leak},
	{"TempFileOnError", tempFileOnError, leak},
	{"RotationKeepsOldLog", rotationKeepsOldLog, leak},
	{"EvictionWithoutClose", evictionWithoutClose, leak},
	{"StickyWriteError", stickyWriteError, degraded},
	{"StaleLockFile", staleLockFile, degraded},
	{"RowsLeftOpen", rowsLeftOpen, leak},
	{"MissingRollback", missingRollback, either(leak, degraded, badStop)},
	{"QueryOutsideTransaction", queryOutsideTransaction, either(leak, degraded, badStop)},
	{"SlotLostOnDial", slotLostOnDial, degraded},
	{"BrokenConnectionReused", brokenConnectionReused, degraded},
	{"WorkerPerKey", workerPerKey, leak},
	{"PermitLostOnTimeout", permitLostOnTimeout, degraded},
	{"BreakerStuckHalfOpen", breakerStuckHalfOpen, degraded},
	{"ErrorCachedForever", errorCachedForever, degraded},
	{"RateNeverRestored", rateNeverRestored, degraded},
	{"AbandonedSender", abandonedSender, leak},
	{"StoppedTicker", stoppedTicker, leak},
	{"SubscriberNotRemoved", subscriberNotRemoved, either(leak, degraded, badStop, "has not succeeded")},
	{"RenewalNotCanceled", renewalNotCanceled, leak},
	{"LockHeldOnError", lockHeldOnError, hang},
	{"DoneSkippedOnError", doneSkippedOnError, badStop},
	{"WatchOutlastsShutdown", watchOutlastsShutdown, badStop},
	{"ServerClosedIsFatal", serverClosedIsFatal, badStop},
	{"IdleConnectionsBlockStop", idleConnectionsBlockStop, badStop},
	{"RetryWithoutKey", retryWithoutKey, effect},
	{"BatchResentOnStop", batchResentOnStop, effect},
	{"JobNeverAcknowledged", jobNeverAcknowledged, effect},
}

func TestMistakes(t *testing.T) {
	skipIfShort(t)
	for _, p := range pairs {
		t.Run(p.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { p.program(w, true) },
				dst.Seeds(100), dst.ExpectFailure(p.want))
		})
	}
}

func TestTwins(t *testing.T) {
	skipIfShort(t)
	for _, p := range pairs {
		t.Run(p.name, func(t *testing.T) {
			if p.name == "SubscriberNotRemoved" {
				testbin.ExpectNotice(t, "failed for over three quarters of the time")
			}
			dst.Run(t, func(w *dst.World) { p.program(w, false) })
		})
	}
}

func skipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("the corpus is one of the long tests")
	}
}
