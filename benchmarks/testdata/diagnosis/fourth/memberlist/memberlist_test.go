//go:build dst

package memberlist_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/hashicorp/memberlist"
)

var control = os.Getenv("CONTROL") != ""

// node joins the cluster through the node "seed", once.
func node(w *dst.World, name string) (*memberlist.Memberlist, error) {
	config := memberlist.DefaultLocalConfig()
	config.Name, config.AdvertiseAddr = name, w.Host(name).Addr().String()
	config.EnableCompression, config.GossipInterval = false, 500*time.Millisecond
	config.GossipToTheDeadTime = time.Second
	list, err := memberlist.Create(config)
	if err == nil && name != "seed" {
		go func() {
			for ; ; time.Sleep(2 * time.Second) {
				if _, err := list.Join([]string{"seed"}); err == nil && !control {
					return
				}
			}
		}()
	}
	return list, err
}

func TestMembers(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		start := func(name string) *dst.Embedded[*memberlist.Memberlist] {
			return dst.Embed(w.Host(name), func() (*memberlist.Memberlist, error) { return node(w, name) }, (*memberlist.Memberlist).Shutdown)
		}
		seed := start("seed")
		start("edge")
		complete := func() error {
			return seed.Do(func(list *memberlist.Memberlist) error {
				if n := list.NumMembers(); n != 2 {
					return fmt.Errorf("seed knows %d of 2 members", n)
				}
				return nil
			})
		}
		w.Eventually("the cluster forms", time.Minute, complete)
		w.Chaos(dst.Chaos{}).Wait()
		time.Sleep(20 * time.Second)
		w.Eventually("the cluster is whole again", 2*time.Minute, complete)
	})
}
