package module

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ast/edge"
)

// telemetryPackages lists the packages, with all below them, that write logs, metrics or traces.
var telemetryPackages = []string{
	"expvar", "log", "runtime/pprof", "runtime/trace", "testing",

	"cosmossdk.io/log",
	"github.com/DataDog/datadog-go",
	"github.com/VictoriaMetrics/metrics",
	"github.com/armon/go-metrics",
	"github.com/cosmos/cosmos-sdk/telemetry",
	"github.com/getsentry/sentry-go",
	"github.com/go-kit/kit/log",
	"github.com/go-kit/kit/metrics",
	"github.com/go-kit/log",
	"github.com/go-logr/logr",
	"github.com/golang/glog",
	"github.com/hashicorp/go-hclog",
	"github.com/hashicorp/go-metrics",
	"github.com/opentracing/opentracing-go",
	"github.com/prometheus/client_golang/prometheus",
	"github.com/rcrowley/go-metrics",
	"github.com/rs/zerolog",
	"github.com/sirupsen/logrus",
	"github.com/uber-go/tally",
	"go.opencensus.io",
	"go.opentelemetry.io/otel",
	"go.temporal.io/sdk/internal/common/metrics",
	"go.uber.org/zap",
	"golang.org/x/net/trace",
	"k8s.io/klog",
}

func isTelemetryPackage(pkg *types.Package) bool {
	return pkg != nil && slices.ContainsFunc(telemetryPackages, func(path string) bool {
		rest, ok := strings.CutPrefix(pkg.Path(), path)
		return ok && (rest == "" || rest[0] == '/')
	})
}

// isTelemetry reports whether a call only writes to a log, a metric or a trace.
func (p *program) isTelemetry(call node) bool {
	callee := p.callee(call)
	if callee == nil {
		return false
	}
	if _, known := p.telemetry[callee]; !known {
		p.telemetry[callee] = isTelemetryPackage(callee.Pkg()) || belongsToLogger(callee)
	}
	operands := p.operands(call)
	toStandardError := len(operands) > 0 && qualified(p.object(operands[0])) == "os.Stderr"
	return p.telemetry[callee] || toStandardError
}

// goesToTelemetry reports whether n is an argument of a call that only writes telemetry.
func (p *program) goesToTelemetry(n node) bool {
	return n.ParentEdgeKind() == edge.CallExpr_Args && p.isTelemetry(n.Parent())
}

// servesTelemetry reports whether a function is only handed to telemetry, as the value of a gauge is.
func (p *program) servesTelemetry(f *function) bool {
	if f.object == nil {
		return p.goesToTelemetry(f.syntax)
	}
	values := p.asValue[f.object]
	goesElsewhere := func(value node) bool { return !p.goesToTelemetry(value) }
	return len(f.callers) == 0 && len(values) > 0 && !slices.ContainsFunc(values, goesElsewhere)
}

// logMethod matches the names of a logger's methods, and captures the level.
var logMethod = regexp.MustCompile(`^(?i:(trace|debug|info|notice|warn|error|fatal|print|log)(?:ing)?(?:f|w|ln|context|ctx)?|with\w*)$`)

// belongsToLogger recognizes the loggers that no list can name by their shape, since a name alone
// proves nothing: a replicated log is a Log too, and a code generator has a Printf. A logger is a
// function such as logf(string, ...any), a type or a package that writes messages at three levels
// or more, or an interface whose methods all write messages.
func belongsToLogger(callee types.Object) bool {
	if !logMethod.MatchString(callee.Name()) || callee.Pkg() == nil {
		return false
	}
	var members []types.Object
	signature, _ := callee.Type().Underlying().(*types.Signature)
	_, isFunction := callee.(*types.Func)
	switch {
	case !isFunction:
		return levelOf(callee) != "" && signature.Variadic()
	case takesMessage(signature) && !slices.Contains([]string{"", "print"}, levelOf(callee)):
		return true
	case signature.Recv() == nil:
		for _, name := range callee.Pkg().Scope().Names() {
			members = append(members, callee.Pkg().Scope().Lookup(name))
		}
	default:
		for method := range types.NewMethodSet(signature.Recv().Type()).Methods() {
			members = append(members, method.Obj())
		}
	}
	levels := map[string]bool{}
	for _, member := range members {
		levels[levelOf(member)] = true
	}
	onlyMessages := !levels[""] && signature.Variadic() && signature.Recv() != nil && types.IsInterface(signature.Recv().Type())
	delete(levels, "")
	return len(levels) >= 3 || onlyMessages
}

// takesMessage reports whether a function takes any number of values of any type, and returns none.
func takesMessage(signature *types.Signature) bool {
	if !signature.Variadic() || signature.Results().Len() > 0 {
		return false
	}
	last := signature.Params().At(signature.Params().Len() - 1)
	return types.Identical(last.Type(), types.NewSlice(types.NewInterfaceType(nil, nil)))
}

// levelOf returns the level at which a function writes a message, or "" if it is not of that shape.
func levelOf(member types.Object) string {
	signature, ok := member.Type().Underlying().(*types.Signature)
	match := logMethod.FindStringSubmatch(member.Name())
	if !ok || match == nil || signature.Params().Len() == 0 {
		return ""
	}
	return strings.ToLower(match[1])
}

// onlyReports reports whether the statements below n do nothing but write telemetry.
func (p *program) onlyReports(n node, depth int) bool {
	for statement := range n.Preorder() {
		switch x := statement.Node().(type) {
		case *ast.AssignStmt, *ast.IncDecStmt:
			if !p.declaresInside(n, first(statement)) {
				return false
			}
		case *ast.ExprStmt, *ast.DeferStmt, *ast.GoStmt:
			if !p.callOnlyReports(first(statement), depth) {
				return false
			}
		case *ast.ReturnStmt:
			if len(x.Results) > 0 || !n.Contains(p.enclosing(statement).syntax) {
				return false
			}
		case *ast.SendStmt:
			_, isCall := x.Value.(*ast.CallExpr)
			if !isCall || !p.isTelemetry(statement.Child(x.Value)) {
				return false
			}
		case *ast.BranchStmt:
			return false
		}
	}
	return true
}

// declaresInside reports whether target is a plain variable that is declared below n.
func (p *program) declaresInside(n, target node) bool {
	return isIdent(target) && contains(n, p.declared[p.variable(target)])
}

func (p *program) callOnlyReports(call node, depth int) bool {
	const deepest = 3 // levels of wrappers around a logger
	if _, ok := call.Node().(*ast.CallExpr); !ok {
		return false
	}
	if p.isTelemetry(call) || isPrint(p.callee(call)) {
		return true
	}
	callees := p.callees(call)
	return len(callees) > 0 && depth < deepest && !slices.ContainsFunc(callees, func(f *function) bool {
		return f.body == nil || !p.onlyReports(f.syntax, depth+1)
	})
}

// describesItself reports whether f is the method of error or fmt.GoStringer, whose text is for people.
func describesItself(f *function) bool {
	return f.signature.Recv() != nil && (f.object.Name() == "Error" || f.object.Name() == "GoString")
}

// isPrint reports whether callee prints to standard output.
func isPrint(callee types.Object) bool { return strings.HasPrefix(qualified(callee), "fmt.Print") }
