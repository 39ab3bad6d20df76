module recall/memberlist-unreachable

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/hashicorp/memberlist v0.2.4
)

replace github.com/dstkit/dst => ../../../..
