module recall/goleveldb-manifest

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/golang/snappy v0.0.4
	github.com/syndtr/goleveldb v1.0.0
)

replace github.com/dstkit/dst => ../../../..
