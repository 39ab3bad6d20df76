package protocol

import (
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/event"
)

// myChunk returns a write of packets with consecutive sequence numbers.
func myChunk(stream int64, sequence byte, payloads ...string) chunk {
	c := chunk{stream: stream}
	for i, p := range payloads {
		c.data = append(append(c.data, byte(len(p)), byte(len(p)>>8), byte(len(p)>>16), sequence+byte(i)), p...)
	}
	return c
}

func mySent(payload string) chunk         { return myChunk(clientStream, 0, payload) }
func myReceived(payloads ...string) chunk { return myChunk(serverStream, 1, payloads...) }

// myOKPacket has no rows and the given status flags.
func myOKPacket(status byte) string { return "\x00\x00\x00" + string(status) + "\x00\x00\x00" }

// playMySQL returns the messages that follow the login of a client without optional capabilities.
func playMySQL(chunks ...chunk) []Message {
	login := []chunk{
		myChunk(serverStream, 0, "\x0a5.7.0\x00"+strings.Repeat("s", 12)+"\x00\xff\xff\x21\x02\x00\xff\xff"+strings.Repeat("\x00", 24)),
		myChunk(clientStream, 1, "\x01\x82"+strings.Repeat("\x00", 30)+"app\x00\x00"),
		myChunk(serverStream, 2, myOKPacket(myAutocommit)),
	}
	return play(append(login, chunks...), 1).Messages()[len(login):]
}

func TestMySQLExchanges(t *testing.T) {
	const (
		column   = "\x03def\x00\x00\x00\x01n\x00\x0c\x3f\x00\x01\x00\x00\x00\x01\x20\x00\x00\x00\x00" // TINYINT UNSIGNED
		eof      = "\xfe\x00\x00\x02\x00"
		prepared = "\x00\x01\x00\x00\x00\x01\x00\x02\x00\x00\x00\x00" // ID 1, a column, two parameters
		execute  = "\x17\x01\x00\x00\x00\x00\x01\x00\x00\x00\x00"
		event    = "\x00\x00\x00\x00\x10\x01\x00\x00\x00\x13\x00\x00\x00\x00\x00\x00\x00\x00\x00" // a commit
	)
	prepare := []chunk{mySent("\x16SELECT ?, ?"), myReceived(prepared, column, column, eof, column, eof)}
	for _, c := range []struct {
		name   string
		chunks []chunk
		want   string // the last messages
	}{
		{"cursor", append(prepare[:2:2], mySent(execute+"\x01\x01\x00\x01\x80\xff\xff"), myReceived("\x01", column, "\xfe\x00\x00\x42\x00"),
			mySent("\x1c\x01\x00\x00\x00\x09\x00\x00\x00"), myReceived("\x00\x00\xff", "\x00\x00\x01", eof)),
			"SELECT ?, ? | -1, 255\ncursor opened\nfetch SELECT ?, ?\n2 rows | 255"},
		{"long data, and types sent once", append(prepare[:2:2], mySent("\x18\x01\x00\x00\x00\x00\x00abc"),
			mySent(execute+"\x01\xfe\x00\x01\x00\x07"), myReceived(myOKPacket(2)), mySent(execute+"\x00\x01x\x08")),
			"SELECT ?, ? | (long value), 7\nOK\nSELECT ?, ? | x, 8"},
		{"error among rows", []chunk{mySent("\x03SELECT n"), myReceived("\x01", column, eof, "\x011", "\xff\x25\x05#70100interrupted")},
			"ERROR 1317 (70100): interrupted | 1"},
		{"unchanged row", []chunk{mySent("\x03UPDATE"), myReceived(myOKPacket(2) + "\x1aRows matched: 1  Changed: 0")}, "OK, 1 row matched, 0 changed"},
		{"idle timeout", []chunk{myChunk(serverStream, 0, "\xff\xbf\x0f#HY000inactivity")}, "ERROR 4031 (HY000): inactivity"},
		{"syntax error", []chunk{mySent("\x03SET PASSWORD FOR a = x'" + password), myReceived("\xff\x28\x04#42000near 'x'" + password)},
			"SET PASSWORD [redacted]\nERROR 1064 (42000): near"},
		{"change of user", []chunk{mySent("\x11bob\x00\x00"), myReceived("\xfemysql_clear_password\x00"), myChunk(clientStream, 2, password),
			myChunk(serverStream, 3, myOKPacket(2)), mySent("\x0e")},
			"change user bob\nauthentication switch to mysql_clear_password\ncredentials [redacted]\nauthenticated\nping"},
		{"semisynchronous replication", []chunk{mySent("\x12"), myReceived("\x00\xef\x01" + event), mySent("\xefposition")},
			"dump binlog\nbinlog transaction\nbinlog acknowledgement"},
		{"split packet", []chunk{myChunk(clientStream, 0, "\x03DO 1"+strings.Repeat(" ", dbwire.MySQLMaxPayload-5)), myChunk(clientStream, 1, "\x03"+password),
			myChunk(serverStream, 2, myOKPacket(2))}, "DO 1\n\nOK"},
	} {
		var lines []string
		for _, m := range playMySQL(c.chunks...) {
			lines = append(lines, strings.TrimSuffix(m.Text+" | "+m.Body, " | "))
		}
		if got := strings.Join(lines, "\n"); !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: got\n%s\nwant it to end with\n%s", c.name, got, c.want)
		}
	}
}

func TestMySQLParametersIdentifyRows(t *testing.T) {
	const (
		prepared        = "\x00\x01\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00" // ID 1, no column, a parameter
		definition, eof = "\x03def", "\xfe\x00\x00\x02\x00"
		execute         = "\x17\x01\x00\x00\x00\x00\x01\x00\x00\x00"
	)
	// text returns the fields of a string parameter: no NULL, the type, and the value.
	text := func(s string) string {
		return "\x00\x01\xfe\x00\xfc" + string([]byte{byte(len(s)), byte(len(s) >> 8)}) + s
	}
	uuid, long := strings.Repeat("\x00\xff", 7)+"\x00", strings.Repeat("k", 400)
	for _, c := range []struct {
		name, a, b string
		shown      string // of a
		overlap    bool
	}{
		{"different binary keys", text(uuid + "a"), text(uuid + "A"), "(16-byte value)", false},
		{"equal binary keys", text(uuid + "a"), text(uuid + "a"), "(16-byte value)", true},
		{"different keys with spaces", text("a b"), text("a c"), `"a b"`, false},
		{"equal keys with spaces", text("a b"), text("A B"), `"a b"`, true},
		{"trailing spaces", text("a "), text("a"), `"a "`, true},
		{"different long keys", text(long + "a"), text(long + "b"), "kkk…", false},
		{"equal long keys", text(long + "a"), text(long + "a"), "kkk…", true},
	} {
		messages := playMySQL(
			mySent("\x16UPDATE t SET n = 1 WHERE id = ?"), myReceived(prepared, definition, eof),
			mySent(execute+c.a), myReceived(myOKPacket(myAutocommit)), mySent(execute+c.b),
		)
		a, b := messages[2], messages[4]
		if a.Body != c.shown {
			t.Errorf("%s: the parameter is shown as %q, want %q", c.name, a.Body, c.shown)
		}
		if got := a.Query.Statements[0].Tables[0].Overlaps(b.Query.Statements[0].Tables[0]); got != c.overlap {
			t.Errorf("%s: Overlaps = %t, want %t", c.name, got, c.overlap)
		}
	}
	null := playMySQL(mySent("\x16DO ?"), myReceived(prepared, definition, eof), mySent(execute+"\x01\x01\x06\x00"))[2]
	if want := []event.Value{{Format: event.Null}}; !slices.Equal(null.Query.Parameters, want) || null.Body != "NULL" {
		t.Errorf("got %+v shown as %q, want %+v shown as NULL", null.Query.Parameters, null.Body, want)
	}
}

func TestMySQLSession(t *testing.T) {
	var got []event.Session
	for _, m := range playMySQL(
		mySent("\x03BEGIN"), myReceived(myOKPacket(myInTransaction|myAutocommit)),
		mySent("\x03UPDATE"), myReceived("\xff\xb5\x04#HY000Lock wait timeout"),
		mySent("\x03UPDATE"), myReceived("\xff\xbd\x04#40001Deadlock"),
		mySent("\x03UPDATE; SET autocommit = 0"), myReceived(myOKPacket(myMoreResults)+"\x0fRows matched: 1", myOKPacket(0)),
	) {
		if m.Session != nil {
			got = append(got, *m.Session)
		}
	}
	want := []event.Session{
		{Transaction: event.InTransaction, Autocommit: true, NoRows: true}, {Transaction: event.InTransaction, Autocommit: true},
		{Transaction: event.Idle, Autocommit: true}, {Transaction: event.Idle}, {Transaction: event.Idle},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestMySQLRefusal(t *testing.T) {
	got := format(play([]chunk{myChunk(serverStream, 0, "\xff\x10\x04Too many connections")}, 1).Messages())
	if want := "0 < mysql ERROR 1040: Too many connections\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
