package module

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ast/edge"

	"github.com/dstkit/dst/internal/vet/effect"
)

// The analyzers under whose names findings are reported and ignored.
const (
	deterministic = "deterministic"
	escape        = "escape"
	globalrand    = "globalrand"
	mapiter       = "mapiter"
	wallclock     = "wallclock"
)

// A cause is a kind of value that differs from run to run.
type cause struct {
	analyzer string
	does     string // what the code does, for a message
}

// indirect returns the cause for a place where the analyzers of single packages see nothing, so
// that they would call a directive with their name useless.
func (c cause) indirect() cause { return cause{analyzer: deterministic, does: c.does} }

var (
	clock       = cause{analyzer: wallclock, does: "reads the clock"}
	randomness  = cause{analyzer: globalrand, does: "draws randomness"}
	environment = cause{analyzer: deterministic, does: "depends on its environment"}
	process     = cause{analyzer: deterministic, does: "depends on its process"}
	temporary   = cause{analyzer: deterministic, does: "depends on a temporary name"}
	network     = cause{analyzer: deterministic, does: "depends on the network"}
	address     = cause{analyzer: deterministic, does: "depends on an address in memory"}
	timeZone    = cause{analyzer: deterministic, does: "depends on the time zone"}
	timeout     = cause{analyzer: deterministic, does: "depends on a timeout"}
	localFile   = cause{analyzer: deterministic, does: "depends on a local file"}
	localNode   = cause{analyzer: deterministic, does: "depends on its node"}
	replaying   = cause{analyzer: deterministic, does: "depends on whether it is replayed"}
)

// machine lists the sources that package effect does not know.
var machine = map[cause][]string{
	environment: {
		"os.Args", "os.Environ", "os.Executable", "os.ExpandEnv", "os.Getenv", "os.Getgid", "os.Getuid", "os.Getwd",
		"os.Hostname", "os.LookupEnv", "os.TempDir", "os.UserCacheDir", "os.UserConfigDir", "os.UserHomeDir",
		"os/exec.Command", "os/exec.CommandContext", "os/user.Current", "runtime.GOMAXPROCS", "runtime.NumCPU",
		"syscall.Getenv",
	},
	address:  {"reflect.Value.Pointer", "reflect.Value.UnsafeAddr"},
	timeZone: {"time.Local", "time.Time.Local"},
	timeout: {
		"context.WithDeadline", "context.WithDeadlineCause", "context.WithTimeout", "context.WithTimeoutCause",
	},
	randomness.indirect(): {"uuid.New", "uuid.NewV4", "uuid.NewV7"},
	process:               {"os.Getpid", "os.Getppid", "runtime.NumGoroutine", "syscall.Getpid"},
	temporary:             {"io/ioutil.TempDir", "io/ioutil.TempFile", "os.CreateTemp", "os.MkdirTemp"},
	replaying: {
		"go.temporal.io/sdk/workflow.IsReplaying", "go.uber.org/cadence/workflow.IsReplaying",
		"github.com/cschleiden/go-workflows/workflow.Replaying",
	},
	network: {
		"net.Dial", "net.DialTimeout", "net.InterfaceAddrs", "net.Interfaces", "net.Listen", "net.ListenPacket",
		"net.ListenTCP", "net.ListenUDP", "net.LookupHost", "net.LookupIP", "net/http.Client.Do", "net/http.Client.Get",
		"net/http.Client.Post", "net/http.Get", "net/http.Post", "net/http.Client.Head", "net/http.Client.PostForm",
		"net/http.Head", "net/http.PostForm", "net/http.RoundTripper.RoundTrip", "net/http.Transport.RoundTrip",
		"net.DialTCP", "net.DialUDP", "net.DialUnix", "net.Dialer.Dial", "net.Dialer.DialContext", "crypto/tls.Dial",
		"net.LookupAddr", "net.LookupCNAME", "net.LookupMX", "net.LookupNS", "net.LookupSRV", "net.LookupTXT",
		"net.Resolver.LookupHost", "net.Resolver.LookupIP", "net.Resolver.LookupIPAddr", "net/smtp.SendMail",
	},
}

var causes = func() map[string]cause {
	byName := map[string]cause{}
	for c, names := range machine {
		for _, name := range names {
			byName[name] = c
		}
	}
	return byName
}()

// A source is an expression whose value differs from run to run.
type source struct {
	at    node // a call or a variable
	cause cause
	chain []string // from what the expression names to the standard library
}

// primitive returns the cause for which a function or variable of the standard library differs.
func primitive(object types.Object) (cause, bool) {
	switch kind, ok := effect.Source(object); {
	case ok && kind == effect.Clock:
		return clock, true
	case ok && kind == effect.Rand:
		return randomness, true
	}
	c, ok := causes[qualified(object)]
	return c, ok
}

// primitiveCall is like [primitive], but also knows functions that differ only for some operands.
func (p *program) primitiveCall(call node, fn *types.Func) (cause, bool) {
	const deepest = 3 // variables between the making of a time and its use
	operands := p.operands(call)
	switch name := qualified(fn); {
	case strings.HasPrefix(name, "fmt.") && slices.ContainsFunc(operands, p.hasPointerVerb):
		return address, true
	case showsZone.MatchString(name) && len(operands) > 0 && p.isLocalTime(operands[0], deepest):
		return timeZone, true
	case describesNode.MatchString(name):
		return localNode, true
	case readsFile.MatchString(name) && p.readsForeignFile(call):
		return localFile, true
	}
	return primitive(fn)
}

var (
	describesNode = regexp.MustCompile(`/(hashicorp/raft\.Raft|dragonboat(/v\d+)?\.NodeHost)\.`)
	readsFile     = regexp.MustCompile(`^(os|io/ioutil|path/filepath)\.(Glob|Lstat|Open|ReadDir|ReadFile|Readlink|Stat)$`)
	writesFile    = regexp.MustCompile(`^(os|io/ioutil)\.(Create|Mkdir|MkdirAll|OpenFile|Rename|WriteFile)$`)
)

// readsForeignFile reports whether a call in a root reads a file that is no part of the root's state.
// A state machine may keep its state in files, which it writes too, in a directory that it is given.
func (p *program) readsForeignFile(call node) bool {
	reader := p.enclosing(call)
	if reader == nil || reader.root == nil {
		return false
	}
	name := p.info(call).Types[call.Node().(*ast.CallExpr).Args[0]]
	if name.Value != nil || reader.root.framework.replays {
		return true
	}
	for other := range call.Inspector().Root().Preorder((*ast.CallExpr)(nil)) {
		if writesFile.MatchString(p.calleeName(other)) {
			return false
		}
	}
	return true
}

// hasPointerVerb reports whether n is a constant format with the verb %p.
func (p *program) hasPointerVerb(n node) bool {
	format := p.info(n).Types[n.Node().(ast.Expr)].Value
	return format != nil && strings.Contains(strings.ReplaceAll(format.ExactString(), "%%", ""), "%p")
}

// showsZone matches the methods of a time whose results depend on its location.
var showsZone = regexp.MustCompile(`^time\.Time\.(AddDate|Clock|Date|Day|Format|Hour|Month|String|Weekday|Year|YearDay)$`)

// isLocalTime reports whether n holds the result of a call such as time.Unix. It looks through at
// most depth variables, each of which is set only once.
func (p *program) isLocalTime(n node, depth int) bool {
	if _, isCall := n.Node().(*ast.CallExpr); isCall {
		return strings.HasPrefix(p.calleeName(n), "time.Unix")
	}
	v := p.variable(n)
	if v == nil || v.IsField() || depth == 0 {
		return false
	}
	if isParameter(v) && len(p.values[v]) == 0 {
		return slices.ContainsFunc(p.arguments(v), func(argument node) bool {
			caller := p.enclosing(argument)
			return caller != nil && caller.root != nil && p.isLocalTime(argument, depth-1)
		})
	}
	return !isParameter(v) && len(p.values[v]) == 1 && p.isLocalTime(p.values[v][0], depth-1)
}

// sourceAt returns the source that n is, if any. Foreign holds the functions of other modules that
// return a source's value, by their qualified names.
func (p *program) sourceAt(n node, foreign map[string]source) (source, bool) {
	switch n.Node().(type) {
	case *ast.CallExpr:
		for _, callee := range p.callees(n) {
			if callee.body != nil {
				continue
			}
			s, ok := foreign[qualified(callee.object)]
			if c, isPrimitive := p.primitiveCall(n, callee.object); isPrimitive {
				s, ok = source{cause: c, chain: []string{effect.Name(callee.object)}}, true
			}
			if _, direct := p.callee(n).(*types.Func); !direct {
				s.cause = s.cause.indirect()
			}
			if ok {
				s.at = n
				return s, true
			}
		}
	case *ast.Ident:
		v := p.variable(n)
		if v == nil || whole(n).ParentEdgeKind() == edge.AssignStmt_Lhs || p.namesField(n) {
			break
		}
		if c, ok := primitive(v); ok && isGlobal(v) {
			return source{at: whole(n), cause: c, chain: []string{effect.Name(v)}}, true
		}
		return p.setUpFrom(whole(n), v, foreign)
	}
	return source{}, false
}

func isGenerator(t types.Type) bool {
	return strings.HasPrefix(qualifiedType(t), "math/rand")
}

// follow returns the flow of a source's value.
func (p *program) follow(s source, goal goal) *flow {
	f := p.newFlow(s.at)
	f.goal = goal
	switch name := p.calleeName(s.at); {
	case s.cause == timeout:
		f.arrive(s.at, "decides when work is given up")
	case name == "os.Stat", name == "os.Lstat":
		f.arrive(s.at, "says whether the file exists") // in its error, which is not followed
	case name == "crypto/rand.Read", name == "math/rand.Read":
		f.storeThrough(p.operands(s.at)[0], taint{aspect: content}, s.at.Node().End())
	case name == "math/rand.Shuffle", name == "math/rand/v2.Shuffle":
		f.arrive(s.at, "decides an order")
	case strings.HasPrefix(name, "fmt.Fprint") && !p.isTelemetry(s.at):
		f.write(s.at, p.operands(s.at)[0])
	default:
		f.expression(s.at, taint{aspect: content})
	}
	return f
}
