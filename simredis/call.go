package simredis

import (
	"fmt"
	"io"
	"strings"

	"github.com/dstkit/dst/internal/server"
)

// call runs commands on the server's own host, and returns the raw responses or an error's text.
func (s *Server) call(commands []string) string {
	var request []byte
	if s.password != "" {
		request = fmt.Appendf(request, "*2\r\n$4\r\nAUTH\r\n$%d\r\n%s\r\n", len(s.password), s.password)
	}
	// The server closes the connection after QUIT, so the responses need no parsing.
	request = append(request, strings.Join(commands, "\r\n")+"\r\nQUIT\r\n"...)
	var response []byte
	err := server.Dial(server.Endpoint{Port: s.port}, func(conn io.ReadWriter) (err error) {
		if _, err = conn.Write(request); err == nil {
			response, err = io.ReadAll(conn)
		}
		return err
	})
	if err != nil {
		return err.Error()
	}
	return string(response)
}
