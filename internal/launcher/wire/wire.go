// Package wire defines the messages between the launcher and the first process of its container.
package wire

import (
	"encoding/gob"
	"io"
	"io/fs"
	"sync"
	"syscall"
)

// Verb is the hidden command of dst that runs as the container's first process.
const Verb = "in-container"

// Paths in the container.
const (
	Executable = "/opt/dst/bin/dst"
	GOROOT     = "/opt/dst/go"
	Cache      = "/var/cache/dst" // a volume, which is also the home directory
)

// An Input is a message to the container. One of its fields is set. The first message has Start, and
// the end of the messages kills the command.
type Input struct {
	Start  *Start
	Signal syscall.Signal
	Module *Download
}

// An Output is a message from the container. One of its fields is set.
type Output struct {
	Started        *Started
	Stdout, Stderr []byte
	Module         *Request
	File           *File // that the command has written
	Problem        *Problem
	Exit           *Exit // the last message
}

// Start describes the command.
type Start struct {
	Args, Env []string
	Dir       string
	Umask     int
	Reports   string // a mounted directory, whose owner runs the command
	Mounts    []Mount
	Volumes   []string
	Named     []string // paths outside of the mounts, at which the command may write files
	Appended  []string // those among them that start empty, and are appended to the real files
	Files     []File   // the other ones that exist
	Empty     []string // the empty directories among them

	Stdout, Stderr *Terminal // nil if the launcher's is no terminal
	Joined         bool      // they are one file
}

// A Mount is a directory or a large file that has the same path on both sides.
type Mount struct {
	Dir      string
	ReadOnly bool
	Witness  string // the name of an entry, or "" for a file
}

// A Terminal is the size of a terminal, as a struct winsize.
type Terminal struct{ Rows, Columns, Width, Height uint16 }

// Started reports that the container is fit to run the command.
type Started struct {
	Memory int64 // in bytes
}

// A File is a regular file. From the container, it may also be a symbolic link, with its target as Data.
type File struct {
	Path string
	Mode fs.FileMode
	Data []byte
}

// A Request is one of the GOPROXY protocol.
type Request struct {
	ID   int
	Path string // such as "example.com/m/@v/v1.0.0.zip"
}

// A Download is the response to a [Request].
type Download struct {
	ID    int
	Data  []byte
	Error string
}

// A Problem keeps the command from running, or has ended it.
type Problem struct {
	Subject       string // a row of dst doctor
	Found, Remedy string
}

func (p *Problem) Error() string { return p.Found + "; " + p.Remedy }

// Exit is the command's exit status, as a shell reports it.
type Exit struct{ Status int }

// A Sender writes messages. It may be used concurrently.
type Sender[T Input | Output] struct {
	mu  sync.Mutex
	enc *gob.Encoder
}

// NewSender returns a sender that writes to w.
func NewSender[T Input | Output](w io.Writer) *Sender[T] { return &Sender[T]{enc: gob.NewEncoder(w)} }

// Send writes a message. If the other side has ended, [Receive] reports that.
func (s *Sender[T]) Send(m T) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.enc.Encode(m)
}

// Receive returns a function that reads the next message from r.
func Receive[T Input | Output](r io.Reader) func() (T, error) {
	dec := gob.NewDecoder(r)
	return func() (m T, err error) {
		err = dec.Decode(&m)
		return m, err
	}
}
