package secret

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// settingsExtensions leave out source code, in which "token = next()" is no secret.
var settingsExtensions = strings.Fields(".cfg .cnf .conf .config .hcl .ini .json .key .pem .properties .toml .txt .yaml .yml")

// ExampleWords mark a file as a public example of another, as in config.example.yaml. The most usual
// come first.
var ExampleWords = []string{"example", "sample", "dist", "template", "tmpl", "tpl", "default", "defaults"}

const maxSettings = 64 << 10 // bytes

// holdsSettings reports whether a file may have a program's own settings. Examples are public.
func holdsSettings(name string, size int64) bool {
	extension := filepath.Ext(name)
	if size > maxSettings || slices.Contains(ExampleWords, strings.TrimPrefix(extension, ".")) {
		return false
	}
	lacksExtension := extension == "" || extension == name
	return isDotenv(name) || lacksExtension || slices.Contains(settingsExtensions, extension)
}

func isDotenv(name string) bool {
	return strings.HasPrefix(name, ".env") || strings.HasSuffix(name, ".env")
}

var (
	// setting matches a name and its value in YAML, JSON, TOML and the like.
	setting      = regexp.MustCompile(`([\w.-]+)["']?[ \t]*[:=][ \t]*(?:"([^"]*)"|'([^']*)'|([^\s"'\[{]\S*))`)
	nameBreak    = regexp.MustCompile(`([a-z\d])([A-Z])|\W`)
	passwordName = regexp.MustCompile(`(?i)passw|secret`)
)

// variables returns the parts of an input that may have secrets, as NAME=value.
func (in input) variables() (list []string) {
	switch {
	case in.kind == variable:
		return []string{in.name + "=" + in.value}
	case in.kind == argument && (!strings.Contains(in.value, " ") || namesCredential(variableName(in.name))):
		return asVariable(in.name, in.value)
	case in.kind == file && isDotenv(in.name):
		return assignments(in.value)
	}
	content := strings.TrimSpace(in.value)
	isPrivateKey := strings.HasPrefix(content, "-----BEGIN") && strings.Contains(content, "PRIVATE KEY-----")
	isOneValue := !strings.ContainsAny(content, " \n") && namesCredential(variableName(in.name))
	if isPrivateKey || isOneValue {
		return asVariable(in.name, content)
	}
	// Files and scripts also have data, so a value that only looks random does not count.
	for _, match := range setting.FindAllStringSubmatch(content, -1) {
		name, value := match[1], match[2]+match[3]+match[4]
		if namesCredential(variableName(name)) || password.MatchString(value) {
			list = append(list, asVariable(name, value)...)
		}
	}
	return list
}

// assignment matches a name and its value in a file of variables.
var assignment = regexp.MustCompile(`(?m)^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[:=][ \t]*` +
	`(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|(.*?)[ \t]*(?:[ \t]#.*)?$)`)

// assignments returns the values that a program may take from a file of variables. The program has its
// own parser, so each value counts as written, without its escapes, and with its references replaced.
func assignments(content string) (list []string) {
	unescaper := strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t", `\\`, `\`, `\"`, `"`, `\'`, `'`, `\$`, "$", "$$", "$")
	earlier := map[string]string{}
	resolve := func(reference string) string {
		name, fallback, _ := strings.Cut(reference, "-")
		return cmp.Or(earlier[strings.TrimSuffix(name, ":")], fallback)
	}
	data, _ := text.Normalize([]byte(content)) // programs do not read UTF-16 either
	for _, match := range assignment.FindAllStringSubmatch(string(data), -1) {
		name, written := match[1], match[2]+match[3]+match[4]
		plain := unescaper.Replace(written)
		earlier[name] = text.Shorten(os.Expand(plain, resolve), maxSettings) // each line may double it
		for _, value := range slices.Compact([]string{written, plain, earlier[name]}) {
			list = append(list, name+"="+value)
		}
	}
	return list
}

// asVariable returns a flag or a setting as a variable, unless it is plainly no secret. Unlike that of
// a variable, a name such as "key" is often about data.
func asVariable(name, value string) []string {
	isName := isReadable(value) && value == strings.ToLower(value)
	if isName && !passwordName.MatchString(name) || strings.HasPrefix(value, "${") {
		return nil
	}
	return []string{variableName(name) + "=" + value}
}

// variableName turns names such as api-key and apiKey into API_KEY.
func variableName(name string) string {
	return strings.ToUpper(strings.TrimLeft(nameBreak.ReplaceAllString(name, "${1}_$2"), "_"))
}
