// Package protocol turns the traffic of a recorded run into named application messages.
//
// During the run, a [Tap] only copies what programs write to TCP sockets and notes when it
// arrives. Afterwards, each connection is offered to the decoders, which recognize their protocol
// by its first bytes. A decoder stops at the first byte it cannot account for, and the
// rest of the stream is reported as plain TCP: a missing name is better than a wrong one.
//
// Every test binary links this package, and every simulated process initializes the standard
// library packages in the binary. That is why the decoders use neither net/http nor crypto/tls.
package protocol
