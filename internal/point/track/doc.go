// Package track names the calls that the kernel reports, and so finds the fault points of a run.
package track
