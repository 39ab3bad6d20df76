package calibration

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/text"
)

// ParseLine reads the result of [calls.Call.Line].
func ParseLine(line string) (calls.Call, error) {
	const example = `call 17: v1, _ := client.Get(ctx, "k0")`
	bad := fmt.Errorf("expected a line such as %#q, found %#q", example, text.Shorten(line, 80))
	head, statement, _ := strings.Cut(withoutComment(line), ":")
	words := strings.Fields(head)
	if len(words) != 2 {
		return calls.Call{}, bad
	}
	operation, err := strconv.Atoi(words[1])
	if err != nil {
		return calls.Call{}, bad
	}
	var results []string
	if left, right, ok := strings.Cut(statement, ":="); ok && !strings.Contains(left, "(") {
		results = strings.Fields(strings.ReplaceAll(left, ",", " "))
		statement = right
	}
	c, err := parseCall(statement)
	if err != nil {
		return c, err
	}
	var hasReceiver bool
	c.Receiver, c.Method, hasReceiver = strings.Cut(c.Method, ".")
	if !hasReceiver {
		return c, bad
	}
	c.Operation = operation
	c.Results = results
	return c, nil
}

// seedLine precedes the calls of a finding. Without it, their seed is 1.
const seedLine = "// seed %d"

// parseListing reads [calls.Finding.Calls].
func parseListing(lines []string) (seed uint64, script *calls.Script, err error) {
	seed, script = 1, new(calls.Script)
	operation := calls.Every
	for _, line := range lines {
		if strings.HasPrefix(line, "//") { // other comments change nothing
			_, _ = fmt.Sscanf(line, seedLine, &seed)
			_, _ = fmt.Sscanf(line, "// operation %d", &operation)
			continue
		}
		c, err := ParseLine(fmt.Sprintf("call %d: %s", operation, line))
		if err != nil {
			return 0, nil, fmt.Errorf("in %#q: %w", text.Shorten(line, 80), err)
		}
		script.Calls = append(script.Calls, c)
	}
	return seed, script, nil
}

// withoutComment cuts a line at the first # outside quotes.
func withoutComment(line string) string {
	for i := 0; i < len(line); i++ {
		if quoted, err := strconv.QuotedPrefix(line[i:]); err == nil {
			i += len(quoted) - 1
		} else if line[i] == '#' {
			return line[:i]
		}
	}
	return line
}

// A source is the text of an expression that is being parsed.
type source struct {
	text  string
	files *token.FileSet
}

// parseCall reads a call. All that precedes the arguments is its Method.
func parseCall(expression string) (calls.Call, error) {
	s := source{text: expression, files: token.NewFileSet()}
	e, err := parser.ParseExprFrom(s.files, "", expression, parser.SkipObjectResolution)
	if err != nil {
		return calls.Call{}, fmt.Errorf("expected a call in Go's syntax: %w", err)
	}
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return calls.Call{}, errors.New("expected a call with its arguments in parentheses, found another expression")
	}
	c := calls.Call{Method: s.of(call.Fun), Variadic: call.Ellipsis.IsValid()}
	c.Args, err = s.values(call.Args)
	return c, err
}

func (s source) of(n ast.Node) string {
	return s.text[s.files.Position(n.Pos()).Offset:s.files.Position(n.End()).Offset]
}

func (s source) values(list []ast.Expr) ([]calls.Value, error) {
	var values []calls.Value
	for _, e := range list {
		v, err := s.value(e)
		if err != nil {
			return nil, err
		}
		values = append(values, v)
	}
	return values, nil
}

func (s source) value(e ast.Expr) (calls.Value, error) {
	switch e := e.(type) {
	case *ast.BasicLit:
		return calls.Value{Text: e.Value}, nil
	case *ast.Ident:
		if e.Name == "true" || e.Name == "false" {
			return calls.Value{Text: e.Name}, nil
		}
		return calls.Value{Kind: calls.Reference, Text: e.Name}, nil
	case *ast.SelectorExpr:
		return s.part(e, e.X, "."+e.Sel.Name)
	case *ast.IndexExpr:
		return s.part(e, e.X, "["+s.of(e.Index)+"]")
	case *ast.KeyValueExpr:
		v, err := s.value(e.Value)
		v.Key = s.of(e.Key)
		return v, err
	case *ast.CallExpr:
		args, err := s.values(e.Args)
		return calls.Value{Kind: calls.Function, Text: s.of(e.Fun), Elements: args}, err
	case *ast.CompositeLit:
		elements, err := s.values(e.Elts)
		v := calls.Value{Kind: calls.Composite, Elements: elements}
		if e.Type != nil {
			v.Text = s.of(e.Type)
		}
		return v, err
	case *ast.UnaryExpr:
		v, err := s.value(e.X)
		isPointer := e.Op == token.AND && v.Kind == calls.Composite
		isNegative := e.Op == token.SUB && v.Kind == calls.Literal
		if err != nil || isPointer || isNegative {
			v.Text = e.Op.String() + v.Text
			return v, err
		}
	}
	return calls.Value{}, s.unexpected(e)
}

// part reads a reference to a field or an element.
func (s source) part(e, whole ast.Expr, step string) (calls.Value, error) {
	v, err := s.value(whole)
	if err == nil && v.Kind != calls.Reference {
		err = s.unexpected(e)
	}
	v.Path += step
	return v, err
}

func (s source) unexpected(e ast.Expr) error {
	return fmt.Errorf("expected a literal, a variable or a call, found %#q", text.Shorten(s.of(e), 80))
}
