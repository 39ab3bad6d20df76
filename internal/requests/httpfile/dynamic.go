package httpfile

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/textfile/dotenv"
)

// epoch is the time at which a simulation starts.
var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

var (
	argument = regexp.MustCompile(`"[^"]*"|'[^']*'|[^\s(),]+`)

	alphabets = map[string]string{
		"$random.alphabetic":   "abcdefghijklmnopqrstuvwxyz",
		"$random.alphanumeric": "abcdefghijklmnopqrstuvwxyz0123456789",
		"$random.hexadecimal":  "0123456789abcdef",
	}
	// dateToken matches text in brackets, or a field of a Day.js or .NET date format.
	dateToken = regexp.MustCompile(`rfc1123|iso8601|\[[^\]]*\]|YYYY|yyyy|YY|M{1,4}|DD?|d{2,4}|HH?|hh?|mm?|ss?|SSS|[Aa]|ZZ?`)
	layouts   = map[string]string{
		"rfc1123": http.TimeFormat, "iso8601": "2006-01-02T15:04:05.000Z",
		"YYYY": "2006", "yyyy": "2006", "YY": "06", "MMMM": "January", "MMM": "Jan", "MM": "01", "M": "1",
		"DD": "02", "dd": "02", "D": "2", "dddd": "Monday", "ddd": "Mon",
		"HH": "15", "hh": "03", "h": "3", "mm": "04", "m": "4", "ss": "05", "s": "5",
		"A": "PM", "a": "pm", "ZZ": "-0700", "Z": "-07:00",
	}
	units = map[string]time.Duration{"ms": time.Millisecond, "s": time.Second, "m": time.Minute, "h": time.Hour, "d": 24 * time.Hour, "w": 7 * 24 * time.Hour}
)

// dynamic evaluates a variable such as "$randomInt 1 10" or "$random.integer(1, 10)". Random values
// depend only on the request's position and on the occurrence. Each request is a second later than
// the previous one, since timestamps often serve as unique names.
func (b *binder) dynamic(call string) (string, error) {
	words := argument.FindAllString(strings.Replace(call, "$env.", "$processEnv ", 1), -1)
	name, args := words[0], words[1:]
	b.draws++
	seed := sha256.Sum256(fmt.Append(nil, b.position, b.draws))
	now := epoch.Add(time.Duration(b.position) * time.Second)
	switch name {
	case "$guid", "$uuid", "$random.uuid":
		seed[6], seed[8] = seed[6]&0x0f|0x40, seed[8]&0x3f|0x80 // version 4
		return fmt.Sprintf("%x-%x-%x-%x-%x", seed[:4], seed[4:6], seed[6:8], seed[8:10], seed[10:16]), nil
	case "$random.email":
		return fmt.Sprintf("user%x@example.com", seed[:4]), nil
	case "$randomInt", "$random.integer":
		if low, high := integer(args, 0, 0), integer(args, 1, 1000); low < high && len(args)%2 == 0 {
			return strconv.Itoa(low + int(binary.BigEndian.Uint64(seed[:])%uint64(high-low))), nil
		}
	case "$random.alphabetic", "$random.alphanumeric", "$random.hexadecimal":
		if n := integer(args, 0, 0); n > 0 && n <= MaxSize {
			random, letters := rand.NewChaCha8(seed), make([]byte, n)
			for i := range letters {
				letters[i] = alphabets[name][random.Uint64()%uint64(len(alphabets[name]))]
			}
			return string(letters), nil
		}
	case "$isoTimestamp":
		return formatDate(now, "iso8601"), nil
	case "$timestamp":
		if t, ok := shift(now, args); ok {
			return strconv.FormatInt(t.Unix(), 10), nil
		}
	case "$datetime", "$localDatetime":
		if t, ok := shift(now, args[min(1, len(args)):]); ok && len(args) > 0 {
			return formatDate(t, strings.Trim(args[0], `"'`)), nil
		}
	case "$processEnv", "$dotenv":
		return b.file.getenv(name, strings.Join(args, " "))
	case "$base64":
		if data, err := base64.StdEncoding.DecodeString(strings.Join(args, "")); err == nil {
			return string(data), nil
		}
	}
	return "", expected("a dynamic variable such as $uuid, $randomInt 1 10 or $datetime iso8601 1 d", excerpt(call), "write a fixed value instead; "+escapeBraces)
}

// formatDate formats each field separately, since a Go layout cannot contain literal digits.
func formatDate(t time.Time, format string) string {
	return dateToken.ReplaceAllStringFunc(format, func(token string) string {
		switch {
		case token[0] == '[':
			return token[1 : len(token)-1]
		case token == "H":
			return strconv.Itoa(t.Hour())
		case token == "SSS":
			return t.Format(".000")[1:]
		}
		return t.Format(layouts[token])
	})
}

// integer returns an optional argument.
func integer(args []string, i, fallback int) int {
	if i >= len(args) {
		return fallback
	}
	n, _ := strconv.Atoi(args[i])
	return n
}

// shift adds an optional offset such as "-3 h" to t.
func shift(t time.Time, args []string) (shifted time.Time, ok bool) {
	if len(args) != 2 {
		return t, len(args) == 0
	}
	n, err := strconv.Atoi(args[0])
	if months := map[string]int{"M": 1, "y": 12}[args[1]]; months > 0 {
		return t.AddDate(0, n*months, 0), err == nil
	}
	return t.Add(time.Duration(n) * units[args[1]]), err == nil && units[args[1]] > 0
}

func (f *File) getenv(source, name string) (string, error) {
	if strings.HasPrefix(name, "%") { // the editor's environment has the actual name
		name = cmp.Or(f.environment[name[1:]], name[1:])
	}
	env, place := os.Environ(), "the environment"
	var err error
	if source == "$dotenv" {
		place = f.nearest(".env")
		env, err = dotenv.Read(place)
	}
	for _, entry := range env {
		if value, ok := strings.CutPrefix(entry, name+"="); ok {
			return value, nil
		}
	}
	if source != "$dotenv" && rerun.SetOutside(name) {
		return "", expected(name+" in the container", "it only outside", "add -env "+name)
	}
	found := "no such variable"
	switch {
	case errors.Is(err, fs.ErrNotExist):
		found = "no such file"
	case err != nil:
		return "", err
	}
	return "", expected(name+" in "+place, found, "set it there, or write a fixed value")
}
