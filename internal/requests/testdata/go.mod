// This file keeps the fixtures out of the zip of the module github.com/dstkit/dst.
module fixtures

go 1.26
