//go:build dstsim

// Package servers provides the database servers of dst hunt -with.
package servers
