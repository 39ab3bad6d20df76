//go:build dst

package serf_test

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/serf/client"

	"github.com/dstkit/dst/cluster"
)

// rpc connects for one call, since the client does not reconnect.
func rpc[T any](ctx context.Context, agent string, call func(*client.RPCClient) (T, error)) (result T, err error) {
	c, err := client.NewRPCClient(agent + ":7373")
	if err != nil {
		return result, err
	}
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	result, err = call(c)
	return result, errors.Join(err, c.Close())
}

func command(ctx context.Context, agent string, call func(*client.RPCClient) error) error {
	_, err := rpc(ctx, agent, func(c *client.RPCClient) (struct{}, error) { return struct{}{}, call(c) })
	return err
}

func setTag(ctx context.Context, agent, _, value string) error {
	return command(ctx, agent, func(c *client.RPCClient) error { return c.UpdateTags(map[string]string{"value": value}, nil) })
}

func view(ctx context.Context, agent string) (map[string]string, error) {
	members, err := rpc(ctx, agent, (*client.RPCClient).Members)
	values := map[string]string{}
	for _, m := range members {
		if m.Status == "alive" {
			values[m.Name] = m.Tags["value"]
		}
	}
	return values, err
}

func stats(ctx context.Context, agent string) (map[string]map[string]string, error) {
	return rpc(ctx, agent, (*client.RPCClient).Stats)
}

func sendEvent(ctx context.Context, agent string) error {
	return command(ctx, agent, func(c *client.RPCClient) error { return c.UserEvent(fmt.Sprint("e", rand.Uint64()), nil, false) })
}

// query queries some nodes, or all, and returns the senders of the acknowledgements.
func query(ctx context.Context, agent string, nodes ...string) ([]string, error) {
	return rpc(ctx, agent, func(c *client.RPCClient) (senders []string, err error) {
		acks := make(chan string, 64)
		err = c.Query(&client.QueryParam{
			Name: "ping", FilterNodes: nodes, RelayFactor: uint8(rand.IntN(3)), Timeout: 2 * time.Second,
			RequestAck: true, AckCh: acks, RespCh: make(chan client.NodeResponse, 64),
		})
		if err != nil {
			return nil, err
		}
		for sender := range acks {
			senders = append(senders, sender)
		}
		return senders, nil
	})
}

func join(ctx context.Context, via string, n *cluster.Node) error {
	_, err := rpc(ctx, via, func(c *client.RPCClient) (int, error) { return c.Join([]string{n.Name()}, true) })
	return err
}

func leave(ctx context.Context, _ string, n *cluster.Node) error {
	if !n.Running() {
		return nil
	}
	return command(ctx, n.Name(), (*client.RPCClient).Leave)
}

// forceLeave returns a command that applies to a node with some status.
func forceLeave(status string) func(context.Context, string, *cluster.Node) error {
	return func(ctx context.Context, via string, n *cluster.Node) error {
		return command(ctx, via, func(c *client.RPCClient) error {
			matches, err := c.MembersFiltered(nil, status, n.Name())
			if len(matches) == 0 {
				return err
			}
			return c.ForceLeave(n.Name())
		})
	}
}

func key(generation int) string {
	return base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%032d", generation))
}

// installKey rewrites the keyring file of each node.
func installKey(ctx context.Context, agent string) error {
	_, err := rpc(ctx, agent, func(c *client.RPCClient) (map[string]string, error) { return c.InstallKey(key(rand.IntN(4))) })
	return err
}
