package customary

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

// An Address is what a client needs to log in to a server.
type Address struct {
	Kind                     Server
	Host                     string
	Port                     uint16
	User, Password, Database string
}

// Local reports whether the address names the client's own machine.
func (a Address) Local() bool {
	return a.Host == "" || a.Host == "localhost" || a.Host == "::1" || a.Host == "0.0.0.0" || strings.HasPrefix(a.Host, "127.")
}

// A Part is the form in which a variable holds an [Address], or the field that it holds.
type Part int

// The parts.
const (
	URL      Part = iota + 1
	DSN           // for MySQL, in the syntax of github.com/go-sql-driver/mysql; otherwise the URL
	HostPort      // "localhost:6379"
	Host
	Port
	User
	Password
	Database
)

// Value returns a part of the address. A URL or a DSN turns TLS off.
func (a Address) Value(p Part) string {
	hostPort := fmt.Sprint(a.Host, ":", a.Port)
	if strings.Contains(a.Host, ":") {
		hostPort = fmt.Sprint("[", a.Host, "]:", a.Port)
	}
	switch p {
	case HostPort:
		return hostPort
	case Host:
		return a.Host
	case Port:
		return fmt.Sprint(a.Port)
	case User:
		return a.User
	case Password:
		return a.Password
	case Database:
		return a.Database
	}
	if a.Kind == MySQL && p == DSN {
		return fmt.Sprintf("%s@tcp(%s)/%s?parseTime=true&multiStatements=true",
			strings.TrimSuffix(a.User+":"+a.Password, ":"), hostPort, url.PathEscape(a.Database))
	}
	u := url.URL{Scheme: string(a.Kind), Host: hostPort}
	if a.Password != "" {
		u.User = url.UserPassword(a.User, a.Password)
	} else if a.User != "" {
		u.User = url.User(a.User)
	}
	if a.Database != "" {
		u.Path, u.RawPath = "/"+a.Database, "/"+url.PathEscape(a.Database)
	}
	if a.Kind == Postgres {
		u.RawQuery = "sslmode=disable"
	}
	return u.String()
}

var (
	mysqlDSN = regexp.MustCompile(`^(?:mysql://)?(?:([^:]*)(?::(.*))?@)?tcp\(([^)]*)\)/([^?]*)`)
	keyword  = regexp.MustCompile(`(?:^|\s)(host|port|user|password|dbname|database)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|(\S*))`)
	escape   = regexp.MustCompile(`\\(.)`)
)

// Parse reads a URL, a DSN of the MySQL driver, or the keywords and values of PostgreSQL's clients.
// A missing port is the usual one.
func Parse(value string) (a Address, ok bool) {
	var port string
	if m := mysqlDSN.FindStringSubmatch(value); m != nil {
		u := url.URL{Host: m[3]}
		database, _ := url.PathUnescape(m[4]) // the driver rejects a bad escape
		a, port = Address{MySQL, u.Hostname(), 0, m[1], m[2], database}, u.Port()
	} else if u, err := url.Parse(value); err == nil && u.Opaque == "" && Named(u.Scheme) != "" {
		password, _ := u.User.Password()
		a, port = Address{Named(u.Scheme), u.Hostname(), 0, u.User.Username(), password, strings.TrimPrefix(u.Path, "/")}, u.Port()
	} else {
		fields := map[string]string{}
		for _, m := range keyword.FindAllStringSubmatch(value, -1) {
			fields[m[1]] = escape.ReplaceAllString(m[2]+m[3], "$1")
		}
		database := cmp.Or(fields["dbname"], fields["database"])
		if database == "" && (fields["host"] == "" || fields["user"] == "") {
			return Address{}, false
		}
		a, port = Address{Postgres, fields["host"], 0, fields["user"], fields["password"], database}, fields["port"]
	}
	n, err := strconv.ParseUint(cmp.Or(port, fmt.Sprint(a.Kind.Port())), 10, 16)
	a.Port = uint16(n)
	return a, err == nil && n > 0
}
