package simpostgres

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/postgres"
)

// initial is the name of the superuser and the database that initdb creates.
const initial = "postgres"

// A catalog holds the roles and databases of Options.
type catalog struct {
	user, database string
	passwords      map[string]string // of all roles; "" for a trusted one
	owners         map[string]string // of all databases
}

func newCatalog(opts Options) (catalog, error) {
	c := catalog{user: cmp.Or(opts.User, initial), database: cmp.Or(opts.Database, initial)}
	c.passwords, c.owners = map[string]string{c.user: opts.Password}, map[string]string{c.database: c.user}
	if _, found := opts.Roles[c.user]; found {
		return c, fmt.Errorf("expected other roles than the superuser in Roles, found %q; use Password for it, or set User", c.user)
	}
	maps.Copy(c.passwords, opts.Roles)
	for _, role := range slices.Sorted(maps.Keys(c.passwords)) {
		password := c.passwords[role]
		if err := checkName("role", role); err != nil {
			return c, err
		} else if !isText(password) {
			return c, fmt.Errorf("expected UTF-8 text as the password of role %q, found %q", role, password)
		} else if password != "" && (strings.ContainsAny(role, "\r\n") || role[0] == '/') {
			return c, fmt.Errorf("pg_hba.conf cannot name the role %q; remove its line break or leading slash", role)
		}
	}
	for name, owner := range opts.Databases {
		c.owners[name] = cmp.Or(owner, c.user)
	}
	for _, name := range slices.Sorted(maps.Keys(c.owners)) {
		if err := checkName("database", name); err != nil {
			return c, err
		} else if _, found := c.passwords[c.owners[name]]; !found {
			return c, fmt.Errorf("expected User or one of Roles as the owner of database %q, found %q", name, c.owners[name])
		}
	}
	return c, nil
}

func isText(s string) bool { return utf8.ValidString(s) && !strings.Contains(s, "\x00") }

func checkName(kind, name string) error {
	const longest = 63 // the server would truncate a longer one
	if name == "" || len(name) > longest || !isText(name) {
		return fmt.Errorf("expected 1 to %d bytes of UTF-8 text as the name of a %s, found %q", longest, kind, name)
	}
	return nil
}

// statements returns the SQL that creates the catalog, once the superuser has its name.
func (c catalog) statements() (sql []string) {
	for _, role := range slices.Sorted(maps.Keys(c.passwords)) {
		if role != c.user {
			sql = append(sql, "CREATE ROLE "+postgres.Identifier(role)+" LOGIN")
		}
		if password := c.passwords[role]; password != "" {
			sql = append(sql, "ALTER ROLE "+postgres.Identifier(role)+" PASSWORD "+postgres.Literal(password))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.owners)) {
		if owner := postgres.Identifier(c.owners[name]); name != initial {
			sql = append(sql, "CREATE DATABASE "+postgres.Identifier(name)+" OWNER "+owner)
		} else if c.owners[name] != c.user {
			sql = append(sql, "ALTER DATABASE "+initial+" OWNER TO "+owner)
		}
	}
	return sql
}

// hba returns pg_hba.conf. The method md5 uses SCRAM unless the password is stored as an MD5 hash.
func (c catalog) hba() string {
	var b strings.Builder
	fmt.Fprintf(&b, "host all all %s/32 trust\n", server.AdminAddr)
	for _, role := range slices.Sorted(maps.Keys(c.passwords)) {
		if c.passwords[role] != "" {
			fmt.Fprintf(&b, "host all,replication %s all md5\nlocal all,replication %[1]s md5\n", postgres.Identifier(role))
		}
	}
	return b.String() + "host all,replication all all trust\nlocal all,replication all trust\n"
}
