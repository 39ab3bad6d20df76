package judge

import (
	"fmt"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/requests/wire"
)

// The changes of a shop. The names of the tables that rules look for are misleading on purpose.
var (
	newOrder   = insert("orders", "id=1 state=paid")
	newItem    = insert("items", "id=5 order_id=1")
	newTrace   = insert("tickets", "id=1 what=order")
	newLedger  = insert("audit_log", "id=1 cents=5")
	newLogin   = insert("seats", "id=1 value=0123456789abcdef")
	soldSeat   = update("sessions", "id=1 free=9", "id=1 free=8")
	viewed     = update("pages", "id=1 balance=1", "id=1 balance=2")
	touched    = update("carts", "id=1 at=2026-01-01T00:00:01Z", "id=1 at=2026-01-01T00:00:09Z")
	paid       = update("carts", "id=1 last_paid=NULL", "id=1 last_paid=2026-01-01T00:00:09Z")
	newReceipt = wire.Change{Op: wire.Mail, New: fields("to=ann")}
)

func success(changes ...wire.Change) *wire.Outcome { return outcome(200, "", changes...) }

// withStep adds a step to an outcome.
func withStep(o *wire.Outcome, s wire.Step) *wire.Outcome {
	o.Steps = append(o.Steps, s)
	return o
}

func shopSurvey() Survey {
	readsLedger := withStep(success(), wire.Step{Tables: []string{"audit_log"}})
	return Survey{
		Clean: []*wire.Outcome{
			success(newOrder, newTrace, newLedger), success(newItem, newTrace, newLedger), success(soldSeat, newTrace, newLedger),
			success(newLogin), readsLedger,
		},
		Repeated: []*wire.Outcome{success(viewed)},
		Headers:  []string{"Bearer 0123456789abcdef", "Bearer 0123456789abcdef"},
	}
}

func shopMask(strict ...string) Mask {
	p := Policy{Strict: strict, Harmless: []string{"drafts"}}
	p.Learn(shopSurvey())
	return p.Mask(Varying{{"carts", "at"}: true, {"carts", "last_paid"}: true})
}

// A scene is the outcomes of a trial.
type scene func(Mask) Verdict

func faulty(clean, got, retry *wire.Outcome) scene {
	return func(m Mask) Verdict { return m.Fault(clean, got, retry) }
}

// loses is a request that stores its order, and reports success without another change.
func loses(c wire.Change) scene { return faulty(success(newOrder, c), success(newOrder), nil) }

// repeats is a request that fails after a first change, and whose retry makes the second.
func repeats(first, second wire.Change) scene {
	return faulty(success(first, newOrder), outcome(500, "", first), success(first, second, newOrder))
}

func repeatsCall(method, parts string) scene {
	return repeats(call(method, parts), call(method, parts))
}

// halfDone is a request that fails between two changes, with the statuses of that attempt and its retry.
func halfDone(first, second wire.Change, status, again int) scene {
	return faulty(success(first, second), outcome(status, "", first), outcome(again, "", first))
}

func racing(s Serial, got *wire.Outcome) scene {
	got.Replies = append(got.Replies, got.Replies[0])
	return func(m Mask) Verdict { return m.Race(s, got) }
}

func panicsBeside(c wire.Change) scene {
	got := success(c)
	got.Crash = &event.Failure{Kind: event.Panic}
	return racing(Serial{{success(), success(c)}, {success(c), outcome(404, "", c)}}, got)
}

func ruleCases() map[string]struct{ harmless, bug scene } {
	var (
		pending  = insert("orders", "id=1 state=new")
		user     = remove("users", "id=1")
		coupon   = remove("coupons", "id=1")
		redeems  = Order{success(coupon, newItem), outcome(404, "", coupon, newItem)}
		deposits = withStep(success(newOrder, viewed), wire.Step{Written: []string{"pages"}})
		whole    = success(newOrder, newItem)
		counted  = outcome(200, `{"n":2}`, newOrder, newItem)
	)
	return map[string]struct{ harmless, bug scene }{
		"safe-call":       {repeatsCall("GET", "target=/check"), repeatsCall("POST", "target=/check")},
		"credential-call": {repeatsCall("POST", "target=/t body=grant_type=password"), repeatsCall("POST", "target=/verify")},
		"idempotency-key": {
			repeatsCall("POST", "Idempotency-Key=a"),
			faulty(success(call("POST", "Idempotency-Key=a"), call("POST", "Idempotency-Key=b")), success(), nil),
		},
		"harmless":        {loses(insert("drafts", "id=1")), loses(insert("drafts_sent", "id=1"))},
		"idempotent-call": {repeatsCall("DELETE", "target=/vouchers/a"), repeatsCall("PATCH", "target=/vouchers/a")},
		"moved-time":      {loses(touched), loses(paid)},
		"routine":         {loses(viewed), faulty(deposits, success(newOrder), nil)},
		"log":             {loses(newTrace), loses(newLedger)},
		"after-response": {
			faulty(whole, withStep(success(newOrder), wire.Step{Hit: true, Late: true}), nil),
			faulty(outcome(202, "", newOrder, newItem), withStep(outcome(202, "", newOrder), wire.Step{Hit: true}), nil),
		},
		"other-response": {
			faulty(counted, outcome(200, `{"n":1}`, newOrder), nil),
			faulty(counted, outcome(200, `{"n":2}`, newOrder), nil),
		},
		"response-detail": {
			faulty(counted, outcome(200, `{"n":0}`, newOrder, newItem), nil),
			faulty(outcome(200, `{"n":2}`), outcome(200, `{"n":0}`), nil),
		},
		"lost-follow-up": {halfDone(newOrder, newLogin, 500, 409), halfDone(newOrder, insert("sessions", "id=1"), 500, 409)},
		"orphans": {
			racing(Serial{{success(newItem), success(user)}, {success(user), outcome(404, "", user)}}, success(user, newItem)),
			racing(Serial{redeems, redeems}, success(coupon, newItem, newItem)),
		},
		"both-succeed": {racing(Serial{redeems, redeems}, success(coupon, newItem)), racing(Serial{redeems, redeems}, success(coupon))},
		"logged-out":   {halfDone(newOrder, newItem, 0, 401), halfDone(newOrder, newItem, 500, 401)},
		"done-twice": {
			faulty(success(newOrder, newReceipt), outcome(0, "", newOrder), success(newOrder, newOrder, newReceipt)),
			faulty(whole, outcome(0, "", newOrder), success(newOrder, newOrder, newItem)),
		},
		"marked-attempt": {
			faulty(whole, outcome(500, "", pending), success(pending, newOrder, newItem)),
			repeats(newItem, newItem),
		},
		"loser-panics": {panicsBeside(user), panicsBeside(newItem)},
	}
}

func isError(v Verdict) bool { return v.Kind != "" && !v.Kind.Describe().Warning }

func TestRules(t *testing.T) {
	cases := ruleCases()
	for _, r := range rules {
		t.Run(r.Name, func(t *testing.T) {
			c, ok := cases[r.Name]
			if !ok {
				t.Fatal("the rule has no bug and no correct twin")
			}
			v := c.harmless(shopMask())
			if isError(v) || r.call == nil && v.Rule != r {
				t.Errorf("the twin is %q by the rule %+v", v.Kind, v.Rule)
			}
			if v := c.bug(shopMask()); !isError(v) {
				t.Errorf("the bug is %q by the rule %+v", v.Kind, v.Rule)
			}
			if v := c.harmless(shopMask(r.Name)); !isError(v) {
				t.Errorf("without the rule, the twin is %q by the rule %+v", v.Kind, v.Rule)
			}
		})
	}
}

func TestNoRuleExcusesTheOnlyWrite(t *testing.T) {
	for _, c := range []wire.Change{newTrace, touched, viewed, newReceipt} {
		clean := withStep(success(c), wire.Step{Written: []string{c.Table}})
		got := withStep(success(), wire.Step{Hit: true, Late: true})
		if v := shopMask().Fault(clean, got, nil); v.Kind != FalseSuccess {
			t.Errorf("%v: found %q by the rule %+v", c, v.Kind, v.Rule)
		}
	}
	twice := Order{success(viewed), success(update("pages", "id=1 balance=1", "id=1 balance=3"))}
	if v := racing(Serial{twice, twice}, success(viewed))(shopMask()); v.Kind != Race {
		t.Errorf("a lost update of a GET is %q", v.Kind)
	}
}

func TestShortenedExpiry(t *testing.T) {
	expires := update("carts", "id=1 at=2026-01-01T01:00:00Z", "id=1 at=2026-01-01T00:00:09Z")
	if v := loses(expires)(shopMask()); v.Kind != FalseSuccess {
		t.Errorf("found %q", v.Kind)
	}
}

// A GET's only write is excused if it is middleware's, and not if it is the handler's own.
func TestRoutineWrite(t *testing.T) {
	read := func(site wire.Site) *wire.Outcome {
		counted := withStep(success(viewed), wire.Step{Label: "UPDATE pages", Writes: true, Written: []string{"pages"}})
		return withStep(counted, wire.Step{Point: wire.Point{Site: site}})
	}
	for other, want := range map[wire.Site]Kind{1: FalseSuccess, 2: Incidental} {
		var p Policy
		p.Learn(Survey{Clean: []*wire.Outcome{read(1), read(other)}, Repeated: []*wire.Outcome{read(1)}})
		if v := p.Mask(nil).Fault(read(1), success(), nil); v.Kind != want {
			t.Errorf("found %q, want %q", v.Kind, want)
		}
	}
}

func TestStrictSubjects(t *testing.T) {
	once := Order{success(soldSeat), outcome(409, "", soldSeat)}
	for subject, s := range map[string]scene{
		"tickets":             loses(newTrace),
		"carts.at":            loses(touched),
		"sessions":            racing(Serial{once, once}, success(soldSeat)),
		"mail":                loses(newReceipt),
		"pay.example.com/sms": repeatsCall("GET", "target=/sms/send?to=1"),
	} {
		if v := s(shopMask(subject)); !isError(v) {
			t.Errorf("%s: found %q", subject, v.Kind)
		}
		if v := s(shopMask(subject[:len(subject)-1])); isError(v) {
			t.Errorf("%s: a part of a word has matched", subject)
		}
	}
	p := Policy{Strict: []string{"log", "both-succeed", "sessions.free", "lgo"}, Harmless: []string{"orders", "orders.tate"}}
	if got := p.Unknown(shopSurvey()); !slices.Equal(got, []string{"lgo", "orders.tate"}) {
		t.Errorf("found the unknown words %q", got)
	}
}

func TestVoucher(t *testing.T) {
	voucher := remove("vouchers", "code=a cents=500")
	for _, c := range []struct {
		body       string
		idempotent bool
		want       Kind
	}{{`{"paid":500}`, false, Race}, {"you get 500 cents", false, Race}, {`{"cents":500}`, true, BothSucceed}, {`{"code":"a"}`, false, BothSucceed}} {
		order := Order{outcome(200, c.body, voucher), outcome(404, "", voucher)}
		order.First.Idempotent = c.idempotent
		if v := racing(Serial{order, order}, outcome(200, c.body, voucher))(Mask{}); v.Kind != c.want {
			t.Errorf("%+v: found %q", c, v.Kind)
		}
	}
}

// BenchmarkBulk judges a request that deletes many rows. The time for a row should not grow with them.
func BenchmarkBulk(b *testing.B) {
	user := remove("users", "id=1")
	for _, rows := range []int{200, 20_000} {
		clean := success(user)
		for id := range rows {
			clean.Changes = append(clean.Changes, remove("notes", fmt.Sprintf("id=%d user_id=1", id+10)))
		}
		b.Run(fmt.Sprint(rows), func(b *testing.B) {
			for b.Loop() {
				Mask{}.Fault(clean, outcome(500, "", user), outcome(404, "", user)).Sentences()
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*rows), "ns/row")
		})
	}
}

// The race has the rows of one order, apart from more log entries than separate it from the other.
func TestNearestOrderIgnoresWhatIsSetAside(t *testing.T) {
	s := Serial{
		{success(newOrder), success(newOrder)},
		{success(newItem), success(newOrder, newItem, newTrace, newTrace)},
	}
	v := racing(s, success(newOrder, newTrace, newTrace))(shopMask())
	if got := v.Subjects(); !slices.Equal(got, []string{"tickets"}) {
		t.Errorf("found %q about %q", v.Kind, got)
	}
}

// Middleware slides the expiry of a session, which a logout then shortens.
func TestLogoutBesideRoutineTimes(t *testing.T) {
	const day = "2026-01-01T"
	session := func(seen, until string) wire.Change {
		return update("t", "id=1 seen="+day+"00:01 until="+day+"01:01", "id=1 seen="+day+seen+" until="+day+until)
	}
	var p Policy
	p.Learn(Survey{Repeated: []*wire.Outcome{success(session("00:02", "01:02"))}})
	logout := withStep(success(session("00:02", "00:02")), wire.Step{Written: []string{"t"}})
	if v := p.Mask(nil).Fault(logout, success(session("00:01", "00:02")), nil); v.Kind != Incidental {
		t.Errorf("without the middleware's write: found %q", v.Kind)
	}
	if v := p.Mask(nil).Fault(logout, success(session("00:02", "01:02")), nil); v.Kind != FalseSuccess {
		t.Errorf("without the logout's write: found %q", v.Kind)
	}
}

func TestAcceptedWork(t *testing.T) {
	for function, want := range map[string]Kind{"handler": FalseSuccess, "worker": BestEffort} {
		got := outcome(202, "", newOrder)
		got.Steps = []wire.Step{{Stack: []event.Frame{{Function: "handler"}}}, {Stack: []event.Frame{{Function: function}}, Hit: true}}
		if v := shopMask().Fault(outcome(202, "", newOrder, newItem), got, nil); v.Kind != want {
			t.Errorf("%s: found %q, want %q", function, v.Kind, want)
		}
	}
}
