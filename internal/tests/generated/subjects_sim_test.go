//go:build dst

// Package generated_test tests package autocall on small services. Each can have a planted bug.
package generated_test

import (
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// A bug is planted in one service.
type bug string

const (
	none                   bug = ""
	nilFilter              bug = "nil-filter"
	nilMapAfterRestart     bug = "nil-map-after-restart"
	lockedAfterDiskError   bug = "locked-after-disk-error"
	renewDuringDestroy     bug = "renew-during-destroy"
	leakAfterCancel        bug = "leak-after-cancel"
	sendToClosedSubscriber bug = "send-to-closed-subscriber"
	nextOutlastsClose      bug = "next-outlasts-close"
	panicOnDuplicate       bug = "panic-on-duplicate"
	exitOnLargeAmount      bug = "exit-on-large-amount"
	compareAnything        bug = "compare-anything"
	yieldAfterBreak        bug = "yield-after-break"
	lockedOnEmptyName      bug = "locked-on-empty-name"
	nextOutlastsStop       bug = "next-outlasts-stop"
	pollOutlastsContext    bug = "poll-outlasts-context"
	evictSelf              bug = "evict-self"
	miscountAfterEvict     bug = "miscount-after-evict"
	slotKeptOnError        bug = "slot-kept-on-error"
	stopOnEmptyName        bug = "stop-on-empty-name"
	hangOnEmptyName        bug = "hang-on-empty-name"
	panicAfterManyCalls    bug = "panic-after-many-calls"
)

// The environment of a child selects its bug, and the newer client of the store.
const (
	bugVariable   = "PLANTED_BUG"
	newerVariable = "NEWER_CLIENT"
)

var load = dst.Workload{Until: 10 * time.Second, Checks: dst.AllChecks}

// Each service has a calibration file in testdata, named after it.
var services = map[string]func(*dst.World, bug){
	"catalog": testCatalog, "store": testStore, "lone-store": testLoneStore, "renderer": testRenderer,
	"locks": testLocks, "broker": testBroker, "counter": testCounter, "members": testMembers,
}

func TestChild(t *testing.T) { child.Main(t) }

func init() {
	for name, body := range services {
		child.Tests[name] = func(t *testing.T) {
			b := bug(os.Getenv(bugVariable))
			dst.Run(t, func(w *dst.World) { body(w, b) })
		}
	}
}
