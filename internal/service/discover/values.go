package discover

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/service"
)

// madeUpKey is valid as hexadecimal, as base64 and as a key of AES.
const madeUpKey = "0123456789abcdef0123456789abNNNN"

// homeDir is the home directory that os/user finds on a simulated host. Every disk has it.
const homeDir = "/root"

// madeUp has values to try for a variable. The first pattern that matches its name applies. NNNN
// stands for a number that no other variable has, so that ports differ and errors tell values apart.
var madeUp = []struct {
	name   *regexp.Regexp
	values []string
}{
	{ending("ENV|ENVIRONMENT|STAGE|PROFILE"), []string{"development", "dev", "local"}},
	{ending("MODE"), []string{"debug", "development", "dev"}},
	{ending("LEVEL"), []string{"info", "0"}},
	{ending("FORMAT"), []string{"json"}},
	{ending("TZ|TIMEZONE|ZONE"), []string{"UTC"}},
	{ending("PORT"), []string{"NNNN", ":NNNN"}},
	{ending("ADDR|ADDRESS|LISTEN|BIND"), []string{":NNNN", "dst@example.com"}},
	{ending("HOST|HOSTNAME|DOMAIN"), []string{"localhost"}},
	{ending("URL|URI|ENDPOINT|ORIGINS?"), []string{"http://example.com"}},
	{ending("EMAIL|FROM|SENDER"), []string{"dst@example.com"}},
	{ending("FILE|CERT|CA|PEM"), []string{}},
	{ending("HOME"), []string{homeDir}},
	{ending("DIR|DIRECTORY|PATH"), []string{"/tmp"}},
	{ending(`TIMEOUT|TTL|INTERVAL|DURATION|EXPIR\w+|LIFETIME|AGE|TIME`), []string{"1h", "60"}},
	{ending(`(MAX|MIN|NUM)_\w+|SIZE|LIMIT|COUNT|COST|CONNS|WORKERS|SECONDS|MINUTES|HOURS|DAYS|DB`), []string{"10"}},
	{ending(`(ENABLE|DISABLE|USE)_\w+|ENABLED|DEBUG|SSL|TLS|SECURE`), []string{"false"}},
	{ending(`\w+`), []string{madeUpKey, "10", madeUpKey + madeUpKey, "false", "1h"}},
}

var (
	configVariable = ending("(CONFIG|CONF|CFG)(_PATH|_FILE)?")
	placeholder    = regexp.MustCompile(`(?i)^(<.*>|\{\{.*\}\}|your[_ -].*|x{3,}|\.\.\.)$`)
	complaint      = regexp.MustCompile(`(?i)requir|missing|not set|unset|must|empty|invalid|error|fail|panic|fatal`)
	wantsValue     = regexp.MustCompile(`(?i)\b(variables?|env|environment|required|set|unset|must|empty|missing|invalid)\b`)
	logLevel       = regexp.MustCompile(`^(DEBUG|INFO|ERROR|FATAL|PANIC)$`)
	mereWarning    = regexp.MustCompile(`(?i)default|warn`)
)

func ending(words string) *regexp.Regexp { return regexp.MustCompile(`(^|_)(` + words + `)$`) }

// withMadeUp returns a description in which some variables have values that suit their names. The
// choices are indexes of those values; a variable with none left is not set.
func (s *Survey) withMadeUp(d service.Description, names []string, choices map[string]int) service.Description {
	d.Variables = slices.DeleteFunc(slices.Clone(d.Variables), func(v service.Variable) bool { return v.Host == "" && slices.Contains(names, v.Name) })
	for _, name := range names {
		var values []string
		if configVariable.MatchString(name) {
			values = s.configPaths()
		}
		for _, m := range madeUp {
			if values == nil && m.name.MatchString(strings.ToUpper(name)) {
				values = m.values
			}
		}
		if n := choices[name]; n < len(values) {
			value := strings.ReplaceAll(values[n], "NNNN", strconv.Itoa(8080+len(d.Variables)))
			d.Variables = append(d.Variables, service.Variable{Name: name, Value: value})
		}
	}
	return d
}

// withExample returns a description with the variables of an example, and values for its placeholders.
func (s *Survey) withExample(d service.Description, e service.Example) service.Description {
	var names []string
	for _, setting := range e.Env {
		if name, value, _ := strings.Cut(setting, "="); placeholder.MatchString(value) && mayMakeUp(d, name) {
			names = append(names, name)
		}
	}
	d.Example = e
	return s.withMadeUp(d, names, nil)
}

// mayMakeUp reports whether a variable is neither the user's nor one that leads to a server.
func mayMakeUp(d service.Description, name string) bool {
	return !isAddress(name) && !d.Sets(name) &&
		!slices.ContainsFunc(d.Variables, func(v service.Variable) bool { return v.Name == name && v.Host != "" })
}

// Complaints returns the variables that the end of a program's output names. There is a list for
// each line, the latest first.
func (s *Survey) Complaints(o *Observation) [][]string {
	var errs, others [][]string // a usage text may name all variables
	for _, line := range slices.Backward(o.lastWords()) {
		switch names := s.variablesIn(line); {
		case names == nil, mereWarning.MatchString(line):
		case complaint.MatchString(line):
			errs = append(errs, names)
		default:
			others = append(others, names)
		}
	}
	if errs == nil {
		return first(others, 3)
	}
	return first(errs, 3)
}

// NamedVariable returns a variable that the end of a program's output names, or "". The search can
// afford to try every complaint, but advice needs evidence that a word is not a version, a file, a
// table or an error code.
func (s *Survey) NamedVariable(o *Observation) string {
	for _, name := range slices.Concat(s.Complaints(o)...) {
		prefixed := slices.ContainsFunc(s.prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		known := s.read[name] || s.required[name] || prefixed && s.described[name]
		printed := slices.ContainsFunc(o.lastWords(), func(line string) bool {
			return strings.Contains(line, name) && (prefixed || wantsValue.MatchString(line))
		})
		if known || printed {
			return name
		}
	}
	return ""
}

// variablesIn returns the variables that a line of output may mean, the most likely first. It may
// have "jwt.secret" for APP_JWT_SECRET.
func (s *Survey) variablesIn(line string) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(printedNames([]string{line}))) {
		compound := strings.Contains(name, "_")
		if !compound && !s.read[name] && !s.required[name] && (!s.literals[name] || logLevel.MatchString(name)) {
			continue
		}
		if !s.mayRead(name) && (!compound || !strings.Contains(line, name)) {
			continue
		}
		names = append(names, name)
		for _, prefix := range last(s.prefixes, 1) {
			if !strings.Contains(line, name) && !strings.HasPrefix(name, prefix) {
				names = slices.Insert(names, 0, prefix+name)
			}
		}
	}
	return names
}

// giveHome sets HOME if that takes the service further. Libraries read the variable, so neither the
// service's source nor its error needs to name it.
func (s *Search) giveHome(o *Observation) *Observation {
	plan := withVariable(o.Plan, service.Variable{Name: "HOME", Value: homeDir})
	if o.Serves() || !s.isNew(o, plan) {
		return nil
	}
	next := s.observe(plan)
	// Without the variable, the service may have found $HOME/.apprc at /.apprc.
	lostCopy := slices.ContainsFunc(plan.Copies, func(c service.Copy) bool { return slices.Contains(next.Missing, homeDir+c.To) })
	if next.Serves() || next.surpasses(o) && !lostCopy {
		return next
	}
	return nil
}

// makeUp sets the variables that a program requires. It tries those that the output names, and
// then all that the source reads, for errors such as `invalid duration ""`.
func (s *Search) makeUp(o *Observation) *Observation {
	if o.Serves() || o.Exit == nil {
		return nil
	}
	for _, names := range s.Survey.Complaints(o) {
		if next := s.tryValues(o, names); next != nil {
			return next
		}
	}
	for _, set := range []map[string]bool{s.Survey.required, s.Survey.read} {
		unset := slices.DeleteFunc(slices.Sorted(maps.Keys(set)), func(name string) bool {
			return o.Plan.Example.Fills(name) || slices.ContainsFunc(o.Plan.Variables, func(v service.Variable) bool { return v.Name == name })
		})
		if next := s.tryValues(o, unset); next != nil {
			return next
		}
	}
	return nil
}

// tryValues returns a run in which values for some variables take the program further, or nil. If the
// program objects to a value, that variable gets its next one.
func (s *Search) tryValues(o *Observation, names []string) *Observation {
	const maxTries = 7
	names = slices.DeleteFunc(names, func(name string) bool { return !mayMakeUp(o.Plan.Description, name) })
	choices := map[string]int{}
	for range maxTries {
		plan := o.Plan
		if plan.Description = s.Survey.withMadeUp(plan.Description, names, choices); !s.isNew(o, plan) {
			break
		}
		next := s.observe(plan)
		if copied := withCopies(next, s.Roots); !slices.Equal(copied.Copies, plan.Copies) { // a value may name a file
			next = s.observe(copied)
		}
		if next.Serves() {
			return next
		}
		refused := s.Survey.refused(next, names)
		if len(refused) == 0 && next.reason() != o.reason() && !o.exceeds(next) || next.exceeds(o) {
			return next
		}
		if len(refused) == 0 {
			refused = names
		}
		for _, name := range refused {
			choices[name]++
		}
	}
	return nil
}

// refused returns those of some variables whose names or values are in the program's last words.
func (s *Survey) refused(o *Observation, names []string) (list []string) {
	output, named := strings.Join(o.lastWords(), "\n"), slices.Concat(s.Complaints(o)...)
	output = strings.ReplaceAll(output, `\"`, `"`) // as in JSON
	for _, v := range o.Plan.Variables {
		quoted := strings.Contains(output, strconv.Quote(v.Value)) || len(v.Value) >= len(madeUpKey) && strings.Contains(output, v.Value)
		if slices.Contains(names, v.Name) && (quoted || slices.Contains(named, v.Name)) {
			list = append(list, v.Name)
		}
	}
	return list
}
