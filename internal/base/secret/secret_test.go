package secret

import (
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"slices"
	"strings"
	"testing"
)

func TestOrdinaryValuesStay(t *testing.T) {
	env := strings.Fields(`PORT=8080 DEBUG=true ENV=production STAGE=PRODUCTION PGPASSWORD=postgres
		REGION=eu-west-1 TZ=America/New_York TOKEN_TTL=604800 LIMIT=10485760 WAIT=1h30m15s
		KEY_FILE=/run/app/key.pem KEYSPACE=orders ADMIN=ann@example.com NAME=OrderService
		DB=postgres://bookshop:bookshop@db:5432/shop_test?sslmode=disable DB_PASSWORD=bookshop
		DSN=root:secret@tcp(db:3306)/shop?parseTime=true API=https://api.example.com/v1/payments
		TOKEN_URL=https://example.com/oauth/token HOOK=http://localhost:9000/orders EMPTY_KEY=
		PG=postgres://shop@db/shop GODEBUG=asynctimerchan=1 DB_HOST=ip10x0x3x7.internal
		WAL=/data/n1/X7f3k2j9q OPTION=idle_in_transaction_session_timeout ROLE=FOLLOWER
		LEVEL=READ_COMMITTED JAVA_OPTS=-XX:+UseSerialGC`)
	env = append(env, "DATA="+t.TempDir())
	if got := Find(env).variables; got != nil {
		t.Errorf("found secrets in %q", got)
	}
}

func TestText(t *testing.T) {
	const odd = `KEY=made "up" <&/é`
	for _, c := range []struct{ variable, text, want string }{
		{"API_KEY=made-up", "a made-up b", "a * b"},
		{"API_KEYS=made-up,in-vented", "in-vented", "*"},
		{"PASSWORD=server", "the server has servers=servers key=server a:server@db", "the server has servers=servers key=* a:*@db"},
		{"PIN_KEY=123456", "0.123456s pin=123456", "0.123456s pin=*"},
		{"KEY=redacted:KEY", "redacted:KEY [redacted:KEY]", "* *"},
		{"COLOR=mAdEuPvAlUe", "mAdEuPvAlUe", "*"},
		{"COLOR=x9/m4d3upv4lu3+q", "x9/m4d3upv4lu3+q", "*"},
		{"HEADER=Bearer m4d3upv4lu3", "got m4d3upv4lu3", "got *"},
		{"DB=postgres://app:made%2Fup@db/app", "app:made%2Fup@db made/up", "app:*@db *"},
		{"DB=redis://:madeup@a,redis://:invented@b", "=madeup =invented", "=* =*"},
		{"DB=app:made@up@tcp(db)/app", "made@up", "*"},
		{"DB=host=db password='made up'", "db: made up", "db: *"},
		{`CONFIG={"db": {"password": "made_up"}}`, "made_up", "*"},
		{"URL=https://a.test/v1/M4DEUPP4TH?sig=madeup", "/v1/M4DEUPP4TH?sig=madeup", "/v1/*?sig=*"},
		{"HOOK_URL=https://a.test/made/up", "POST a.test/made/up", "POST a.test/*"},
		{"PEM=-----BEGIN-----\nTUFERVVQ1\nbWFkZQ==\n", "  TUFERVVQ1\n  bWFkZQ==\n", "  *\n  *\n"},
		{odd, `made+%22up%22+%3C%26%2F%C3%A9`, "*"},
		{odd, `"made \"up\" <&/é"`, `"*"`},
		{odd, `made \\\"up\\\" \\u003c\\u0026/é`, "*"},
		{odd, `made &#34;up&#34; &lt;&amp;/é`, "*"},
		{"KEY=made-up-for-this-test", "made-u… made-up-for-this- made-up", "*… * made-up"},
		{"KEY=made12up34", "made#up#", "*"},
		{"KEY=%41%42", "%41%42", "*"},
	} {
		name, _, _ := strings.Cut(c.variable, "=")
		want := strings.ReplaceAll(c.want, "*", "[redacted:"+name+"]")
		if got := Find([]string{c.variable}).Text(c.text); got != want {
			t.Errorf("%s: got %q, want %q", c.variable, got, want)
		}
	}
}

func TestBasicAuthorization(t *testing.T) {
	s := Find([]string{"KEY=MADEUPKEY"})
	for _, login := range []string{"MADEUPKEY:", "a:MADEUPKEY", "ab:MADEUPKEY", "abc:MADEUPKEY"} {
		got := s.Text(base64.StdEncoding.EncodeToString([]byte(login)))
		if !strings.Contains(got, "[redacted:KEY]") {
			t.Errorf("%s: got %s", login, got)
		}
	}
}

func TestArgs(t *testing.T) {
	s := Find([]string{"KEY=madeup", "PORT=8080"})
	got := s.Args(strings.Fields("-env KEY=madeup --env=KEY=madeup -env PORT=8080"))
	if want := strings.Fields("-env KEY --env=KEY -env PORT=8080"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The secrets B and C also occur in the syntax of the documents.
func TestDocuments(t *testing.T) {
	const value = `made"up<\`
	s := Find([]string{"A_KEY=" + value, "B_KEY=123456", "C_KEY=Message"})
	type document struct {
		Title   string `xml:",attr"`
		Message string
		Seed    int `xml:"-"`
	}
	in := document{value, "<" + value, 123456}

	data, _ := json.Marshal(in)
	want := `{"Title":"[redacted:A_KEY]","Message":"\u003c[redacted:A_KEY]","Seed":123456}`
	if got := s.JSON(string(data)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	data, _ = xml.Marshal(in)
	want = `<document Title="[redacted:A_KEY]"><Message>&lt;[redacted:A_KEY]</Message></document>`
	if got := s.Markup(string(data)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestInputs(t *testing.T) {
	for _, c := range []struct {
		input
		text, want string
	}{
		{input{file, ".env", "PORT=8080\nexport COLOR='m4d3upv4lu3'"}, "8080 m4d3upv4lu3", "8080 [redacted:COLOR]"},
		{input{file, ".env", "\ufeffPASSWORD=in vented # note\r\n"}, "in vented # note", "[redacted:PASSWORD] # note"},
		{input{file, ".env", `PASSWORD="made\"up\nin vented"`}, `made"up, in vented`, "[redacted:PASSWORD], [redacted:PASSWORD]"},
		{input{file, ".env", "A=made\nPASSWORD=${A}-${B:-up}"}, "made-up", "[redacted:PASSWORD]"},
		{input{file, ".env", "PASSWORD='made$up'\n# TOKEN=invented"}, "made$up invented", "[redacted:PASSWORD] invented"},
		{input{file, "app.yaml", "id: n0ts3cr3tid\nkey: user-0001\napiKey: m4d3upv4lu3"}, "n0ts3cr3tid user-0001 m4d3upv4lu3", "n0ts3cr3tid user-0001 [redacted:API_KEY]"},
		{input{file, "app.json", `{"db":{"url":"postgres://a:made-up@db","password":"in vented"}}`}, "made-up, in vented", "[redacted:URL], [redacted:PASSWORD]"},
		{input{file, "db_password", "made-up\n"}, "made-up", "[redacted:DB_PASSWORD]"},
		{input{file, "a.pem", "-----BEGIN PRIVATE KEY-----\nTUFERVVQ1\n"}, "TUFERVVQ1", "[redacted:A_PEM]"},
		{input{argument, "cluster-token", "etcd-cluster-1"}, "etcd-cluster-1", "etcd-cluster-1"},
		{input{argument, "c", "run x86x64x32 --password=made-up"}, "x86x64x32 made-up", "x86x64x32 [redacted:PASSWORD]"},
		{input{argument, "k", "m4d3upv4lu3"}, "m4d3upv4lu3", "[redacted:K]"},
	} {
		if got := Find(c.variables()).Text(c.text); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestWriterJoinsPieces(t *testing.T) {
	AddArguments("-v", "--token", "m4d3upv4lu3", "serve")
	var b strings.Builder
	w := &Writer{To: &b, Filter: Set.Text}
	for _, c := range []byte("serve m4d3upv4lu3\nm4d3upv4lu3") {
		_, _ = w.Write([]byte{c})
	}
	const want = "serve [redacted:TOKEN]\n[redacted:TOKEN]"
	if err := w.Close(); err != nil || b.String() != want {
		t.Errorf("got %q and %v, want %q", &b, err, want)
	}
}
