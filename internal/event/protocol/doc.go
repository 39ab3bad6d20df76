// Package protocol names the application messages in a run's traffic.
//
// Fault points need a short name before a message is sent, in every run with Chaos. A [Namer]
// follows the framing of a connection and decodes only the bytes that a name depends on. Its labels
// are saved in users' repositories, so they hold no credentials, query strings or arguments.
//
// Reports need details, but only of a recorded run. During that run, a [Tap] only copies what
// programs write to TCP sockets and notes when it arrives. Afterwards, each connection is offered
// to the decoders, which recognize their protocol by its first bytes. A decoder stops at the first
// byte it cannot account for, and the rest of the stream is reported as plain TCP: a missing name
// is better than a wrong one.
//
// Every test binary links this package, and every simulated process initializes the standard
// library packages in the binary. That is why the decoders use neither net/http nor crypto/tls.
package protocol
