package main

import (
	"fmt"

	"github.com/dstkit/dst/internal/base/cache"
)

// A row is a finding with the numbers that -json adds to it.
type row struct {
	finding
	Sizes cache.Usages `json:"sizes,omitzero"`
}

// cacheSize reports the space that dst's cache takes.
func cacheSize() row {
	sizes, _ := cache.Measure() // cacheDir reports the error
	r := row{finding{"cache-size", "ok", sizes.String(), ""}, append(cache.Usages{}, sizes...)}
	switch limit, err := cache.Limit(); {
	case err != nil:
		r.State, r.Found = "missing", err.Error() // the error has the remedy
	case limit == cache.Off:
		r.Found += ", no limit"
	default:
		r.Found += fmt.Sprintf(", limit %v", limit)
	}
	return r
}
