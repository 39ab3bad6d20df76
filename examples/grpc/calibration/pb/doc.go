// Package pb has messages of each API of protoc-gen-go.
package pb

//go:generate protoc --go_out=paths=source_relative:. shapes.proto
