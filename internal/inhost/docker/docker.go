//go:build dstsim

// Package docker is a stand-in for the Docker Engine API, which turns containers into hosts.
package docker
