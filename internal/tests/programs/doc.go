// Package programs tests the processes of dst.Main. The scripts of cmd/dst test how they are built.
package programs
