package observer

import "embed"

// Source has the files that the command builds with the service.
//
//go:embed plan.go *_test.go
var Source embed.FS
