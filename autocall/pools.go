package autocall

import (
	"net"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/dstkit/dst/internal/base/calls"
)

// A class is a kind of string. A string that has worked is mostly replaced by another of its class.
type class int

const (
	keys class = iota
	numbers
	hostNames
	addresses
	endpoints
	prefixes
	exampleTexts
	classCount
)

// pools holds the values from which arguments are drawn. They are small, so that calls meet each other's
// effects. They are used in kernel context.
type pools struct {
	texts    [classCount][]string
	byType   map[reflect.Type]*pool
	byField  map[fieldKey]*pool
	byOrigin map[string]*pool
	held     []part          // the examples, for interfaces
	results  map[string]part // by their references
}

// A fieldKey makes fields such as NeighborAddress and Addresses share a pool.
type fieldKey struct {
	typ      reflect.Type
	lastWord string
}

func keyOf(t reflect.Type, field string) fieldKey {
	start := 0
	for i := 1; i < len(field); i++ {
		if unicode.IsUpper(rune(field[i])) && !unicode.IsUpper(rune(field[i-1])) {
			start = i
		}
	}
	return fieldKey{typ: t, lastWord: strings.ToLower(strings.TrimRight(field[start:], "es"))}
}

// A pool keeps all examples, and the latest other values.
type pool struct{ examples, latest []calls.Value }

func (p *pool) add(v calls.Value) {
	const size = 8
	isEqual := func(old calls.Value) bool { return v.Kind == calls.Literal && old.Text == v.Text }
	if slices.ContainsFunc(p.latest, isEqual) {
		return
	}
	p.latest = append(p.latest[max(0, len(p.latest)+1-size):], v)
}

func (p *pool) addExample(v calls.Value) { p.examples = append(p.examples, v) }

func poolOf[K comparable](all map[K]*pool, key K) *pool {
	if all[key] == nil {
		all[key] = new(pool)
	}
	return all[key]
}

func newPools(e *examples) *pools {
	p := &pools{
		byType:   map[reflect.Type]*pool{},
		byField:  map[fieldKey]*pool{},
		byOrigin: map[string]*pool{},
		results:  map[string]part{},
		held:     e.parts,
	}
	p.texts[keys] = []string{"k0", "k1", "k2"}
	p.texts[numbers] = []string{"", "1", "7"}
	for _, example := range e.parts {
		poolOf(p.byType, example.typ).addExample(example.literal)
		if example.field != "" {
			poolOf(p.byField, keyOf(example.typ, example.field)).addExample(example.literal)
		}
		if example.shared.IsValid() {
			p.results[example.reference.String()] = example
		}
		if example.typ == stringType && example.field == "" {
			s, _ := strconv.Unquote(example.literal.Text)
			p.addText(exampleTexts, s)
		}
	}
	return p
}

// add adds the parts of a call's results. A call refers to a result instead of quoting it,
// since the server may give another ID once minimization has removed a call.
func (p *pools) add(parts []part) {
	const mostOfType = 2 // a page of statistics must not displace all IDs
	added := map[reflect.Type]int{}
	for _, x := range parts {
		v := x.literal
		if x.hasReference() {
			p.results[x.reference.String()] = x
			if _, isOwn := p.classOf(v); !isOwn {
				v = x.reference
			}
			poolOf(p.byOrigin, x.origin).add(v)
		}
		if x.field != "" {
			poolOf(p.byField, keyOf(x.typ, x.field)).add(v)
		}
		if added[x.typ] < mostOfType {
			added[x.typ]++
			poolOf(p.byType, x.typ).add(v)
		}
	}
}

// addArgument adds the parts of an argument that has worked, so that later calls can name what it has created.
func (p *pools) addArgument(s *surface, at slot, v calls.Value) {
	v.Key = ""
	if at.field != "" {
		poolOf(p.byField, keyOf(at.typ, at.field)).add(v)
	}
	if v.Kind != calls.Composite {
		return
	}
	t := s.compositeType(at, v)
	if at.typ.Kind() != reflect.Interface {
		poolOf(p.byType, at.typ).add(v)
	}
	for _, e := range v.Elements {
		p.addArgument(s, at.of(t, e), e)
	}
}

// isPlain reports whether a type is predeclared, such as string. It says nothing about a value's use.
func isPlain(t reflect.Type) bool { return t.PkgPath() == "" && t.Name() != "" }

// addHosts keeps the texts of hosts that have left, and of ports that are closed.
func (p *pools) addHosts(hosts []calls.Host) {
	for _, h := range hosts {
		p.addText(hostNames, h.Name)
		p.addText(addresses, h.Addr)
		p.addText(prefixes, h.Addr+"/32")
		for _, port := range h.Ports {
			p.addText(endpoints, net.JoinHostPort(h.Addr, strconv.Itoa(int(port))))
		}
	}
}

func (p *pools) addText(c class, s string) {
	const most = 32 // a UDP client has a new port for each call
	if len(p.texts[c]) < most && !slices.Contains(p.texts[c], s) {
		p.texts[c] = append(p.texts[c], s)
	}
}

func (p *pools) classOf(v calls.Value) (class, bool) {
	s, err := strconv.Unquote(v.Text)
	if v.Kind != calls.Literal || err != nil {
		return 0, false
	}
	for c, texts := range p.texts {
		if slices.Contains(texts, s) {
			return class(c), true
		}
	}
	return 0, false
}

// originOf returns the key in byOrigin for a reference of the calibration file.
func originOf(v calls.Value) string { return v.Text + index.ReplaceAllString(v.Path, "[]") }

var index = regexp.MustCompile(`\[("(\\.|[^"])*"|[^]]*)\]`)
