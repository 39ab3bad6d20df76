// Package leaks holds the rules of the check NoLeaks, as pure functions of what hosts hold.
//
// A class of resources is a suspect if it has more members than in a quiet state before the faults.
// Correct programs have suspects too, since pools fill and roles change. A suspect is a leak if one
// of its members can never be released (see [Proofs]), or if it keeps growing while the load and the
// faults are repeated (see [Trend]).
//
// One bug often leaves several classes. A leak is reported under the [Origin] of its [Census.Cause], and
// the rest is judged without it (see [Census.Remove]).
package leaks

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
)

// A Kind is a kind of resource. Leaks are reported in this order, which puts causes before effects.
type Kind uint8

// The kinds.
const (
	Dialed Kind = iota
	File
	Socket
	Goroutine
	Accepted
)

func (k Kind) String() string {
	return [...]string{Dialed: "connection", File: "file", Socket: "socket", Goroutine: "goroutine", Accepted: "connection"}[k]
}

// A Process is one boot of a host.
type Process struct {
	Host string
	Boot int
}

// A Site is equal for resources that were created at one place and are in the same state.
type Site struct {
	Kind    Kind
	Created event.Frame // zero for a descriptor that precedes the workload
	Blocked string      // the function of the program that a goroutine is in, or ""
	Broken  bool        // of a connection
	Allowed bool        // the test exempts it
}

// A Class is the resources of one site in one process.
type Class struct {
	Process
	Site
}

// A Resource is a goroutine or a descriptor. The other field is nil.
type Resource struct {
	Class
	Goroutine  *inventory.Goroutine
	Descriptor *inventory.Descriptor

	awaited *inventory.Descriptor // that the goroutine is blocked on, or nil
}

// A Census holds the members of each class at one time.
type Census map[Class][]*Resource

// Add adds the resources of a process. Allowed has the names of the functions that are exempt.
func (c Census) Add(p Process, goroutines []inventory.Goroutine, descriptors []inventory.Descriptor, allowed []string) {
	awaited := map[uint32]*inventory.Descriptor{}
	for i := range descriptors {
		d := &descriptors[i]
		s := Site{Kind: kindOf(d), Broken: d.Broken}
		if d.Opener != nil {
			s.Created = cmp.Or(event.Innermost(d.Opener.Frames), d.Opener.Creator)
			s.Allowed = names(allowed, s.Created) || names(allowed, d.Requester.Frames...)
		}
		for _, g := range d.Waiters {
			awaited[g] = d
		}
		c.add(&Resource{Class: Class{p, s}, Descriptor: d})
	}
	for i := range goroutines {
		g := &goroutines[i]
		s := Site{Kind: Goroutine, Created: g.Creator, Blocked: event.Innermost(g.Frames).Function}
		s.Allowed = names(allowed, g.Creator) || names(allowed, g.Frames...)
		c.add(&Resource{Class: Class{p, s}, Goroutine: g, awaited: awaited[g.Number]})
	}
}

func (c Census) add(r *Resource) { c[r.Class] = append(c[r.Class], r) }

func kindOf(d *inventory.Descriptor) Kind {
	switch {
	case d.Path != "":
		return File
	case d.Connection == nil:
		return Socket
	case d.Client:
		return Dialed
	}
	return Accepted
}

// names reports whether one of the frames is in one of the functions, or in a closure of one.
func names(functions []string, frames ...event.Frame) bool {
	plain := func(name string) string { return strings.ReplaceAll(name, "[...]", "") + "." } // without type arguments
	for _, name := range functions {
		for _, f := range frames {
			if strings.HasPrefix(plain(f.Func()), plain(name)) || strings.HasPrefix(plain(f.Function), plain(name)) {
				return true
			}
		}
	}
	return false
}

// Reopens reports whether a later process of the same host holds the files that a process had. A few
// may be missing, such as a temporary one, but fewer than make a leak.
func (c Census) Reopens(p Process, files []*Resource) bool {
	open := map[string]int{}
	for class, members := range c {
		if class.Kind == File && class.Host == p.Host && class.Boot > p.Boot {
			for _, r := range members {
				open[r.Descriptor.Path]++
			}
		}
	}
	missing := 0
	for _, r := range files {
		open[r.Descriptor.Path]--
		if open[r.Descriptor.Path] < 0 {
			missing++
		}
	}
	return missing < minGrowths && 2*missing < len(files)
}

// Count returns the number of resources with the origin of a class, whatever their state.
func (c Census) Count(like Class) (n int) {
	for class, members := range c {
		if class.Process == like.Process && class.Kind == like.Kind && class.Created == like.Created {
			n += len(members)
		}
	}
	return n
}

// Levels holds the lowest count of each class over a period, which leaves out work in progress.
type Levels map[Class]int

// Levels returns the counts of a census.
func (c Census) Levels() Levels {
	l := Levels{}
	for class, members := range c {
		l[class] = len(members)
	}
	return l
}

// Lower extends the period by a later census.
func (l Levels) Lower(c Census) {
	for class, n := range l {
		l[class] = min(n, len(c[class]))
	}
}

// Select returns the classes that satisfy a condition and deserve a report of their own, in the
// order of reports.
func (l Levels) Select(condition func(Class) bool) []Class {
	list := slices.DeleteFunc(slices.SortedFunc(maps.Keys(l), compare), func(c Class) bool { return !condition(c) })
	return slices.DeleteFunc(withoutCompanions(list), func(c Class) bool { return c.Allowed })
}

func compare(a, b Class) int {
	return cmp.Or(
		cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Host, b.Host), cmp.Compare(a.Boot, b.Boot),
		cmp.Compare(a.Created.Function, b.Created.Function), cmp.Compare(a.Created.Line, b.Created.Line),
		cmp.Compare(a.Blocked, b.Blocked), compareBools(a.Broken, b.Broken), compareBools(a.Allowed, b.Allowed),
	)
}

func compareBools(a, b bool) int { return cmp.Compare(strconv.FormatBool(a), strconv.FormatBool(b)) }

// withoutCompanions leaves out what a dialed connection in the list may keep alive: the server's end,
// and the goroutines with which the standard library serves either end.
func withoutCompanions(list []Class) []Class {
	if !slices.ContainsFunc(list, func(c Class) bool { return c.Kind == Dialed }) {
		return list
	}
	return slices.DeleteFunc(list, func(c Class) bool {
		return c.Kind == Accepted && !c.Broken || c.inStandardLibrary()
	})
}

// inStandardLibrary reports whether a site is that of goroutines without any code of the program.
func (s Site) inStandardLibrary() bool {
	return s.Kind == Goroutine && s.Blocked == "" && !s.Created.InProgram()
}
