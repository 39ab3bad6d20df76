module recall/http2-dead-connection

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	golang.org/x/net v0.9.0
)

replace github.com/dstkit/dst => ../../../..

// dst itself requires a newer version.
replace golang.org/x/net => golang.org/x/net v0.9.0
