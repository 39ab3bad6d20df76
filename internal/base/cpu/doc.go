// Package cpu measures CPU time, which depends little on the load of the machine.
package cpu
