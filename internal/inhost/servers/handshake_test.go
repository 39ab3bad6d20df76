package servers

import (
	"strings"
	"testing"
)

func mysqlResponse(flags, rest string) []byte {
	payload := flags + strings.Repeat("\x00", 32-len(flags)) + rest
	return append([]byte{byte(len(payload)), 0, 0, 1}, payload...)
}

func TestMySQLLogin(t *testing.T) {
	data := mysqlResponse("\x08\x82", "clerk\x00\x03abcshop\x00plugin\x00")
	l, forget, ok := mysqlLogin(data)
	if want := (login{"clerk", "shop"}); !ok || l != want {
		t.Fatalf("got %v, %t; want %v", l, ok, want)
	}
	forget()
	if want := mysqlResponse("\x08\x82", "clerk\x00\x00shop\x00plugin\x00\x00\x00\x00"); string(data) != string(want) {
		t.Errorf("without the password: %q, want %q", data, want)
	}
	if l, _, _ := mysqlLogin(mysqlResponse("\x00\x82", "clerk\x00\x00plugin\x00")); l != (login{role: "clerk"}) {
		t.Errorf("without a database: %v", l)
	}
}

func TestPostgresLogin(t *testing.T) {
	if l, ok := postgresLogin([]byte("\x00\x00\x00\x14\x00\x03\x00\x02user\x00clerk\x00\x00")); !ok || l != (login{"clerk", "clerk"}) {
		t.Errorf("got %v, %t; want the database of the role's name", l, ok)
	}
}

// What is no whole login goes to the server as it is.
func TestOtherMessages(t *testing.T) {
	messages := []string{
		"\x00\x00\x00\x10\x04\xd2\x16\x2e12345678", // CancelRequest
		string(mysqlResponse("\x08\x8a", "")),      // SSLRequest
		string(mysqlResponse("\x08\x82", "clerk\x00\x14short")),
	}
	for _, whole := range []string{"\x00\x00\x00\x14\x00\x03\x00\x00user\x00clerk\x00\x00", string(mysqlResponse("\x08\x82", "clerk\x00\x00shop\x00"))} {
		for n := range len(whole) {
			messages = append(messages, whole[:n])
		}
	}
	for _, m := range messages {
		_, postgres := postgresLogin([]byte(m))
		if _, _, mysql := mysqlLogin([]byte(m)); postgres || mysql {
			t.Errorf("%q is taken for a login", m)
		}
	}
}
