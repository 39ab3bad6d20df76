package dbwire

import (
	"slices"
	"strings"
	"testing"
)

func mysqlResponse(flags, rest string) []byte {
	payload := flags + strings.Repeat("\x00", 32-len(flags)) + rest
	return MySQLPacket(1, []byte(payload))
}

func TestMySQLLogin(t *testing.T) {
	data := mysqlResponse("\x08\x82", "clerk\x00\x03abcshop\x00plugin\x00")
	l, forget, ok := MySQLLogin(data)
	if want := (Login{"clerk", "shop"}); !ok || l != want {
		t.Fatalf("got %v, %t; want %v", l, ok, want)
	}
	forget()
	if want := mysqlResponse("\x08\x82", "clerk\x00\x00shop\x00plugin\x00\x00\x00\x00"); string(data) != string(want) {
		t.Errorf("without the password: %q, want %q", data, want)
	}
	if l, _, _ := MySQLLogin(mysqlResponse("\x00\x82", "clerk\x00\x00plugin\x00")); l != (Login{User: "clerk"}) {
		t.Errorf("without a database: %v", l)
	}
}

func TestPostgresLogin(t *testing.T) {
	if l, ok := PostgresLogin([]byte("\x00\x00\x00\x14\x00\x03\x00\x02user\x00clerk\x00\x00")); !ok || l != (Login{"clerk", "clerk"}) {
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
		_, postgres := PostgresLogin([]byte(m))
		if _, _, mysql := MySQLLogin([]byte(m)); postgres || mysql {
			t.Errorf("%q is taken for a login", m)
		}
	}
}

func TestFields(t *testing.T) {
	f := Fields("\x03\x02\x01\x07" + "\xfa\xfb\xfc\x01\x02\xfd\x01\x02\x03" + "\x02abname\x00" + "\xfe\xff\xff\xff\xff\xff\xff\xff\xffend")
	if size, sequence := f.Header(); size != 0x010203 || sequence != 7 {
		t.Errorf("header: size %#x, sequence %d", size, sequence)
	}
	for _, want := range []uint64{250, 0, 0x0201, 0x030201} {
		if got := f.Variable(); got != want {
			t.Errorf("integer: got %#x, want %#x", got, want)
		}
	}
	got := []string{string(f.Counted()), string(f.Text()), string(f.Counted()), string(f.Text())}
	if want := []string{"ab", "name", "end", ""}; !slices.Equal(got, want) {
		t.Errorf("strings: got %q, want %q", got, want)
	}
}
