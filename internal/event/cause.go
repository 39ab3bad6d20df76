package event

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A Cause describes a failure by what tends to be the same wherever one bug shows. Unlike a [Key], it
// ignores which operation ran into a hang, and separates the errors that one check reports.
type Cause struct {
	Key
	Wording string `json:"wording,omitempty"` // of the message, if it matters; see [Cause.Like]
}

// Cause returns the cause of the failure, as far as the failure itself shows it. Its place has no
// directory, so that it is the same in every checkout.
func (f *Failure) Cause() Cause {
	c := f.OnFirstReplica().cause()
	_, c.Place.File = path.Split(c.Place.File)
	return c
}

func (f *Failure) cause() Cause {
	switch {
	case f.Kind == TimedOut && f.Goroutine != 0 && len(f.Stack) > 0:
		// The methods of a type tend to share a mutex, and it is chance which one finds it locked.
		if receiver, _, method := strings.Cut(f.Stack[0].Function, ")."); method && f.Locking {
			return Cause{Key: Key{Kind: Hang, Name: receiver}}
		}
		return Cause{Key: Key{Kind: Hang, Place: f.Stack[0], Name: f.Advice}}
	case f.Kind == Panic && f.Name != "": // the name is the panic's value
		return Cause{Key{Kind: Panic, Place: f.Place}, wording(f.Name)}
	case f.Kind == EarlyExit && f.Name == "" && f.Place == (Frame{}): // hosts that differ in a number are replicas
		return Cause{Key{Kind: EarlyExit, Name: Shape(f.Host)}, wording(Shape(f.Identity()))}
	case f.Kind == Runaway && f.Name != "":
		// Samples decide on the line of a loop, and its pace on whether it is a spin or a livelock.
		return Cause{Key: Key{Kind: Runaway, Place: Frame{Function: f.Place.Function}, Name: Spin}}
	case f.Kind == Runaway && f.Name == "" && f.Place == (Frame{}): // the message names the host that uses most
		return Cause{Key{Kind: Runaway}, wording(f.Identity())}
	case f.Kind != FailedCheck && f.Kind != TimedOut:
		return Cause{Key: f.Key()}
	}
	message := strings.TrimPrefix(f.Identity(), f.Place.String()+": ")
	name := cmp.Or(f.Check, f.Name)
	if name == Topic(message) {
		// A topic may contain a key, as in "user alice: not found". Only the first word of a label
		// such as "lost write: " is sure to be the test's own.
		name = ""
		if m := label.FindStringSubmatch(message); m != nil {
			name = m[1]
		}
	}
	return Cause{Key{f.Kind, f.Place, name}, wording(message)}
}

var (
	label = regexp.MustCompile(`^(\pL{4,}) \pL+: `)

	// composite matches the values that may contain spaces: quoted text, anything in brackets, a
	// remark with a number in parentheses, the groups of oracle.Agree, and a list.
	composite = regexp.MustCompile(`"(\\.|[^"\\])*"|\B'[^']*'\B|` + "`[^`]*`" + `|\S*\[.*?\]+|\S*\{.*?\}+|\([^()]*\d[^()]*\)|\(\S+(( =|,) \S+)+\)|\S+(, \S+)+`)
	plainWord = regexp.MustCompile(`^\pL+(['/]\pL)?$`) // includes "can't" and "i/o"
)

// value stands for the values in a wording.
const value = "_"

// wording returns the leading words of a line. It replaces each run of evident values, and omits the
// repetitions in a list of errors.
func wording(line string) string {
	const mostBytes, mostWords = 1000, 32
	line = composite.ReplaceAllStringFunc(line[:min(len(line), mostBytes)], func(s string) string {
		if !strings.ContainsFunc(s, unicode.IsDigit) && slices.ContainsFunc(Words(s), symptom.MatchString) { // an error, after all
			return s
		}
		return " " + value + " "
	})
	var all, previous []string
	for clause := range strings.SplitSeq(line, "; ") {
		var words []string
		for word := range strings.FieldsSeq(clause) {
			if word = strings.Trim(word, `.,:!?()"`); plainWord.MatchString(word) {
				words = append(words, word)
			} else if word != "" {
				words = append(words, value)
			}
		}
		// The first item of a list follows the start of the message.
		if words = slices.Compact(words); len(previous) == 0 || !alike(previous[max(0, len(previous)-len(words)):], words) {
			all, previous = append(all, words...), words
		}
	}
	return strings.Join(all[:min(len(all), mostWords)], " ")
}

// Like reports whether two causes are probably the same: their wordings differ only in single words,
// which may be keys or names.
func (c Cause) Like(d Cause) bool {
	return c.Key == d.Key && Alike(c.Wording, d.Wording)
}

// Alike reports whether two wordings differ only in single words.
func Alike(a, b string) bool { return alike(strings.Fields(a), strings.Fields(b)) }

// LastError returns the wording of the innermost error in the failure's message. A short one, such as
// "EOF", comes with the clauses that wrap it. It returns "" if there is none.
func (f *Failure) LastError() string {
	const fewestWords = 4
	message := strings.TrimPrefix(f.OnFirstReplica().Identity(), f.Place.String()+": ")
	clauses := strings.Split(message, ": ")
	for i := len(clauses) - 1; i > 0; i-- {
		words := wording(strings.Join(clauses[i:], ": "))
		if len(strings.Fields(words))-strings.Count(words, value) >= fewestWords {
			return words
		}
	}
	return ""
}

// Causes is a set of causes, none of which is like another.
type Causes []Cause

// Add adds the cause of f, and reports whether it is new.
func (set *Causes) Add(f Failure) bool {
	c := f.Cause()
	if slices.ContainsFunc(*set, c.Like) {
		return false
	}
	*set = append(*set, c)
	return true
}

func alike(a, b []string) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if len(a) > 0 && len(b) > 0 && startsWithSymptom(a) && startsWithSymptom(b) {
		return false
	} else if len(a) <= 1 && len(b) <= 1 {
		return true
	}
	resumes := func(i, j int) bool { return i < len(a) && j < len(b) && a[i] == b[j] && alike(a[i:], b[j:]) }
	return resumes(1, 1) || resumes(1, 0) || resumes(0, 1)
}

// startsWithSymptom reports whether the first word is a symptom, or names a guarantee.
func startsWithSymptom(words []string) bool {
	return symptom.MatchString(words[0]) || len(words) > 1 && words[1] == "violated"
}

// symptom matches the words that say what went wrong. One in place of another is no mere value.
var symptom = regexp.MustCompile(`(?i)^(abort|busy|cancel|closed|conflict|corrupt|deadlock|denied|dropped|duplicate|empty|eof|` +
	`expired|forbidden|full|invalid|locked|lost|mismatch|missing|overflow|panic|refused|rejected|reordered|repeated|reset|` +
	`stale|stuck|timeout|torn|truncated|unauthorized|unavailable|unreachable)(l?ed|d)?$`)

// Phrasing returns the words that set c apart among the causes that are like it, or "". Keys and names
// take many forms, and vary independently. Words that always change together, and have only two or
// three forms in a sample of failures, belong to different messages.
func (c Cause) Phrasing(sample []Cause) string {
	const enough, mostForms = 6, 3
	words := strings.Fields(c.Wording)
	rows := [][]string{words}
	for _, d := range sample {
		if row := strings.Fields(d.Wording); len(row) == len(words) && alike(words, row) {
			rows = append(rows, row)
		}
	}
	if len(rows) <= enough {
		return ""
	}
	forms := func(i, j int) int {
		seen := map[[2]string]bool{}
		for _, row := range rows {
			seen[[2]string{row[i], row[j]}] = true
		}
		return len(seen)
	}
	var tied []string
	for i := range words {
		n := forms(i, i)
		for j := 0; j < i && 1 < n && n <= mostForms; j++ {
			if words[i] != words[j] && forms(j, j) == n && forms(i, j) == n { // a key may be quoted twice
				tied = append(tied, words[j], words[i])
			}
		}
	}
	return strings.Join(tied, " ")
}
