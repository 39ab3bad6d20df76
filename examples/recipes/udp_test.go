//go:build dst

package recipes_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	kv "github.com/dstkit/dst/examples/udpservice/client"
	"github.com/dstkit/dst/examples/udpservice/naive"
	"github.com/dstkit/dst/examples/udpservice/reliable"
	"github.com/dstkit/dst/examples/udpservice/wire"
	"github.com/dstkit/dst/oracle"
)

var addrs = []string{"a:7000", "b:7000", "c:7000"}

func naiveNode(id int) error {
	return naive.Run(context.Background(), naive.Config{Nodes: addrs, ID: id})
}

func TestUDP(t *testing.T) {
	dst.Run(t, udp(func(id int) error { return reliable.Run(context.Background(), reliable.Config{Nodes: addrs, ID: id}) }))
}

func udp(node func(id int) error) func(*dst.World) {
	return func(w *dst.World) {
		for id, name := range []string{"a", "b", "c"} {
			w.Host(name, func() error { return node(id) }).WaitUDP(7000)
		}
		w.Net().Describe(7000, wire.Describe) // names the messages in reports

		var keys []string
		clients := w.Host("user").Clients(dst.Workload{Until: 10 * time.Second, Checks: dst.AllChecks}, dst.Op{
			Name: "put",
			Do: func(ctx context.Context, call dst.Call) error {
				c, key := kv.New(addrs[0]), fmt.Sprint("k", call.ID)
				defer c.Close()
				keys = append(keys, key)
				_, err := c.Put(ctx, key, "v")
				return err
			},
		})
		restarts := dst.Crashes | dst.PowerLosses | dst.Restarts | dst.RestartStorm | dst.AllAtOnce
		w.Chaos(dst.Chaos{Until: 10 * time.Second, Kinds: dst.DefaultKinds &^ restarts})
		clients.Wait()

		w.Host("user").Do(func() {
			c := kv.New(addrs[0])
			defer c.Close()
			w.Eventually("the replicas agree", time.Minute, func() (errs error) {
				states := map[string][]string{}
				for _, addr := range addrs {
					for _, key := range keys {
						value, _, _, err := c.Get(context.Background(), addr, key)
						states[addr], errs = append(states[addr], key+"="+value), errors.Join(errs, err)
					}
				}
				return errors.Join(errs, oracle.Agree(states))
			})
		})
	}
}
