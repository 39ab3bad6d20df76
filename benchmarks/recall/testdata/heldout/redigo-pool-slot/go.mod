module recall/redigo-pool-slot

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/gomodule/redigo v1.8.2
	github.com/tidwall/redcon v1.6.4
)

replace github.com/dstkit/dst => ../../../../..
