// Package quirks tests the choices that Linux and Go leave open. Each has a bug that needs it, and a
// correct twin.
package quirks
