package secret

import (
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/page"
)

func TestOrdinaryValuesStay(t *testing.T) {
	env := strings.Fields(`PORT=8080 DEBUG=true ENV=production STAGE=PRODUCTION PGPASSWORD=postgres
		REGION=eu-west-1 TZ=America/New_York TOKEN_TTL=604800 LIMIT=10485760 WAIT=1h30m15s
		KEY_FILE=/run/app/key.pem KEYSPACE=orders ADMIN=ann@example.com NAME=OrderService
		DB=postgres://bookshop:bookshop@db:5432/shop_test?sslmode=disable DB_PASSWORD=bookshop
		DSN=root:secret@tcp(db:3306)/shop?parseTime=true API=https://api.example.com/v1/payments
		TOKEN_URL=https://example.com/oauth/token HOOK=http://localhost:9000/orders EMPTY_KEY=
		PG=postgres://shop@db/shop GODEBUG=asynctimerchan=1`)
	env = append(env, "DATA="+t.TempDir())
	if got := Find(env).variables; got != nil {
		t.Errorf("found secrets in %q", got)
	}
}

func TestText(t *testing.T) {
	const odd = `KEY=made "up" <&/é`
	for _, c := range []struct{ variable, text, want string }{
		{"API_KEY=madeup", "a madeup b", "a * b"},
		{"API_KEYS=madeup,invented", "invented", "*"},
		{"COLOR=MADEUPVALUE", "MADEUPVALUE", "*"},
		{"COLOR=x9/m4d3upv4lu3+q", "x9/m4d3upv4lu3+q", "*"},
		{"HEADER=Bearer m4d3upv4lu3", "got m4d3upv4lu3", "got *"},
		{"DB=postgres://app:made%2Fup@db/app", "app:made%2Fup@db made/up", "app:*@db *"},
		{"DB=redis://:madeup@a,redis://:invented@b", "madeup invented", "* *"},
		{"DB=app:made@up@tcp(db)/app", "made@up", "*"},
		{"DB=host=db password='made up'", "db: made up", "db: *"},
		{`CONFIG={"db": {"password": "madeup"}}`, "madeup", "*"},
		{"URL=https://a.test/v1/MADEUPPATH?sig=madeup", "/v1/MADEUPPATH?sig=madeup", "/v1/*?sig=*"},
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

func TestPage(t *testing.T) {
	s := Find([]string{"KEY=MADEUP<KEY", "OTHER_KEY=function"})
	for _, padding := range []int{0, 110 << 10} { // a large page is compressed
		var b strings.Builder
		r := &report.Report{Rerun: "MADEUP<KEY", LogTail: strings.Repeat(" ", padding)}
		if err := page.Write(&b, r); err != nil {
			t.Fatal(err)
		}
		got := s.Markup(b.String())
		if strings.Contains(got, "MADEUP") || !strings.Contains(got, `"rerun":"[redacted:KEY]"`) {
			t.Errorf("padding %d: the page has the secret", padding)
		}
		if strings.Contains(got, "OTHER_KEY") {
			t.Errorf("padding %d: the page's script has changed", padding)
		}
	}
}
