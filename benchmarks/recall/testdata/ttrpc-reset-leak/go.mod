module recall/ttrpc-reset-leak

go 1.26.0

require (
	github.com/containerd/ttrpc v1.1.0
	github.com/dstkit/dst v0.0.0
)

replace github.com/dstkit/dst => ../../../..
