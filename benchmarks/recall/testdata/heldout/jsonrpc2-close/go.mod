module recall/jsonrpc2-close

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/sourcegraph/jsonrpc2 v0.2.2
)

replace github.com/dstkit/dst => ../../../../..
