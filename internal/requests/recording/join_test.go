package recording

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/requests/capture"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/wire"
)

func TestJoin(t *testing.T) {
	const (
		signUp = `POST /users {"email":"a"}`
		logIn  = `POST /login {"email":"a"}`
		order  = `POST /orders {"count":1}`
	)
	for _, c := range []struct {
		name  string
		lists [][]string
		want  string
	}{
		{"sign-up", [][]string{{signUp, logIn}, {signUp, logIn, "PUT /users/7"}}, "POST /users, POST /login, POST /login, PUT /users/{{user_id}}"},
		{"within a test", [][]string{{signUp, signUp}}, "POST /users, POST /users"},
		{"without a name", [][]string{{order, "PUT /orders/7"}, {order, "PUT /orders/7"}},
			"POST /orders, PUT /orders/{{order_id}}, POST /orders, PUT /orders/{{order_id2}}"},
		{"deleted", [][]string{{signUp, "DELETE /users/7"}, {signUp}}, "POST /users, DELETE /users/{{user_id}}, POST /users"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var lists []*httpfile.File
			for _, lines := range c.lists {
				var exchanges []capture.Exchange
				for _, line := range lines {
					words := append(strings.Fields(line), "")
					exchanges = append(exchanges, capture.Exchange{
						Request:  wire.Request{Method: words[0], URL: "http://localhost" + words[1], Body: []byte(words[2])},
						Response: wire.Response{Status: 200, Body: []byte(`{"id": 7}`)},
					})
				}
				list, _ := capture.List(exchanges)
				lists = append(lists, list)
			}
			joined, _ := Join(lists)
			if _, err := httpfile.Parse("joined.http", joined.Format()); err != nil {
				t.Error(err)
			}
			var got []string
			for _, r := range joined.Requests {
				got = append(got, r.Method+" "+strings.TrimPrefix(r.URL, "{{base}}"))
			}
			if got := strings.Join(got, ", "); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
