// Package commands tests dst.Command and Host.CacheDir.
package commands
