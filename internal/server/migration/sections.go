package migration

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

const (
	ternSeparator = "---- create above / drop below ----"
	ternDisableTx = "---- tern: disable-tx ----"
)

// annotation returns the tool that a line addresses, and the words that follow in lower case.
func annotation(line string) (tool, []string) {
	comment, ok := strings.CutPrefix(strings.TrimSpace(line), "--")
	if !ok {
		return noTool, nil
	}
	comment = strings.ToLower(strings.TrimSpace(strings.TrimLeft(comment, "-")))
	if rest, ok := strings.CutPrefix(comment, "+goose"); ok {
		return goose, strings.Fields(rest)
	}
	if rest, ok := strings.CutPrefix(comment, "+migrate "); ok {
		return sqlMigrate, strings.Fields(rest)
	}
	if rest, ok := strings.CutPrefix(comment, "migrate:"); ok {
		if words := strings.Fields(rest); len(words) > 0 && (words[0] == "up" || words[0] == "down") {
			return dbmate, words
		}
	}
	return noTool, nil
}

// annotatedFor returns the tool whose annotations text has.
func annotatedFor(text string) tool {
	includes := false
	for line := range strings.Lines(text) {
		if t, _ := annotation(line); t != noTool {
			return t
		}
		// Other templates may be data, such as the text of an email.
		includes = includes || strings.Contains(line, "{{") && strings.Contains(line, `template "`) && strings.Contains(line, `.sql"`)
	}
	if includes || strings.Contains(text, ternSeparator) || strings.Contains(text, ternDisableTx) {
		return tern
	}
	for _, name := range []string{"checkpoint", "txmode", "delimiter", "txtar"} {
		if _, found := atlasDirective(text, name); found {
			return atlas
		}
	}
	return noTool
}

// readFile appends the steps of a file.
func (r *reader) readFile(f file, t tool) error {
	switch own := annotatedFor(f.text); {
	case own == goose || own == sqlMigrate || own == dbmate:
		return r.readSections(f, own)
	case own == tern && t != golangMigrate || t == tern:
		return r.readTern(f)
	case t == atlas:
		return r.readAtlas(f)
	case t == golangMigrate:
		// With its option x-multi-statement, the tool sends each statement by itself.
		if sql := r.dialect.scan(Query{1, f.text}); sql.prefersAutocommit() {
			r.add(f.name, oneByOne, entire(f.text))
		} else {
			r.add(f.name, oneRequest, entire(f.text))
		}
		return nil
	}
	if line := unknownDownMarker(f.text); line != "" {
		return refuse(f.name, "%q seems to start a down section, but is no annotation of goose, sql-migrate, dbmate or tern", line)
	}
	r.add(f.name, byClient, entire(f.text))
	return nil
}

// unknownDownMarker returns a comment such as "-- Down" that SQL follows, or "".
func unknownDownMarker(text string) string {
	offset := 0
	for line := range strings.Lines(text) {
		offset += len(line)
		if line = strings.TrimSpace(line); !strings.HasPrefix(line, "--") && !strings.HasPrefix(line, "#") {
			continue
		}
		words := strings.FieldsFunc(strings.ToLower(line), func(c rune) bool { return !unicode.IsLetter(c) })
		words = slices.DeleteFunc(words, func(w string) bool { return w == "migrate" || w == "migration" || w == "goose" })
		if slices.Contains([]string{"down", "downs", "undo", "create above drop below"}, strings.Join(words, " ")) && !blank(text[offset:]) {
			return line
		}
	}
	return ""
}

// A section is the SQL that follows an up annotation.
type section struct {
	parts         []part
	noTransaction bool
}

// sections is the state of readSections.
type sections struct {
	tool          tool
	all           []section // the first holds what precedes the first up annotation
	down          bool
	statement     bool // between StatementBegin and StatementEnd
	substitute    bool // between ENVSUB ON and ENVSUB OFF
	noTransaction bool // for the whole file
}

// readSections appends the steps of a file for goose, sql-migrate or dbmate.
func (r *reader) readSections(f file, t tool) error {
	s := sections{tool: t, all: make([]section, 1)}
	var pending strings.Builder
	first, n := 1, 0
	flush := func() {
		if last := &s.all[len(s.all)-1]; !s.down {
			last.parts = append(last.parts, part{Query{first, pending.String()}, s.statement})
		}
		pending.Reset()
		first = n + 1
	}
	for line := range strings.Lines(f.text) {
		n++
		if addressed, words := annotation(line); addressed == t {
			if flush(); !s.annotate(words) {
				return refuse(f.name, "line %d: %s does not allow %q here", n, t, strings.TrimSpace(line))
			}
			continue
		}
		if s.substitute && !s.down && strings.Contains(line, "$") && !blank(line) {
			return refuse(f.name, "line %d depends on the environment, through ENVSUB", n)
		}
		if rest, crlf := strings.CutSuffix(line, "\r\n"); crlf && t != dbmate { // the others read lines
			line = rest + "\n"
		}
		pending.WriteString(line)
	}
	if flush(); s.statement && !s.down {
		return refuse(f.name, "expected StatementEnd after StatementBegin, found the end of the file")
	}
	if len(s.all) > 1 {
		if t != sqlMigrate && len(r.dialect.scan(Query{1, join(s.all[0].parts)}).statements) > 0 {
			return refuse(f.name, "it has SQL before its up annotation, which %s does not allow", t)
		}
		s.all = s.all[1:]
	}
	for _, up := range s.all {
		switch {
		case !s.noTransaction && !up.noTransaction:
			r.add(f.name, inTransaction, up.parts...)
		case t == dbmate && !r.refusesTransaction(join(up.parts)):
			r.add(f.name, oneRequest, up.parts...)
		default:
			r.add(f.name, oneByOne, up.parts...)
		}
	}
	return nil
}

func (r *reader) refusesTransaction(text string) bool {
	return r.dialect.scan(Query{1, text}).refusesTransaction
}

// annotate applies an annotation, and reports whether the tool allows it.
func (s *sections) annotate(words []string) bool {
	command := strings.Join(words, " ")
	if s.tool != goose && len(words) > 0 {
		command = words[0] // options follow
	}
	switch command {
	case "up":
		noTransaction := slices.Contains(words, "transaction:false") || slices.Contains(words, "notransaction")
		s.all, s.down = append(s.all, section{noTransaction: noTransaction}), false
		return s.tool != goose || len(s.all) == 2
	case "down":
		s.down = true
		return !s.statement
	case "statementbegin", "statementend":
		s.statement = command == "statementbegin"
	case "no transaction":
		s.noTransaction = true
	case "envsub on", "envsub off":
		s.substitute = command == "envsub on"
	default:
		return s.tool != goose
	}
	return true
}

// readTern appends the steps of a file for tern, which is a Go template.
func (r *reader) readTern(f file) error {
	up, _, _ := strings.Cut(f.text, ternSeparator)
	if strings.Contains(strings.ToLower(strings.Join(strings.Fields(up), " ")), strings.Trim(ternSeparator, "- ")) {
		return refuse(f.name, "expected exactly %q before the down section, found another spelling", ternSeparator)
	}
	up, err := r.include(f.name, up, 0)
	if err != nil {
		return err
	}
	if strings.Contains(up, ternDisableTx) {
		r.add(f.name, oneByOne, entire(up))
	} else {
		r.add(f.name, inTransaction, entire(up))
	}
	r.reset(f.name, "RESET ALL")
	return nil
}

// include expands the actions of a template that need no data: comments, and shared files.
func (r *reader) include(name, text string, depth int) (string, error) {
	const maxDepth = 10
	before, action, found := strings.Cut(text, "{{")
	if !found {
		return text, nil
	}
	m := regexp.MustCompile(`^(-\s)?\s*(?:template\s+"([^"]+)"(?:\s+\.)?|/\*(?s:.*?)\*/)\s*?(\s-)?}}`).FindStringSubmatch(action)
	if m == nil || depth > maxDepth {
		return "", refuse(name, "only tern can expand the template at %q", "{{"+strings.TrimSpace(action[:through(action, "\n")]))
	}
	var shared string
	after, err := r.include(name, action[len(m[0]):], depth)
	if err == nil && m[2] != "" {
		if shared, err = r.text(m[2]); err != nil {
			return "", refuse(name, "%v", err)
		}
		shared, err = r.include(name, shared, depth+1)
	}
	if m[1] != "" {
		before = strings.TrimRightFunc(before, unicode.IsSpace)
	}
	if m[3] != "" {
		after = strings.TrimLeftFunc(after, unicode.IsSpace)
	}
	return before + shared + after, err
}

// atlasDirective returns the argument of a directive among the comments that text starts with.
func atlasDirective(text, name string) (argument string, found bool) {
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, "--") && !strings.HasPrefix(line, "#") {
			break
		}
		if directive, argument, _ := strings.Cut(strings.TrimSpace(strings.TrimLeft(line, "-#")), " "); directive == "atlas:"+name {
			return strings.TrimSpace(argument), true
		}
	}
	return "", false
}

// readAtlas appends the steps of a file for Atlas.
func (r *reader) readAtlas(f file) error {
	if _, found := atlasDirective(f.text, "txtar"); found {
		return refuse(f.name, "expected SQL, found an archive of checks and statements")
	}
	parts := []part{entire(f.text)}
	if delimiter, _ := atlasDirective(f.text, "delimiter"); delimiter != "" {
		delimiter = strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t").Replace(delimiter)
		_, body, _ := strings.Cut(f.text, "\n")
		parts = nil
		line := 2
		for statement := range strings.SplitSeq(body, delimiter) {
			parts = append(parts, part{Query{line, statement}, true})
			line += strings.Count(statement+delimiter, "\n")
		}
	}
	// The flag --tx-mode none has the effect of the directive.
	if txmode, _ := atlasDirective(f.text, "txmode"); txmode == "none" || txmode == "" && r.refusesTransaction(f.text) {
		r.add(f.name, oneByOne, parts...)
	} else {
		r.add(f.name, inTransaction, parts...)
	}
	return nil
}
