module recall/buntdb-torn-tail

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/tidwall/buntdb v1.1.2
)

replace github.com/dstkit/dst => ../../../../..
