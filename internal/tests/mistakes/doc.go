// Package mistakes evaluates the ready-made checks on common mistakes of Go services, and on a
// correct twin of each. It has only tests.
package mistakes
