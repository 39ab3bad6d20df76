package sweep

import "github.com/dstkit/dst/internal/event"

func inline(f event.Failure) string { return head(f.Detail, inlineTraces) }
