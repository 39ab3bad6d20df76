//go:build dst

package cometbft

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// call makes a request to a node's RPC server, and decodes its result.
func call(ctx context.Context, node, path string, result any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+node+":26657/"+path, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	body := struct {
		Result any
		Error  *struct{ Message, Data string }
	}{Result: result}
	err = json.NewDecoder(response.Body).Decode(&body)
	if body.Error != nil {
		err = fmt.Errorf("%s: %s", body.Error.Message, body.Error.Data)
	}
	return errors.Join(err, response.Body.Close())
}

// broadcast returns nil once a block has the entry.
func broadcast(ctx context.Context, node, entry string) error {
	var result struct {
		Height int64 `json:",string"`
	}
	if err := call(ctx, node, fmt.Sprintf("broadcast_tx_commit?tx=0x%x", entry+"=1"), &result); err != nil {
		return err
	}
	if result.Height == 0 {
		return errors.New("the transaction was rejected")
	}
	return nil
}

// height returns the last block that the node's application has executed.
func height(ctx context.Context, node string) (int64, error) {
	var result struct {
		Response struct {
			Height int64 `json:"last_block_height,string"`
		}
	}
	err := call(ctx, node, "abci_info", &result)
	return result.Response.Height, err
}

// transactions returns the entries in a node's blocks. It drops duplicates, since CometBFT leaves
// replay protection to the application.
func transactions(ctx context.Context, node string) ([]string, error) {
	last, err := height(ctx, node)
	if err != nil {
		return nil, err
	}
	var entries []string
	for h := int64(1); h <= last; h++ {
		var result struct {
			Block struct {
				Data     struct{ Txs [][]byte }
				Evidence struct{ Evidence []json.RawMessage }
			}
		}
		if err := call(ctx, node, fmt.Sprint("block?height=", h), &result); err != nil {
			return nil, err
		}
		if len(result.Block.Evidence.Evidence) > 0 {
			return nil, fmt.Errorf("block %d has evidence that a validator signed twice", h)
		}
		for _, tx := range result.Block.Data.Txs {
			entry := strings.TrimSuffix(string(tx), "=1")
			if !slices.Contains(entries, entry) {
				entries = append(entries, entry)
			}
		}
	}
	return entries, nil
}
