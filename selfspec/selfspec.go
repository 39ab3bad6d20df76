// Package selfspec finds wrong answers without an oracle. What a service answers to one call at a time,
// without faults, defines what it may answer when the same calls race or meet a fault:
//
//	dst.Run(t, func(w *dst.World) {
//		s := selfspec.Service{Host: w.Host("bank", dst.Main("../cmd/bank")), Durable: true}
//		for _, name := range []string{"ann", "bob"} {
//			s.Write("deposit "+name, func(c *selfspec.Call) (any, error) {
//				return httpcall.Do(c, "POST", "http://bank:8080/deposit/"+name+"/10", "")
//			})
//		}
//		s.Read("accounts", func(c *selfspec.Call) (any, error) {
//			return httpcall.Do(c, "GET", "http://bank:8080/accounts", "")
//		})
//		s.Check(w)
//	})
//
// See docs/selfspec.md.
package selfspec

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/selfcheck"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/world"
)

// A Service is a host with a list of its calls. Only Host is required.
type Service struct {
	// Host runs the service. Every other host with a main is a dependency, such as Redis.
	Host *dst.Host

	// Durable promises that the effect of a call survives a power loss of Host, once it has its answer.
	Durable bool

	// NotAtomic lists the calls that may be half done, such as batches. They are neither raced nor
	// interrupted. An entry may leave out the last words of a name.
	NotAtomic []string

	// Harmless lists the parts of answers that need not be exact, by their paths as in [Call.Part]. An
	// entry may leave out the first names of a path.
	Harmless []string

	setup, calls []*selfcheck.Call
}

// Write adds a call that may change the service's state. Calls whose names share a word are tried together
// more often, so name the key or the object, as in "put a" and "get a".
//
// The function runs on the host "client". It returns the service's answer, which may be any value, or an error.
// Apart from [Call.ID] and earlier answers, it must send the same request each time.
func (s *Service) Write(name string, do func(*Call) (any, error)) {
	s.calls = append(s.calls, newCall(name, do))
}

// Read is like [Service.Write], for a call that changes nothing. Each trial ends with all reads.
func (s *Service) Read(name string, do func(*Call) (any, error)) {
	c := newCall(name, do)
	c.IsRead = true
	s.calls = append(s.calls, c)
}

// Setup is like [Service.Write], for a call that begins each trial and is never disturbed, such as a login.
func (s *Service) Setup(name string, do func(*Call) (any, error)) {
	s.setup = append(s.setup, newCall(name, do))
}

func newCall(name string, do func(*Call) (any, error)) *selfcheck.Call {
	if name == "" || do == nil {
		panic(fmt.Sprintf("selfspec: expected a name and a function for each call, found that the call %q lacks one", name))
	}
	return &selfcheck.Call{Name: name, Do: func(turn *selfcheck.Turn) selfcheck.Result {
		return selfcheck.ResultOf(do(&Call{Context: turn.Context, ID: turn.ID, turn: turn}))
	}}
}

// Check runs the trials of one seed, and fails the seed for each faulty point that gives a wrong answer. It also
// fails if a call never succeeds, unless the test has the option [dst.AllowMissed].
//
// Check must be the last step of the test's body, which must not use [dst.World.Chaos]. For each trial, it returns
// all hosts that have a main to the state that they had after their first start.
func (s *Service) Check(w *dst.World) {
	const pause, trials = 100 * time.Millisecond, 16
	impl, client := (*world.World)(w), w.Host("client")
	server.Atomically(func() {
		err := s.prepare()
		if err == nil {
			lab := selfcheck.NewLab(selfcheck.Service{
				Host: (*world.Host)(s.Host), Setup: s.setup, Durable: s.Durable, Harmless: s.Harmless, Pause: pause, Trials: trials,
				Client: (*world.Host)(client), Found: func(f selfcheck.Finding) { impl.Fail(f.Failure()) },
			})
			err = lab.Explore(s.calls)
		}
		if err != nil {
			impl.Fail(event.Failure{Kind: event.ToolError, Message: "selfspec: " + err.Error()})
		}
	})
}

// prepare checks the list, and marks the calls that are not atomic.
func (s *Service) prepare() error {
	isRead := func(c *selfcheck.Call) bool { return c.IsRead }
	isWrite := func(c *selfcheck.Call) bool { return !c.IsRead }
	switch {
	case s.Host == nil || !(*world.Host)(s.Host).HasMain():
		return errors.New(`expected a Host with a main, such as w.Host("server", dst.Main("../cmd/server")), found none`)
	case !slices.ContainsFunc(s.calls, isRead) || !slices.ContainsFunc(s.calls, isWrite):
		return errors.New("expected at least one Write and one Read; add them before Check")
	}
	for i, c := range s.calls {
		if slices.ContainsFunc(s.calls[:i], func(other *selfcheck.Call) bool { return other.Name == c.Name }) {
			return fmt.Errorf("expected a different name for each call, found %q twice; add its key or its value", c.Name)
		}
	}
	for _, entry := range s.NotAtomic {
		matches := func(c *selfcheck.Call) bool { return strings.HasPrefix(c.Name+" ", entry+" ") }
		if !slices.ContainsFunc(s.calls, matches) {
			return fmt.Errorf("expected the name of a call or its first words in NotAtomic, found %q", entry)
		}
		for _, c := range s.calls {
			c.NotAtomic = c.NotAtomic || matches(c)
		}
	}
	return nil
}

// A Call is one execution of a write or a read. It is also the context for that, with a deadline after 15 seconds.
type Call struct {
	context.Context

	// ID is positive, and differs for each call of a trial, which makes it a good value to write.
	ID int

	turn *selfcheck.Turn
}

// Answer returns the answer of the trial's latest call with a name that has succeeded, as in
//
//	id := c.Answer("create order").(*pb.Order).Id
//
// If there is none, Answer does not return, and this call is left out of the trial. So call it before
// the request, and on the goroutine of the call's function.
func (c *Call) Answer(name string) any { return c.earlier(name).Value }

// Part is like [Call.Answer], but returns one value of the answer as text. Its path has the names of fields and
// of map keys, and continues within the JSON of a []byte, as in "Body.item.id" or "Header.Location". Of a list,
// it takes the first element. If there is no such value, this call is left out too.
func (c *Call) Part(name, path string) string {
	values := c.earlier(name).Answer.Values()[path]
	if values == nil {
		c.turn.Skip(fmt.Sprintf("the path %q in the answer of %q", path, name))
	}
	return values[0]
}

func (c *Call) earlier(name string) selfcheck.Result {
	result, ok := c.turn.Earlier(name)
	if !ok {
		c.turn.Skip(fmt.Sprintf("an answer of %q", name))
	}
	return result
}
