package judge

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/requests/wire"
)

// fields parses "name=value" words. The value NULL is null.
func fields(s string) (list []wire.Field) {
	for word := range strings.FieldsSeq(s) {
		name, value, _ := strings.Cut(word, "=")
		list = append(list, wire.Field{Name: name, Value: value, Null: value == null})
	}
	return list
}

// The first column of a row is its key.
func insert(table, row string) wire.Change {
	return wire.Change{Op: wire.Insert, Table: table, Key: fields(row)[:1], New: fields(row)}
}

func update(table, old, row string) wire.Change {
	return wire.Change{Op: wire.Update, Table: table, Key: fields(row)[:1], Old: fields(old), New: fields(row)}
}

func remove(table, row string) wire.Change {
	return wire.Change{Op: wire.Delete, Table: table, Key: fields(row)[:1], Old: fields(row)}
}

func call(method, parts string) wire.Change {
	return wire.Change{Op: wire.Call, Table: method + " pay.example.com", New: fields(parts)}
}

func reply(status int, body string) wire.Reply {
	r := wire.Response{Status: status, Body: []byte(body)}
	return wire.Reply{First: r, Last: r}
}

func outcome(status int, body string, changes ...wire.Change) *wire.Outcome {
	return &wire.Outcome{Replies: []wire.Reply{reply(status, body)}, Changes: changes}
}

func TestFault(t *testing.T) {
	var (
		order   = insert("orders", "id=1 state=paid")
		item    = insert("items", "id=1 order_id=1")
		audit   = insert("audit_log", "id=1 what=order")
		session = insert("sessions", "id=1")
		charge  = call("POST", "target=/charges")
		keyed   = call("POST", "target=/charges Idempotency-Key=k")
		mail    = wire.Change{Op: wire.Mail, New: fields("to=ann")}
		user    = remove("users", "id=7")
		token   = remove("tokens", "id=1 user_id=7")
		owner   = remove("owners", "hex=1c318cd2c95622fe")
		pet     = remove("pets", "id=1 keeper=1c318cd2c95622fe")
		visit   = update("users", "id=7 last_seen=NULL", "id=7 last_seen=2026-01-01T00:00:01Z")
		confirm = update("users", "id=7 confirmed=NULL", "id=7 confirmed=2026-01-01T00:00:01Z")
		revoke  = update("tokens", "id=1 until=2026-01-31T00:00:01Z", "id=1 until=2026-01-01T00:00:05Z")
		prolong = update("tokens", "id=1 until=2026-01-31T00:00:01Z", "id=1 until=2026-01-31T00:00:05Z")
		debit   = update("wallets", "id=1 balance=100.00", "id=1 balance=90.00")
	)
	late := outcome(200, "")
	late.Steps = []wire.Step{{Hit: true, Late: true}}
	rejected, read := outcome(500, "", order), outcome(200, "", confirm)
	cached := outcome(500, "")
	cached.UsedCache = true
	rejected.Action, read.Safe = wire.Error, true
	mask := Policy{}.Mask(Varying{{"orders", "id"}: true, {"users", "last_seen"}: true, {"users", "confirmed"}: true, {"tokens", "until"}: true})
	for _, c := range []struct {
		name              string
		clean, got, retry *wire.Outcome
		want              Kind
	}{
		{"swallowed error", outcome(200, "", order), outcome(200, ""), nil, FalseSuccess},
		{"reported error", outcome(200, "", order), outcome(500, ""), nil, ""},
		{"error in an envelope", outcome(200, `{"ok":true}`, order), outcome(200, `{"ok":false}`), nil, ""},
		{"error in a flag", outcome(200, `{"created":true}`, order), outcome(200, `{"created":false}`), nil, ""},
		{"zero row", outcome(200, `{"id":1,"new":true}`, order), outcome(200, `{"id":0,"new":false}`), nil, FalseSuccess},
		{"error page", outcome(200, "<p>Saved", order), outcome(200, "<p>Sorry"), nil, ""},
		{"zero ID", outcome(200, `{"id":1}`, order), outcome(200, `{"id":0}`), nil, FalseSuccess},
		{"other ID", outcome(200, "", order), outcome(200, "", insert("orders", "id=2 state=paid")), nil, ""},
		{"other empty JSON", outcome(200, "", insert("orders", "id=1 more=null")), outcome(200, "", insert("orders", "id=1 more={}")), nil, ""},
		{"no session", outcome(200, "", session), outcome(200, ""), nil, FalseSuccess},
		{"time that matters", outcome(200, "", confirm), outcome(200, ""), nil, FalseSuccess},
		{"only write is a time", outcome(200, "", visit), outcome(200, ""), nil, FalseSuccess},
		{"expiry that is revoked", outcome(200, "", revoke), outcome(200, ""), nil, FalseSuccess},
		{"only write moves a time", outcome(200, "", prolong), outcome(200, ""), nil, FalseSuccess},
		{"table with the name of a log", outcome(200, "", order, audit), outcome(200, "", order), nil, FalseSuccess},
		{"a log is the work", outcome(200, "", audit), outcome(200, ""), nil, FalseSuccess},
		{"no mail", outcome(200, "", order, mail), outcome(200, "", order), nil, BestEffort},
		{"only write follows the response", outcome(200, "", order), late, nil, FalseSuccess},
		{"only write of a GET", read, outcome(200, ""), nil, FalseSuccess},
		{"honest count", outcome(200, `{"done":2}`, order, item), outcome(200, `{"done":1}`, order), nil, BestEffort},
		{"wrong count", outcome(200, `{"done":2}`, order, item), outcome(200, `{"done":2}`, order), nil, FalseSuccess},
		{"old value is read back", outcome(200, `{"left":90}`, order, debit), outcome(200, `{"left":100}`, order), nil, FalseSuccess},
		{"ignored delete", outcome(200, "", user, token), outcome(200, "", user), nil, FalseSuccess},

		{"empty list", outcome(200, `[{"a":1}]`), outcome(200, "null"), nil, LostData},
		{"zero on a page", outcome(200, "<b>5 new"), outcome(200, "<b>0 new"), nil, LostData},
		{"other order", outcome(200, "[1,2]"), outcome(200, "[2,1]"), nil, ""},
		{"reported outage", outcome(200, `{"db":"up"}`), outcome(200, `{"db":"down"}`), nil, ""},
		{"detail of a write", outcome(200, `{"n":1}`, order), outcome(200, `{"n":0}`, order), nil, BestEffort},
		{"not found", outcome(200, ""), outcome(404, ""), nil, MaskedOutage},

		{"done, but not reported", outcome(200, "", order), outcome(500, "", order), nil, ""},
		{"done, and then an error", outcome(200, "", order), rejected, outcome(200, "", order, order), DoneTwice},
		{"the same, but idempotent", outcome(200, "", order), rejected, outcome(200, "", order), ""},
		{"failure is logged", outcome(200, "", order), outcome(500, "", audit), nil, ""},
		{"marked as seen in Redis", outcome(200, "", order), cached, outcome(200, "duplicate"), PartialWrite},
		{"session in Redis", outcome(200, "", order), cached, outcome(200, "", order), ""},
		{"token for one use", outcome(200, "", order), cached, outcome(403, ""), ""},
		{"retry repairs", outcome(200, "", order, item), outcome(500, "", order), outcome(200, "", order, item), ""},
		{"retry is refused", outcome(200, "", order, item), outcome(500, "", order), outcome(409, "", order), PartialWrite},
		{"retry duplicates", outcome(200, "", order, item), outcome(500, "", order), outcome(200, "", order, order, item), PartialWrite},
		{"kill before the mail", outcome(200, "", order, mail), outcome(0, "", order), outcome(200, "", order, order, mail), DoneTwice},
		{"pending row", outcome(200, "", order), outcome(500, "", insert("orders", "id=1 state=new")),
			outcome(200, "", insert("orders", "id=1 state=new"), order), Leftover},
		{"session lost in a kill", outcome(200, "", order, item), outcome(0, "", order), outcome(401, "", order), Leftover},
		{"children remain", outcome(200, "", user, token), outcome(500, "", user), outcome(404, "", user), Orphans},
		{"children by a long key", outcome(200, "", owner, pet), outcome(500, "", owner), outcome(404, "", owner), Orphans},
		{"equal IDs by chance", outcome(200, "", user, remove("pets", "id=7")), outcome(500, "", user), outcome(404, "", user), PartialWrite},
		{"parent remains", outcome(200, "", user, token), outcome(500, "", token), outcome(403, "", token), PartialWrite},
		{"double charge", outcome(200, "", charge, order), outcome(500, "", charge), outcome(200, "", charge, charge, order), RepeatedMessage},
		{"error costs the charge", outcome(200, "", order, charge), rejected, outcome(200, "", order), PartialWrite},
		{"kill costs the charge", outcome(200, "", order, charge), outcome(0, "", order), outcome(200, "", order), BestEffort},
		{"idempotency key", outcome(200, "", keyed, order), outcome(500, "", keyed), outcome(200, "", keyed, keyed, order), ""},
		{"refund", outcome(200, "", charge, order), outcome(500, "", charge, call("POST", "target=/refunds")),
			outcome(200, "", charge, call("POST", "target=/refunds"), charge, order), Leftover},
	} {
		if got := mask.NeedsRetry(c.clean, c.got); got != (c.retry != nil) {
			t.Errorf("%s: NeedsRetry = %v", c.name, got)
		}
		if v := mask.Fault(c.clean, c.got, c.retry); v.Kind != c.want {
			t.Errorf("%s: found %q %v, want %q", c.name, v.Kind, v.Difference, c.want)
		}
	}
}

func TestRace(t *testing.T) {
	credit := func(n string) wire.Change { return update("users", "id=7 credit=0", "id=7 credit="+n) }
	twice := func(first, both *wire.Outcome) Serial { return Serial{{first, both}, {first, both}} }
	var (
		adds    = twice(outcome(200, "", credit("1")), outcome(200, "", credit("2")))
		once    = twice(outcome(200, "", credit("1")), outcome(409, "", credit("1")))
		user    = remove("users", "id=7")
		post    = insert("posts", "id=1 user_id=7")
		deletes = twice(outcome(200, "", user), outcome(404, "", user))
		posts   = Serial{{outcome(200, "", post), outcome(200, "", user)}, {outcome(200, "", user), outcome(404, "", user)}}
		guarded = Serial{{outcome(200, "", post), outcome(409, "", post)}, posts[1]}
		logouts = Serial{{outcome(200, "", user), outcome(401, "", user)}, {outcome(200, "", user, remove("keys", "id=1")), outcome(401, "", user, remove("keys", "id=1"))}}
		alert   = call("POST", "target=/alerts")
		edits   = Serial{{outcome(200, "", credit("1")), outcome(200, "", user)}, posts[1]}
	)
	for _, c := range []struct {
		name     string
		serial   Serial
		statuses [2]int
		changes  []wire.Change
		want     Kind
	}{
		{"lost update", adds, [2]int{200, 200}, []wire.Change{credit("1")}, Race},
		{"both count", adds, [2]int{200, 200}, []wire.Change{credit("2")}, ""},
		{"conflict", adds, [2]int{409, 200}, []wire.Change{credit("1")}, ""},
		{"serialization failure", adds, [2]int{500, 200}, []wire.Change{credit("1")}, LoserFails},
		{"counts twice", once, [2]int{200, 200}, []wire.Change{credit("2")}, Race},
		{"both win", once, [2]int{200, 200}, []wire.Change{credit("1")}, BothSucceed},
		{"both delete", deletes, [2]int{200, 200}, []wire.Change{user}, BothSucceed},
		{"child of a deleted row", posts, [2]int{200, 200}, []wire.Change{post, user}, Orphans},
		{"cascade takes a new child", guarded, [2]int{200, 200}, []wire.Change{user}, Race},
		{"new child is refused", guarded, [2]int{404, 200}, []wire.Change{user}, ""},
		{"each ends the other's session", logouts, [2]int{200, 200}, logouts[1].First.Changes, BothSucceed},
		{"loser is reported", adds, [2]int{409, 200}, []wire.Change{credit("1"), alert}, ""},
		{"winners cause a call", adds, [2]int{200, 200}, []wire.Change{credit("2"), alert}, Race},
		{"deleted row returns", edits, [2]int{200, 200}, []wire.Change{credit("1")}, Race},
	} {
		got := &wire.Outcome{Replies: []wire.Reply{reply(c.statuses[0], ""), reply(c.statuses[1], "")}, Changes: c.changes}
		if v := (Mask{}).Race(c.serial, got); v.Kind != c.want {
			t.Errorf("%s: found %q %v, want %q", c.name, v.Kind, v.Difference, c.want)
		}
	}
}

func TestRaceWithItself(t *testing.T) {
	set := func(table, column, value string) wire.Change {
		return update(table, "id=1 "+column+"=NULL", "id=1 "+column+"="+value)
	}
	mask := Policy{}.Mask(Varying{{"users", "devices"}: true, {"plans", "until"}: true})
	until := func(value string) wire.Change { return set("plans", "until", value) }
	for _, c := range []struct {
		name             string
		first, both, got wire.Change
		bodies           [2]string
		want             Kind
	}{
		{"same ticket", set("t", "n", "1"), set("t", "n", "2"), set("t", "n", "2"), [2]string{"[2]", "[2]"}, SameResponse},
		{"own tickets", set("t", "n", "1"), set("t", "n", "2"), set("t", "n", "2"), [2]string{"[2]", "[1]"}, ""},
		{"lost element", set("users", "devices", "{a}"), set("users", "devices", "{b,c}"), set("users", "devices", "{d}"), [2]string{"[1]", "[2]"}, Race},
		{"all elements", set("users", "devices", "{a}"), set("users", "devices", "{b,c}"), set("users", "devices", "{d,e}"), [2]string{"[1]", "[2]"}, ""},
		{"one month for two", until("2026-01-31T00:00:01Z"), until("2026-03-02T00:00:01Z"), until("2026-01-31T00:07:00Z"), [2]string{"[1]", "[1]"}, Race},
		{"two months", until("1769817601"), until("1772409601"), until("1772410020"), [2]string{"[1]", "[2]"}, ""},
		{"table with the name of sessions", set("sessions", "n", "1"), set("sessions", "n", "2"), set("sessions", "n", "1"), [2]string{"[1]", "[1]"}, Race},
	} {
		order := Order{outcome(200, "[1]", c.first), outcome(200, "[2]", c.both)}
		got := &wire.Outcome{Replies: []wire.Reply{reply(200, c.bodies[0]), reply(200, c.bodies[1])}, Changes: []wire.Change{c.got}}
		if v := mask.Race(Serial{order, order}, got); v.Kind != c.want {
			t.Errorf("%s: found %q %v, want %q", c.name, v.Kind, v.Difference, c.want)
		}
	}
}

func TestPanicInRace(t *testing.T) {
	user, post := remove("users", "id=7"), insert("posts", "id=1")
	deletes := Serial{{outcome(200, ""), outcome(200, "", user)}, {outcome(200, "", user), outcome(404, "", user)}}
	for _, c := range []struct {
		change wire.Change
		down   bool
		want   Kind
	}{{user, false, LoserPanics}, {user, true, Panic}, {post, false, Panic}} {
		got := &wire.Outcome{Replies: []wire.Reply{reply(0, ""), reply(200, "")}, Changes: []wire.Change{c.change},
			Crash: &event.Failure{Kind: event.Panic}, Down: c.down}
		if v := (Mask{}).Race(deletes, got); v.Kind != c.want {
			t.Errorf("%s, down %v: found %q, want %q", c.change.Op, c.down, v.Kind, c.want)
		}
	}
}

func TestSentences(t *testing.T) {
	d := Mask{}.Compare([]wire.Change{insert("posts", "id=1 title=a words=5")}, []wire.Change{insert("posts", "id=1 title=a words=0")})
	expected, found := d.Sentences()
	if got, want := slices.Concat(expected, found), []string{"insert posts: … words=5", "insert posts: … words=0"}; !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

func TestFirstMessage(t *testing.T) {
	name := func(parts string) string {
		return Mask{}.Compare(nil, []wire.Change{call("POST", parts)}).FirstMessage()
	}
	if a, b, c := name("target=/charges/1 body=a"), name("target=/charges/2 body=b"), name("target=/refunds/1 body=a"); a != b || a == c {
		t.Errorf("found %q, %q and %q, want only the first two to be equal", a, b, c)
	}
}

func TestLearn(t *testing.T) {
	run := func(id, at, token string) *wire.Outcome {
		return outcome(http.StatusOK, "<input value="+token+">", insert("notes", "id="+id+" at="+at+` body={"n":1,"token":"`+token+`"} password=plain-text`))
	}
	a, b := run("1", "2026-01-01T00:00:01Z", "a1"), run("2", "2026-01-01T00:01:02Z", "b2")
	m := Policy{}.Mask(Varying{})
	if m.Repeats(a, b) {
		t.Error("the runs agree without a mask")
	}
	if m.Learn(a, b); !m.Repeats(a, b) || !m.claimsSuccess(a.Replies[0], b.Replies[0]) {
		t.Errorf("the runs differ with the mask %v", m)
	}
	var got []string
	for _, f := range m.Facts(a.Changes) {
		got = append(got, f.String())
	}
	if want := []string{"insert notes: id=* at=<time> body.n=1 body.token=* password=[redacted]"}; !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

func TestIsRefusal(t *testing.T) {
	row := insert("jobs", "id=1")
	for i, c := range []struct {
		*wire.Outcome
		want bool
	}{
		{outcome(200, `{"success": false, "message": "no photo"}`), true},
		{outcome(200, `{"data": null, "errors": [{"message": "unknown field"}]}`), true},
		{outcome(200, `{"error": {"code": 3}}`), true},
		{outcome(200, `{"ok": true, "error": "", "errors": [], "error_count": 2}`), false},
		{outcome(200, `{"job": {"success": false, "error": "timeout"}}`), false},
		{outcome(201, `{"id": 1, "success": false}`, row), false},
		{&wire.Outcome{Safe: true, Replies: []wire.Reply{reply(200, `{"id": 1, "error": "timeout"}`)}}, false},
	} {
		if got := IsRefusal(c.Outcome); got != c.want {
			t.Errorf("%d: %s: got %v, want %v", i, c.Replies[0].Last.Body, got, c.want)
		}
	}
}

func TestLearnRandomDay(t *testing.T) {
	run := func(at string) *wire.Outcome { return outcome(http.StatusOK, "", insert("jobs", "id=1 due="+at)) }
	m, a := Policy{}.Mask(Varying{}), run("2026-01-05T00:00:01Z")
	if m.Learn(a, run("2026-01-09T00:01:01Z")); !m.Repeats(a, run("2026-01-07T00:00:01Z")) {
		t.Errorf("a day that varies is not masked by %v", m)
	}
}
