//go:build dst

package commands_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
)

// fetch makes a request on a new connection, and returns the body of a successful response.
func fetch(method, url, body string) (string, error) {
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	client := &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{ForceAttemptHTTP2: true}}
	defer client.CloseIdleConnections()
	resp, err := client.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	text, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", resp.Status, text)
	}
	return string(text), err
}

// testProxy tests a proxy that listens on ports 80 and 443, and balances between the hosts a and b.
// Configure writes a configuration in which /version returns the argument.
func testProxy(w *dst.World, program func() error, configure func(h *dst.Host, version string), reload syscall.Signal) *dst.Host {
	for _, name := range []string{"a", "b"} {
		w.Host(name, func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/slow" {
					time.Sleep(5 * time.Second)
				}
				n, _ := io.Copy(io.Discard, r.Body) // the client checks the count
				fmt.Fprint(rw, name, n)
			}))
		}).WaitTCP(80)
	}
	configure(w.Host("proxy").WriteCertificate("/etc/proxy.pem", "/etc/proxy.pem"), "1")
	proxy, client := w.Host("proxy", program).WaitTCP(443), w.Host("client")
	expect := func(backends, version string) {
		client.Do(func() {
			seen := map[string]bool{}
			for i := range 8 {
				size := i % 3 * 20_000 // more than a proxy keeps in memory
				got, err := fetch("POST", [...]string{"http", "https"}[i/4]+"://proxy/", strings.Repeat("x", size))
				if err != nil || !strings.Contains(backends, got[:1]) || got[1:] != fmt.Sprint(size) {
					w.Fatalf("request %d: got %q, %v", i, got, err)
				}
				seen[got[:1]] = true
			}
			if got, err := fetch("GET", "http://proxy/version", ""); got != version || len(seen) != len(backends) {
				w.Fatalf("got version %q, %v and backends %v, want %s and %s", got, err, seen, version, backends)
			}
		})
	}
	expect("ab", "1")

	slow := make(chan error)
	client.Go(func() {
		_, err := fetch("GET", "http://proxy/slow", "")
		slow <- err
	})
	time.Sleep(time.Second)
	configure(proxy, "2")
	proxy.Signal(reload)
	if err := <-slow; err != nil {
		w.Fatalf("a request during the reload: %v", err)
	}
	expect("ab", "2")

	proxy.PowerLoss()
	proxy.Restart()
	proxy.WaitTCP(443)
	expect("ab", "2")
	w.Host("a").Crash()
	expect("b", "2")
	return proxy
}

// stopsPromptly checks that a server ends by itself on SIGTERM.
func stopsPromptly(w *dst.World, h *dst.Host) {
	began := w.Elapsed()
	if h.Stop(); w.Elapsed()-began > 5*time.Second {
		w.Fatalf("%s took %v to stop", h.Name(), w.Elapsed()-began)
	}
}

func testNginx(w *dst.World) {
	page := strings.Repeat("static\n", 20_000)
	proxy := testProxy(w, dst.Command("nginx", "-e", "stderr", "-c", "/etc/nginx.conf"), func(h *dst.Host, version string) {
		write(w, h, "/var/www/static/page", page)
		write(w, h, "/etc/nginx.conf", `
daemon off; user www-data; pid /var/run/nginx.pid; error_log stderr;
worker_processes auto; worker_cpu_affinity auto; worker_rlimit_nofile 8192;
thread_pool default threads=2;
events { worker_connections 768; multi_accept on; }
http {
	access_log /dev/stdout;
	client_body_temp_path /tmp/body; proxy_temp_path /tmp/proxy;
	fastcgi_temp_path /tmp/fastcgi; uwsgi_temp_path /tmp/uwsgi; scgi_temp_path /tmp/scgi;
	sendfile on; tcp_nopush on; gzip on; aio threads;
	proxy_cache_path /tmp/cache keys_zone=cache:1m;
	upstream backends { zone backends 64k; server a; server b; keepalive 4; }
	server {
		listen 80 reuseport deferred; listen [::]:80; listen 443 ssl http2 so_keepalive=on;
		ssl_certificate /etc/proxy.pem; ssl_certificate_key /etc/proxy.pem; ssl_session_cache shared:tls:1m;
		location / { proxy_pass http://backends; proxy_cache cache; proxy_next_upstream error non_idempotent; }
		location /static { root /var/www; }
		location /version { return 200 `+version+`; }
	}
}`)
	}, syscall.SIGHUP)
	w.Host("client").Do(func() {
		if got, err := fetch("GET", "http://proxy/static/page", ""); got != page {
			w.Fatalf("a static file: got %d bytes, %v", len(got), err)
		}
	})
	stopsPromptly(w, proxy)
}

func testHAProxy(w *dst.World) {
	stopsPromptly(w, testProxy(w, dst.Command("haproxy", "-W", "-db", "-f", "/etc/haproxy.cfg"), func(h *dst.Host, version string) {
		write(w, h, "/etc/haproxy.cfg", `
global
	maxconn 4096
	user haproxy
	group haproxy
	log stdout format raw local0
	stats socket /run/haproxy.sock mode 660 level admin expose-fd listeners
defaults
	log global
	mode http
	option httplog
	option redispatch 1
	option splice-auto
	timeout connect 1s
	timeout client 50s
	timeout server 50s
listen front
	bind :80
	bind :443 ssl crt /etc/proxy.pem alpn h2,http/1.1
	http-request return content-type text/plain string `+version+` if { path /version }
	balance roundrobin
	server a a:80 check
	server b b:80 check
`)
	}, syscall.SIGUSR2))
}

var pooledDatabase = simpostgres.Options{User: "app", Password: "secret", Database: "app", Schema: "CREATE TABLE t (n int)"}

func testPgBouncer(w *dst.World) {
	db := simpostgres.Start(w, "db", pooledDatabase)
	pool := w.Host("pool").WriteCertificate("/etc/pool.pem", "/etc/pool.pem")
	configure := func(name string) {
		write(w, pool, "/etc/users.txt", `"app" "secret"`+"\n")
		write(w, pool, "/etc/pgbouncer.ini", `
[databases]
`+name+` = host=db dbname=app
[pgbouncer]
listen_addr = *
so_reuseport = 1
pool_mode = transaction
auth_type = scram-sha-256
auth_file = /etc/users.txt
client_tls_sslmode = require
client_tls_cert_file = /etc/pool.pem
client_tls_key_file = /etc/pool.pem
`)
	}
	rows := 0
	insert := func(name string) {
		rows++
		url := "postgres://app:secret@pool:6432/" + name + "?sslmode=verify-full&sslrootcert=" + dst.CAFile
		out, err := run(w.Host("client"), "psql", url, "-Atq", "-c", "INSERT INTO t VALUES (1)", "-c", "SELECT count(*) FROM t")
		if out != fmt.Sprintln(rows) {
			w.Fatalf("got %q, %v, want %d rows", out, err, rows)
		}
	}
	configure("first")
	w.Host("pool", dst.Command("pgbouncer", "/etc/pgbouncer.ini")).WaitTCP(6432)
	insert("first")
	configure("second")
	pool.Signal(syscall.SIGHUP)
	insert("second")
	pool.Crash()
	pool.Restart()
	pool.WaitTCP(6432)
	insert("second")
	db.Crash()
	db.Restart()
	db.WaitReady()
	insert("second")
	stopsPromptly(w, pool)
}
