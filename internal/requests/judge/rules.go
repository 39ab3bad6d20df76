package judge

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/requests/wire"
)

// A Rule is a reason why a difference from the clean runs may be harmless. Exactly one of its
// functions is set. No rule reads meaning into the name of a table or a column.
type Rule struct {
	Name, Reason string

	// call matches a call that has no effect, as its protocol defines. Such a call is not compared.
	call func(outgoing) bool

	// fact matches a fact to set aside. A finding that needs such facts becomes [Incidental].
	fact func(Mask, Fact) bool

	// finding matches a finding whose kind is among from. It becomes a warning of the kind to.
	finding func(*suspicion) bool
	from    []Kind
	to      Kind
}

// declared is the rule for the lines "# @harmless". Only this one may excuse a request's only write.
var declared = &Rule{Name: "harmless", Reason: "the list says so", fact: Mask.isDeclaredHarmless}

// rules lists all excuses. The first one that matches applies.
var rules = []*Rule{
	{Name: "safe-call", Reason: "GET, HEAD and OPTIONS change nothing", call: outgoing.isSafe},
	{Name: "credential-call", Reason: "it gets an OAuth token or checks a captcha", call: outgoing.isForCredentials},
	{Name: "idempotency-key", Reason: "a repetition with the same key does not count", call: outgoing.repeatsKey},

	declared,
	{Name: "idempotent-call", Reason: "an equal PUT or DELETE may be repeated", fact: Mask.isIdempotentCall},
	{Name: "moved-time", Reason: "a time only advances within its day", fact: Mask.isMovedTime},
	{Name: "routine", Reason: "even a repeated GET writes this", fact: Mask.isRoutine},
	{Name: "log", Reason: "many requests append to this table, and nothing reads it", fact: Mask.isLogEntry},

	{Name: "after-response", Reason: "this work follows the response",
		finding: (*suspicion).lacksLateWork, from: []Kind{FalseSuccess}, to: BestEffort},
	{Name: "other-response", Reason: "the response has other values, and may report what is missing",
		finding: (*suspicion).admitsLess, from: []Kind{FalseSuccess}, to: BestEffort},
	{Name: "response-detail", Reason: "the request has made all of its writes",
		finding: (*suspicion).hasWritten, from: []Kind{LostData}, to: BestEffort},
	{Name: "lost-follow-up", Reason: "only a mail, a call or a login is missing",
		finding: (*suspicion).lacksFollowUps, from: []Kind{FalseSuccess, PartialWrite}, to: BestEffort},
	{Name: "both-succeed", Reason: "the rows are right",
		finding: (*suspicion).hasSameRows, from: []Kind{Race}, to: BothSucceed},
	{Name: "orphans", Reason: "the rows have the key of a deleted row",
		finding: (*suspicion).hasOnlyOrphans, from: []Kind{PartialWrite, Race}, to: Orphans},
	{Name: "logged-out", Reason: "the kill ended the login, so the retry was refused",
		finding: (*suspicion).lostItsLogin, from: []Kind{PartialWrite}, to: Leftover},
	{Name: "done-twice", Reason: "the first attempt had done its work",
		finding: (*suspicion).wasDone, from: []Kind{PartialWrite, RepeatedMessage}, to: DoneTwice},
	{Name: "marked-attempt", Reason: "the failed attempt is marked as such, or undone by a call",
		finding: (*suspicion).marksAttempt, from: []Kind{PartialWrite, RepeatedMessage}, to: Leftover},
	{Name: "loser-panics", Reason: "its object was deleted, so the request would have failed anyway",
		finding: (*suspicion).survivesDelete, from: []Kind{Panic}, to: LoserPanics},
}

// An outgoing is a call of another host.
type outgoing struct {
	wire.Change
	earlierKeys map[string]bool // see key
}

// key returns the idempotency key with the method and the host, or "" if the call has none.
func (c outgoing) key() string {
	key := fieldOf(c.New, wire.IdempotencyKey)
	if key == "" {
		return ""
	}
	return c.Table + " " + key
}

func (c outgoing) repeatsKey() bool { return c.key() != "" && c.earlierKeys[c.key()] }

func (c outgoing) isSafe() bool {
	return hasMethod(c.Table, http.MethodGet, http.MethodHead, http.MethodOptions)
}

// isForCredentials recognizes the token request of RFC 6749, and the endpoint that reCAPTCHA, hCaptcha
// and Turnstile have in common.
func (c outgoing) isForCredentials() bool {
	form, _ := url.ParseQuery(fieldOf(c.New, wire.CallBody)) // other bodies have no such field
	return form.Has("grant_type") || strings.HasSuffix(subjectOf(c.Change), "/siteverify")
}

// hasMethod reports whether the [wire.Change.Table] of a call has one of some methods.
func hasMethod(table string, methods ...string) bool {
	method, _, _ := strings.Cut(table, " ")
	return slices.Contains(methods, method)
}

func (m Mask) isDeclaredHarmless(f Fact) bool { return covers(m.policy.Harmless, f.Subject) }

func (Mask) isIdempotentCall(f Fact) bool {
	return f.repeated && hasMethod(f.Table, http.MethodPut, http.MethodDelete)
}

func (Mask) isMovedTime(f Fact) bool { return f.withinDay && !f.backward }

// isRoutine does not match what a request may have written with a statement of its own: a GET that
// charges for each use does not make a deposit routine.
func (m Mask) isRoutine(f Fact) bool {
	advancesTime := f.IsTime() && !f.backward
	return m.policy.routine[f.effect()] && (advancesTime || !m.ownTables[wire.BareName(f.Table)])
}

func (m Mask) isLogEntry(f Fact) bool { return f.Op == wire.Insert && m.policy.logs[f.Table] }

// ruleFor returns the first rule that matches and that the list has not turned off, or nil.
func (p Policy) ruleFor(matches func(*Rule) bool) *Rule {
	for _, r := range rules {
		if matches(r) && !slices.Contains(p.Strict, r.Name) {
			return r
		}
	}
	return nil
}

// callRule returns the rule by which a call is not compared, or nil.
func (p Policy) callRule(c outgoing) *Rule {
	if c.Op != wire.Call || covers(p.Strict, subjectOf(c.Change)) {
		return nil
	}
	return p.ruleFor(func(r *Rule) bool { return r.call != nil && r.call(c) })
}

// factRule returns the rule that sets a fact aside, or nil.
func (m Mask) factRule(f Fact) *Rule {
	rule := m.policy.ruleFor(func(r *Rule) bool { return r.fact != nil && r.fact(m, f) })
	isOnlyWrite := m.onlyWrites[f.Subject] && rule != declared
	if isOnlyWrite || covers(m.policy.Strict, f.Subject) {
		return nil
	}
	return rule
}

// excuse returns the verdict on a suspicion, which is a warning if a rule matches.
func (s *suspicion) excuse() Verdict {
	policy := s.mask.policy
	concerned := s.All()
	if s.sameRows {
		concerned = s.found
	}
	isStrict := slices.ContainsFunc(concerned, func(f Fact) bool { return covers(policy.Strict, f.Subject) })
	if isStrict || s.LacksAll {
		return s.Verdict
	}
	s.Rule = policy.ruleFor(func(r *Rule) bool { return slices.Contains(r.from, s.Kind) && r.finding(s) })
	if s.Rule != nil {
		s.Kind = s.Rule.to
	}
	return s.Verdict
}

// weigh judges a trial without the facts that rules set aside. If that finds nothing, it judges the
// trial with them, and what it then finds is a warning.
func (m Mask) weigh(judge func(Mask) Verdict) Verdict {
	v := judge(m)
	if v.Kind != "" {
		return v
	}
	m.whole = true
	v = judge(m)
	isOtherWarning := v.Kind.Describe().Warning && v.essential() > 0
	if v.Len() == 0 || isOtherWarning {
		return v
	}
	v.Kind = Incidental
	v.Rule = declared // only it leaves out a column of a new row
	for _, f := range slices.Concat(v.undone.All(), v.All()) {
		if f.rule != nil {
			v.Rule = f.rule
		}
	}
	return v
}

// forRequests returns the mask for trials of the requests with these clean runs. If rules would set
// aside all writes of one of them, they do not apply to those that are its own.
func (m Mask) forRequests(clean ...*wire.Outcome) Mask {
	m.ownTables = map[string]bool{}
	for _, o := range clean {
		for _, step := range o.Steps {
			for _, table := range step.Written {
				m.ownTables[table] = m.ownTables[table] || !m.policy.routineLines[lineOf(step)]
			}
		}
	}
	onlyWrites := map[string]bool{}
	for _, o := range clean {
		if m.Facts(o.Changes) != nil {
			continue
		}
		facts := m.allFacts(o.Changes)
		own := slices.DeleteFunc(slices.Clone(facts), func(f Fact) bool { return m.policy.routine[f.effect()] })
		if len(own) == 0 {
			own = slices.DeleteFunc(facts, func(f Fact) bool {
				mayBeLostInRace := len(clean) > 1 && f.Op == wire.Update && !f.IsTime()
				return !m.ownTables[wire.BareName(f.Table)] && !mayBeLostInRace
			})
		}
		for _, f := range own {
			onlyWrites[f.Subject] = true
		}
	}
	m.onlyWrites = onlyWrites
	return m
}
