package launch

import (
	"bytes"
	"crypto/tls"
	"mime"
	"net"
	"net/mail"
	"net/textproto"
	"strings"
)

// serveMail serves SMTP. It accepts every login and every mail.
func serveMail(l net.Listener, config *tls.Config, received func(Message)) {
	for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
		go func() {
			s := &mailSession{conn: conn, text: textproto.NewConn(conn), config: config, received: received}
			s.reply("220 localhost ESMTP")
			for s.command() {
			}
			_ = s.conn.Close()
		}()
	}
}

// A mailSession is a connection to the mail sink. An error ends it at the next read.
type mailSession struct {
	conn     net.Conn
	text     *textproto.Conn
	config   *tls.Config
	received func(Message)
	to       []string
}

func (s *mailSession) reply(lines string) { _ = s.text.PrintfLine("%s", lines) }

// command serves one command, and reports whether the session goes on.
func (s *mailSession) command() bool {
	line, err := s.text.ReadLine()
	verb, rest, _ := strings.Cut(line, " ")
	switch strings.ToUpper(verb) {
	case "EHLO":
		offer := "250-STARTTLS\r\n"
		if _, secure := s.conn.(*tls.Conn); secure {
			offer = ""
		}
		s.reply("250-localhost\r\n" + offer + "250-AUTH PLAIN LOGIN\r\n250 8BITMIME")
	case "STARTTLS":
		s.reply("220 ready")
		s.conn = tls.Server(s.conn, s.config)
		s.text = textproto.NewConn(s.conn)
	case "AUTH":
		s.authenticate(strings.Fields(rest))
	case "MAIL":
		s.to = nil
		s.reply("250 ok")
	case "RCPT":
		_, address, _ := strings.Cut(rest, "<")
		address, _, _ = strings.Cut(address, ">")
		s.to = append(s.to, address)
		s.reply("250 ok")
	case "DATA":
		return s.data()
	case "QUIT":
		s.reply("221 bye")
		return false
	default:
		s.reply("250 ok")
	}
	return err == nil
}

// authenticate requests the credentials that the command lacks.
func (s *mailSession) authenticate(args []string) {
	prompts := []string{""}
	if len(args) > 0 && strings.EqualFold(args[0], "LOGIN") {
		prompts = []string{"VXNlcm5hbWU6", "UGFzc3dvcmQ6"} // "Username:" and "Password:"
	}
	if len(args) > 1 {
		prompts = prompts[1:]
	}
	for _, prompt := range prompts {
		s.reply("334 " + prompt)
		_, _ = s.text.ReadLine()
	}
	s.reply("235 ok")
}

func (s *mailSession) data() bool {
	s.reply("354 go on")
	data, err := s.text.ReadDotBytes()
	if err != nil {
		return false
	}
	m := Message{To: s.to}
	if parsed, err := mail.ReadMessage(bytes.NewReader(data)); err == nil {
		m.Subject, _ = new(mime.WordDecoder).DecodeHeader(parsed.Header.Get("Subject")) // empty in an unknown character set
	}
	s.received(m)
	s.reply("250 ok")
	return true
}
