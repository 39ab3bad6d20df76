// Package bug selects one of the shop's planted bugs by the environment variable SHOP_BUG.
package bug

import "os"

// A Bug is a planted bug.
type Bug string

// The bugs.
const (
	BlindRetry  Bug = "blind-retry"  // an order is inserted again after a commit with an unknown result
	NoKey       Bug = "no-key"       // a payment has no idempotency key
	NoOutbox    Bug = "no-outbox"    // an order is committed and then published
	ExpiredLock Bug = "expired-lock" // a worker relies on a lock that may have expired
	LostUpdate  Bug = "lost-update"  // the stock is read and then written under READ COMMITTED
	StaleRead   Bug = "stale-read"   // a read trusts a server that is no longer the primary
)

// Planted reports whether the bug is selected.
func (b Bug) Planted() bool { return os.Getenv("SHOP_BUG") == string(b) }
