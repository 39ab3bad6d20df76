module recall/sftp-short-upload

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/pkg/sftp v1.12.0
)

replace github.com/dstkit/dst => ../../../..
