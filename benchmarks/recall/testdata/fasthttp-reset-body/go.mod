module recall/fasthttp-reset-body

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/valyala/fasthttp v1.55.0
)

replace github.com/dstkit/dst => ../../../..
