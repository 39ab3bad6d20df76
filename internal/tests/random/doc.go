// Package random tests the statistical quality of the random numbers in a world, and the iteration of
// maps in a random order.
package random
