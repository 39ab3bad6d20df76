// Package orders is the client of cmd/orders, which runs on the host "api".
package orders

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

// Schema creates the service's table.
const Schema = "CREATE TABLE orders (id int PRIMARY KEY)"

// Place stores an order.
func Place(ctx context.Context, id int) error {
	_, err := call(ctx, http.MethodPut, fmt.Sprint("/orders/", id))
	return err
}

// List returns all orders.
func List(ctx context.Context) (ids []int, err error) {
	body, err := call(ctx, http.MethodGet, "/orders")
	if err == nil {
		err = json.Unmarshal(body, &ids)
	}
	return ids, err
}

func call(ctx context.Context, method, path string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://api"+path, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close() //nolint:errcheck // it only reads
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s %s: %s", method, path, resp.Status)
	}
	return io.ReadAll(resp.Body)
}
