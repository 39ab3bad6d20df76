package secret

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dotenv"
	"github.com/dstkit/dst/internal/base/text"
)

// settingsExtensions leave out source code, in which "token = next()" is no secret.
var settingsExtensions = strings.Fields(".cfg .cnf .conf .config .hcl .ini .json .key .pem .properties .toml .txt .yaml .yml")

// holdsSettings reports whether a file may have a program's own settings. Examples are public.
func holdsSettings(name string, size int64) bool {
	const maxSize = 64 << 10
	extension := filepath.Ext(name)
	if size > maxSize || slices.Contains(dotenv.ExampleWords, strings.TrimPrefix(extension, ".")) {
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
		data, _ := text.Normalize([]byte(in.value))
		list, _ = dotenv.Parse(in.name, string(data)) // the valid lines remain
		return list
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
