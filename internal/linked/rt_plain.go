//go:build !dstsim

package linked

func load() []*Program { return nil }
