//go:build !dstsim

package linked

func bundle() string { return "" }
