module recall/fluent-max-retry

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/fluent/fluent-logger-golang v1.3.0
	github.com/tinylib/msgp v1.6.5
)

replace github.com/dstkit/dst => ../../../..
