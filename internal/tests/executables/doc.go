// Package executables tests dst.Executable with a small program that uses cgo.
package executables
