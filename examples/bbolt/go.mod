module github.com/dstkit/dst/examples/bbolt

go 1.26.0

replace github.com/dstkit/dst => ../..

tool github.com/dstkit/dst/cmd/dst

require (
	github.com/dstkit/dst v0.0.0
	go.etcd.io/bbolt v1.4.3
)

require (
	github.com/rogpeppe/go-internal v1.16.0 // indirect
	golang.org/x/mod v0.44.0 // indirect
	golang.org/x/net v0.65.0 // indirect
	golang.org/x/sys v0.51.0 // indirect
)
