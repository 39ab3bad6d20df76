package errlog

import (
	"slices"
	"strings"
)

// Quote returns a line of a log as a report shows it: the level if that is a warning or worse, the
// message, the errors, and then the other fields. Unlike [Message], it keeps all values.
func Quote(line string) string {
	r := parseFields(line)
	if r.levelName == "" {
		return withoutHeader(line)
	}
	quote := strings.TrimPrefix(strings.TrimSuffix(r.message, ":")+r.errors, ": ")
	if r.level == severe {
		quote = strings.ToUpper(r.levelName) + " " + quote
	}
	return strings.TrimSpace(strings.TrimSpace(quote) + r.fields)
}

// withoutHeader removes the time, the source line and a routine level from the start of a line.
func withoutHeader(line string) string {
	if _, message, ok := strings.Cut(line, "] "); ok && isGlog(line[:strings.IndexByte(line, ' ')]) {
		levels := map[byte]string{'W': "WARN ", 'E': "ERROR ", 'F': "FATAL "}
		return levels[line[0]] + message
	}
	words := strings.Fields(line)
	var kept []string
	quote := line
	timed, named := false, false
	inMessage := false // a word has followed the time, so a further time is a value
	for i, word := range words {
		stated := levelIn(word, false, strings.Contains(line, word+"\t"))
		switch {
		case isTime(word) && !inMessage:
			timed = true
		case stated == severe:
			kept = append(kept, word)
		case stated == routine, word == "LOG:", isSourceLine(word):
		case hasDigit(word), hasWord(headerWords, word): // in the header only if more of it follows
			continue
		case !named: // it may be the name of the logger
			named, inMessage = true, timed
			kept = append(kept, word)
			continue
		default:
			return quote
		}
		if timed {
			quote = strings.Join(slices.Concat(kept, words[i+1:]), " ")
		}
	}
	return quote
}

// isTime reports whether a word has a time of day, as "15:04:05" and "2006-01-02T15:04:05Z" do.
func isTime(word string) bool {
	return strings.Count(word, ":") >= 2 && hasDigit(word) && strings.Trim(word, "0123456789:/.,+-TZ[]") == ""
}

func isSourceLine(word string) bool {
	_, line, _ := strings.Cut(word, ".go:")
	return hasDigit(line)
}

// UpToExit returns the output of a process without stacks, and without what other goroutines have logged
// after a panic or a fatal error. Its last line is the likeliest reason for an exit.
func UpToExit(output []string) []string {
	const mostLater = 30
	var lines []string
	for i, line := range output {
		next := ""
		if i+1 < len(output) {
			next = output[i+1]
		}
		if !IsStack(line, next) {
			lines = append(lines, line)
		}
	}
	for i := len(lines) - 1; i >= max(0, len(lines)-mostLater); i-- {
		if isFatal(lines[i]) {
			return lines[:i+1]
		}
	}
	return lines
}

// Reason returns what the output of a process says about its exit, or "" if that is only a stack. An error
// shortly before the last line counts too, since that line may only say goodbye.
func Reason(output []string) string {
	const recent = 4 // lines
	lines := UpToExit(output)
	if len(lines) == 0 {
		return ""
	}
	final := lines[len(lines)-1]
	if kind, _ := classify(final); kind == Logged {
		return Quote(final)
	}
	for _, line := range slices.Backward(lines[max(0, len(lines)-recent):]) {
		if r, _ := parse(line); r.level == severe {
			return Quote(line) + " … " + Quote(final)
		}
	}
	return Quote(final)
}

// IsStack reports whether a line is blank, or belongs to a stack. In the stacks of some loggers, only
// the next line tells a function from a message.
func IsStack(line, next string) bool {
	isFunction := !strings.ContainsAny(line, " \t") && strings.HasPrefix(next, "\t")
	return isFunction || inTrace(line)
}

// isFatal reports whether a line has a level with which a logger or the runtime ends the process.
func isFatal(line string) bool {
	quote := Quote(line)
	first, _, _ := strings.Cut(quote, " ")
	if first == "" || levelIn(first, true, false) != severe {
		return strings.HasPrefix(quote, "fatal error: ")
	}
	name, _, _ := strings.Cut(strings.Trim(first, "[]:"), "[")
	return hasWord("fatal ftl fata panic pnc", strings.ToLower(name))
}
