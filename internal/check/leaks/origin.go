package leaks

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// An Origin identifies a leak. It follows from one resource alone, so it is the same in all runs.
type Origin struct {
	Place event.Frame // zero if the opener of a descriptor is unknown
	Name  string      // the kind of resource, and how it has got to Place
}

// Is reports whether two origins differ at most in lines and closures of one function.
func (o Origin) Is(other Origin) bool {
	return o.Name == other.Name && (o.Place == other.Place || o.Place.Declaration() == other.Place.Declaration())
}

// Origin returns the function in which a goroutine is blocked, or the one that has kept a descriptor. A
// helper that many functions share is neither. It is called in kernel context.
func (r *Resource) Origin() Origin {
	stack, place, name := r.Stack(), r.Innermost(), r.Kind.String()
	if r.Goroutine != nil {
		if i := event.OwnFrame(stack); i > 0 {
			place = stack[i]
		}
		return Origin{place, name + " (" + r.wait() + ") from " + r.Created.Declaration()}
	}
	if r.Kind == Accepted {
		name = "accepted " + name
	}
	// A pool of the standard library lends a connection to any caller, not only to the one that has dialed.
	requester := r.Descriptor.Requester
	isPooled := strings.HasPrefix(requester.Callee, "net/http.")
	for i := 1; i < requester.Direct && !isPooled && mayHandOn(place); i++ {
		name += " from " + place.Declaration()
		place = stack[i]
	}
	return Origin{place, name}
}

// wait says what a goroutine is blocked on, or is "" for a descriptor. The state of one in a call may
// have addresses.
func (r *Resource) wait() string {
	if r.Goroutine == nil {
		return ""
	}
	return cmp.Or(event.Frame{Function: r.Goroutine.Callee}.Declaration(), r.Goroutine.State)
}

// Typical returns one of the new members of the origin that has gained most. It is called in kernel context.
func Typical(members, earlier []*Resource) *Resource {
	gain := map[Origin]int{}
	for _, r := range members {
		gain[r.Origin()]++
	}
	for _, r := range earlier {
		gain[r.Origin()]--
	}
	origin := slices.MaxFunc(members, func(a, b *Resource) int { return cmp.Compare(gain[a.Origin()], gain[b.Origin()]) }).Origin()
	own := slices.DeleteFunc(slices.Clone(members), func(r *Resource) bool { return r.Origin() != origin })
	// The oldest members may belong to a pool, and so may the newest, if the pool has replaced one.
	return own[len(own)-1-max(gain[origin], 0)/2]
}

// handsOn caches mayHandOn for all runs. Only one world runs at a time.
var handsOn = map[event.Frame]bool{}

// mayHandOn reports whether the function of a frame has a result that can hold a descriptor. Only its source
// can tell: a run sees the same stacks whether a function leaks for all callers, or all callers leak. Without
// the source it reports true, which may split a leak but joins none.
func mayHandOn(f event.Frame) bool {
	result, cached := handsOn[f]
	if cached {
		return result
	}
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, f.File, nil, parser.SkipObjectResolution)
	result = true
	if err == nil {
		line := func(p token.Pos) int { return files.Position(p).Line }
		for n := range ast.Preorder(file) { // the innermost function comes last
			if line(n.Pos()) > f.Line || line(n.End()) < f.Line {
				continue
			}
			switch n := n.(type) {
			case *ast.FuncDecl:
				result = hasOpaqueResult(n.Type)
			case *ast.FuncLit:
				if f.Declaration() != f.Func() { // the frame is that of a closure
					result = hasOpaqueResult(n.Type)
				}
			}
		}
	}
	handsOn[f] = result
	return result
}

// plainType matches the types of results that hold no file or connection.
var plainType = regexp.MustCompile(`^(error|bool|string|byte|rune|u?int\d*|float\d+)$`)

func hasOpaqueResult(f *ast.FuncType) bool {
	return f.Results != nil && slices.ContainsFunc(f.Results.List, func(result *ast.Field) bool {
		element := result.Type
		if list, ok := element.(*ast.ArrayType); ok {
			element = list.Elt
		}
		name, ok := element.(*ast.Ident)
		return !ok || !plainType.MatchString(name.Name)
	})
}
