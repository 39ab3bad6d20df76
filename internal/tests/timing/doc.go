// Package timing tests stalls, the scheduling points of synchronization, and the virtual time that
// computation takes.
package timing
