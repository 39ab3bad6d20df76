//go:build dst

package olric_test

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/olric-data/olric"

	"github.com/dstkit/dst/oracle"
)

func (n *node) with(f func(olric.DMap) error) error {
	m, err := n.NewDMap("data")
	if err != nil {
		return oracle.NotDone(err)
	}
	return f(m)
}

func put(ctx context.Context, n *node, key, value string) error {
	return n.with(func(m olric.DMap) error { return m.Put(ctx, key, value) })
}

func get(ctx context.Context, n *node, key string) (value string, err error) {
	err = n.with(func(m olric.DMap) error {
		response, err := m.Get(ctx, key)
		if err == nil {
			value, err = response.String()
			value = strings.Clone(value) // it points into a table, which olric reuses
		}
		return err
	})
	if errors.Is(err, olric.ErrKeyNotFound) {
		return "", nil
	}
	return value, err
}

// deleteWith returns a delete that also names other keys.
func deleteWith(others ...string) func(context.Context, *node, string) error {
	return func(ctx context.Context, n *node, key string) error {
		return n.with(func(m olric.DMap) error {
			_, err := m.Delete(ctx, append([]string{key}, others...)...)
			return err
		})
	}
}

// scan gets the value of each key that olric lists.
func scan(ctx context.Context, n *node) (map[string]string, error) {
	values := map[string]string{}
	return values, n.with(func(m olric.DMap) error {
		keys, err := m.Scan(ctx)
		if err != nil {
			return err
		}
		defer keys.Close()
		for err == nil && keys.Next() {
			values[keys.Key()], err = get(ctx, n, keys.Key())
		}
		return err
	})
}

func add(ctx context.Context, n *node, key string, delta int) error {
	return n.with(func(m olric.DMap) error {
		_, err := m.Incr(ctx, key, delta)
		return err
	})
}

func count(ctx context.Context, n *node, key string) (int, error) {
	text, err := get(ctx, n, key)
	if text == "" {
		return 0, err
	}
	return strconv.Atoi(text)
}

// routes fails until the node has started, since Members would panic.
func routes(ctx context.Context, n *node) error {
	return n.with(func(olric.DMap) error {
		_, membersErr := n.Members(ctx)
		_, tableErr := n.RoutingTable(ctx)
		return errors.Join(membersErr, tableErr)
	})
}
