package httpfile

import (
	"regexp"
	"strings"
)

const jsString = `"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|` + "`[^`]*`"

var (
	jsToken     = regexp.MustCompile(jsString + `|//.*|(?s:/\*.*?\*/)|[()]`)
	ignoredCall = regexp.MustCompile(`^(?:client\.(?:test|assert|log)|console\.log)\s*\(`)
	setCall     = regexp.MustCompile(`client\.global\.set\(\s*["']([^"']+)["']\s*,\s*response\.` +
		`(?:body([^\s()]*)|headers\.valueOf\(\s*["']([\w-]+)["']\s*\))\s*\)`)
)

// parseHandler turns the JetBrains response handler that starts on the current line into captures.
func (p *parser) parseHandler() {
	start := p.line
	for p.line < len(p.lines) && strings.Contains(p.lines[start-1], "{%") && !strings.Contains(p.lines[p.line-1], "%}") {
		p.line++
	}
	_, script, _ := strings.Cut(strings.Join(p.lines[start-1:p.line], "\n"), "{%")
	script, _, closed := strings.Cut(script, "%}")
	err := expected("a handler between {% and %}", excerpt(p.lines[start-1]), "write the script there, and close it")
	if closed {
		err = p.parseScript(script)
	}
	if err != nil {
		p.errs = append(p.errs, lineError{start, err})
	}
}

func withoutComments(script string) string {
	return jsToken.ReplaceAllStringFunc(script, func(token string) string {
		if token[0] == '/' {
			return ""
		}
		return token
	})
}

func (p *parser) parseScript(script string) error {
	script = withoutComments(script)
	// These calls count inside client.test too.
	for _, m := range setCall.FindAllStringSubmatch(script, -1) {
		from := "response.body.$" + m[2]
		if m[3] != "" {
			from = "response.headers." + m[3]
		} else if m[2] == "" {
			from = "response.body.*"
		}
		if err := p.addCapture(Capture{Name: m[1], From: from}); err != nil {
			return err
		}
	}
	script = setCall.ReplaceAllString(script, "")
	if i := strings.Index(script, "client.global.set"); i >= 0 {
		script = script[i:]
	}
	if rest := skipIgnoredCalls(script); rest != "" {
		return expected(`a call such as client.global.set("id", response.body.id)`, excerpt(rest), `dst runs no JavaScript: simplify the handler, or use "# @capture"`)
	}
	return nil
}

func skipIgnoredCalls(script string) string {
	for {
		script = strings.TrimLeft(script, "; \t\n")
		start := ignoredCall.FindString(script)
		if start == "" {
			return script
		}
		rest := script[len(start):]
		for depth := 1; depth > 0; {
			at := jsToken.FindStringIndex(rest)
			if at == nil {
				return script
			}
			switch rest[at[0]] {
			case '(':
				depth++
			case ')':
				depth--
			}
			rest = rest[at[1]:]
		}
		script = rest
	}
}
