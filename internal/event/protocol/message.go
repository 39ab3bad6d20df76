package protocol

import (
	"net/netip"

	"github.com/dstkit/dst/internal/event"
)

// A Name identifies a protocol.
type Name string

// The protocols of messages. A message inside TLS has the protocol of its plaintext.
const (
	HTTP     Name = "http"
	HTTP2    Name = "http2"
	GRPC     Name = "grpc"
	DNS      Name = "dns"
	Redis    Name = "redis"
	Postgres Name = "postgres"
	MySQL    Name = "mysql"
	TLS      Name = "tls" // a handshake, an alert, or records whose plaintext is unknown
	TCP      Name = "tcp" // one write in an unknown protocol
)

// A Message is a unit of an application protocol that was sent over TCP.
type Message struct {
	From, To string         // hosts
	Src, Dst netip.AddrPort // as the sender sees them
	Protocol Name
	Text     string // a short name, such as "POST /charge"; empty for unreadable TCP
	Body     string // a printable excerpt of the payload, or ""
	Payload  []byte // as far as the memory limits allow; without TLS, and not redacted
	Role     event.Role
	Query    *event.Query   // of an SQL command
	Session  *event.Session // of an SQL result
	Request  int            // the index of the request that this responds to, or -1
	Size     int            // bytes, without the overhead of TLS

	// IsRequest reports whether the protocol calls for a response. It is false if a response may
	// have gone unrecognized, so a request that no message refers to was never answered.
	IsRequest bool

	// Sent is the virtual time at which the program wrote the first byte. Arrived is when the last
	// byte became readable in the receiver's open socket, or 0 if it never did.
	Sent, Arrived int64

	// Packets holds the numbers of the segments that carried the message, retransmissions
	// included, in ascending order. It is empty if the message never left the send buffer.
	Packets []uint64
}
