//go:build linux

package entrypoint

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/kernel/installed"
)

func TestLookup(t *testing.T) {
	for reference, want := range map[string]string{
		"postgres":                                     "PostgreSQL ",
		"docker.io/postgres:16-alpine":                 "PostgreSQL 16-alpine",
		"index.docker.io/library/mysql:8@sha256:0a":    "MySQL 8",
		"public.ecr.aws/docker/library/redis@sha256:0": "Redis ",
		"localhost:5000/mariadb":                       "MariaDB ",
		"registry.example:5000/team/proxy/redis:7":     "Redis 7",
		"valkey/valkey:8":                              "Valkey 8",
		"valkey/redis":                                 "",
		"someone/postgres":                             "",
		"docker.io/someone/postgres":                   "",
		"public.ecr.aws/bitnami/redis":                 "",
		"postgis/postgis:16":                           "",
		"mongo":                                        "",
		"":                                             "",
	} {
		var got string
		if im, ok := Lookup(reference); ok {
			got = im.product + " " + im.Tag
		}
		if got != want {
			t.Errorf("Lookup(%q) = %q, want %q", reference, got, want)
		}
	}
}

func TestChoose(t *testing.T) {
	for _, c := range []struct{ image, installed, want string }{
		{"postgres:15-alpine", "PostgreSQL 18.6,PostgreSQL 15.18", "15.18"},
		{"postgres:16.2", "PostgreSQL 15.18,PostgreSQL 18.6,PostgreSQL 17.1", "17.1"},
		{"postgres:19", "PostgreSQL 15.18,PostgreSQL 18.6", "18.6"},
		{"postgres:alpine", "PostgreSQL 15.18,PostgreSQL 18.6", "18.6"},
		{"mysql:8.0.36", "MariaDB 10.11.19,MySQL 9.6.0,MySQL 8.4.2", "8.4.2"},
		{"mysql:8", "MariaDB 10.11.19,MariaDB 11.4.1", "MariaDB 10.11.19"},
		{"mariadb:11", "MySQL 9.6.0,MariaDB 10.11.19", "10.11.19"},
		{"redis:9", "Valkey 9.1.0,Redis 7.0.15", "7.0.15"},
	} {
		var found []Installation
		for text := range strings.SplitSeq(c.installed, ",") {
			product, version, _ := strings.Cut(text, " ")
			found = append(found, Installation{Product: product, Version: version})
		}
		im, _ := Lookup(c.image)
		if got := im.Describe(im.choose(found)); got != c.want {
			t.Errorf("%s with %s runs as %s, want %s", c.image, c.installed, got, c.want)
		}
	}
}

// Debian's redis-server is a link to a program that acts by the name that it is run under.
func TestFindThroughLinks(t *testing.T) {
	const multicall = "#!/bin/sh\ncase $0 in */redis-server) echo 'Redis server v=99.0.1';; *) echo 'redis-check-rdb 99.0.1';; esac\n"
	for _, c := range []struct {
		name, image, file, text string
		links                   [][2]string // from, to
		want                    string
	}{
		{"acts by its name", "redis:99", "path/redis-check-rdb", multicall,
			[][2]string{{"path/redis-server", "redis-check-rdb"}}, "path/redis-server"},
		{"behind another link", "redis:99", "bin/redis-check-rdb", multicall,
			[][2]string{{"path/redis-server", "../bin/redis-server"}, {"bin/redis-server", "redis-check-rdb"}}, "bin/redis-server"},
		{"linked from elsewhere", "redis:99", "bin/redis-check-rdb", multicall,
			[][2]string{{"path/redis-server", "../bin/redis-check-rdb"}}, "path/redis-server"},
		{"beside its tools", "postgres:99", "bin/postgres", "#!/bin/sh\necho 'postgres (PostgreSQL) 99.1'\n",
			[][2]string{{"path/postgres", "../bin/postgres"}}, "bin/postgres"},
		{"under its other name", "mariadb:99", "bin/mariadbd", "#!/bin/sh\necho 'mariadbd  Ver 99.1.1-MariaDB'\n",
			[][2]string{{"path/mysqld", "../bin/mariadbd"}}, "bin/mariadbd"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, err := filepath.EvalSymlinks(t.TempDir())
			err = errors.Join(err, os.Mkdir(dir+"/path", 0o755), os.Mkdir(dir+"/bin", 0o755),
				os.WriteFile(filepath.Join(dir, c.file), []byte(c.text), 0o755))
			for _, link := range c.links {
				err = errors.Join(err, os.Symlink(link[1], filepath.Join(dir, link[0])))
			}
			if err != nil {
				t.Fatal(err)
			}
			t.Setenv(installed.PathVariable, dir+"/path")
			im, _ := Lookup(c.image)
			if in, err := im.Find(); err != nil || in.Program != filepath.Join(dir, c.want) {
				t.Errorf("Find() = %s, %v; want %s", in.Program, err, c.want)
			}
		})
	}
}

func TestRedisReadyLine(t *testing.T) {
	const (
		prefix = "1:M 01 Jan 2000 00:00:00.000 * "
		ready  = "Ready to accept connections"
		socket = "The server is now ready to accept connections at /tmp/redis.sock"
	)
	for _, c := range []struct {
		image, config string
		printed, want []string
	}{
		{"redis:7.4-alpine", "", []string{ready}, []string{ready + " tcp"}},
		{"redis:7", "", []string{ready}, []string{ready + " tcp"}},
		{"redis", "", []string{ready + " tcp"}, []string{ready + " tcp"}},
		{"valkey/valkey:8", "", []string{ready, socket}, []string{ready + " tcp", ready + " unix"}},
		{"redis:8", "--port 0 --tls-port 6379", []string{ready}, []string{ready + " tls"}},
		{"redis:8", "port 0\ntls-port 6380\n --port 6379", []string{ready}, []string{ready + " tcp", ready + " tls"}},
		{"redis:7.0.15", "", []string{ready, socket}, []string{ready, socket}},
		{"redis:6", "", []string{ready + " tcp", ready + " tls"}, []string{ready}},
		{"redis:3.2", "--port 7000", []string{ready}, []string{"The server is now ready to accept connections on port 7000"}},
		{"redis:7", "", []string{"DB saved on disk"}, []string{"DB saved on disk"}},
	} {
		im, _ := Lookup(c.image)
		rewrite, got, want := im.redisRewrite(c.config), "", ""
		for _, text := range c.printed {
			got += string(rewrite([]byte(prefix + text + "\n")))
		}
		for _, text := range c.want {
			want += prefix + text + "\n"
		}
		if got != want {
			t.Errorf("%s with %q prints\n%swant\n%s", c.image, c.config, got, want)
		}
	}
}

// The names in the cache's key are only those that the scripts need.
func TestCachedName(t *testing.T) {
	sql := scripts{{text: `CREATE TABLE tests (shop_id int); GRANT ALL ON tests TO "Clerk", run_17;`}}.text()
	for name, want := range map[string]string{"test": "?", "shop": "?", "xkqzv": "?", "clerk": "clerk", "Clerk": "Clerk", "run_17": ""} {
		if got := sql.cachedName(name, "?"); got != want {
			t.Errorf("cachedName(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestStoresTime(t *testing.T) {
	const table = "CREATE TABLE t (n int, at timestamp DEFAULT NOW());"
	for sql, want := range map[string]bool{table: false, table + "INSERT INTO t (n) VALUES (1)": true, "INSERT INTO known VALUES (1)": false} {
		if got := (scripts{{text: sql}}).text().storesTime(); got != want {
			t.Errorf("storesTime(%q) = %t, want %t", sql, got, want)
		}
	}
}

// The order is that of bash with glibc 2.36 and en_US.utf8.
func TestCollate(t *testing.T) {
	want := strings.Fields("01-x.sql 10_a.sql 1_b.sql 1.sql ab.sql init_a.sql init.sql Init.sql init-users.sql Z.sh")
	got := slices.Sorted(slices.Values(want))
	if slices.SortStableFunc(got, collate); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
