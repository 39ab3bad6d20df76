// Package order tests the diagnosis of failures that depend on the order of goroutines.
package order
