package secret

import (
	"cmp"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
)

// word matches one part of a readable name, as in eu-west-1, en_US or parseTime.
const word = `(\pL\p{Ll}{0,14}([A-Z][a-z]{2,})*\d{0,2}|[A-Z]{1,5}|\d{1,4})`

var (
	credentialName = regexp.MustCompile(`(?i)passw|secret|` +
		`(pass|phrase|pwd?|token|key|salt|credential|auth|authorization|sig|signature)s?([_\d]|$)`)
	settingName = regexp.MustCompile(`(?i)_(file|dir|name|user|header|prefix|type|mode|method|` +
		`provider|issuer|host|addr|ttl|timeout|expiry)$`)

	password = regexp.MustCompile(`(?:^|://)[^\s:/@]*:([^\s/]\S*?)@[^\s@,]*(?:$|[\s,])`)
	option   = regexp.MustCompile(`(\w+)(?:=|":\s*)('[^']*'|"[^"]*"|[^\s&;{]+)`)
	hookPath = regexp.MustCompile(`(?i)hook[^=]*=https?://[^/]+/([^/?]+/[^?]+)`)
	account  = regexp.MustCompile(`(?m)(?:(?i:user|name|db|database)=|//)([a-z_]{1,15})(?:$|[ :])`)

	token    = regexp.MustCompile(`[^\s:/.,;=&@?"'(){}\[\]\\]{8,}`)
	readable = regexp.MustCompile(`^(-*` + word + `([_-]` + word + `){0,2}|\d{1,10}|(\d+[hms]+)+)$`)
	common   = regexp.MustCompile(`(?i)^(postgres(ql)?|mariadb|password|secret|example|default|` +
		`localhost|testing|production|development|(en|dis)abled|required|serializable|utf8mb4\w*)$`)
)

// secretsOf returns the parts of a variable's value that may be secret.
func secretsOf(name, value string) []string {
	_, err := os.Stat(value)
	if err == nil { // reports need their file names
		return nil
	}
	parts := slices.DeleteFunc(token.FindAllString(value, -1), isReadable)

	// The host of a URL stays visible, since it explains a finding.
	isURL := strings.Contains(value, "://")
	if !isURL && (len(parts) > 0 || namesCredential(name)) {
		parts = append(parts, value)
		parts = append(parts, strings.Split(value, "\n")...) // logs indent each line
		parts = append(parts, strings.Split(value, ",")...)
	}
	for _, match := range option.FindAllStringSubmatch(value, -1) {
		if namesCredential(match[1]) {
			parts = append(parts, strings.Trim(match[2], `'"`))
		}
	}
	return slices.Concat(parts, captures(password, value), captures(hookPath, name+"="+value))
}

func namesCredential(name string) bool {
	return credentialName.MatchString(name) && !settingName.MatchString(name)
}

func isReadable(s string) bool { return readable.MatchString(s) || common.MatchString(s) }

// captures returns the first group of each match.
func captures(re *regexp.Regexp, s string) (list []string) {
	for _, match := range re.FindAllStringSubmatch(s, -1) {
		list = append(list, match[1])
	}
	return list
}

// unescaped returns s without percent encoding, if it has any.
func unescaped(s string) string {
	decoded, _ := url.PathUnescape(s) // "" if s is not valid
	return cmp.Or(decoded, s)
}
