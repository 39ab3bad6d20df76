module github.com/dstkit/dst/examples/goleveldb

go 1.26.0

replace github.com/dstkit/dst => ../..

tool github.com/dstkit/dst/cmd/dst

require github.com/dstkit/dst v0.0.0

require (
	golang.org/x/mod v0.44.0 // indirect
	golang.org/x/net v0.65.0 // indirect
)

require (
	github.com/golang/snappy v0.0.4 // indirect
	github.com/rogpeppe/go-internal v1.16.0 // indirect
	github.com/syndtr/goleveldb v1.0.1-0.20220721030215-126854af5e6d
)
