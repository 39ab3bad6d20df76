// Package simredis runs a real Redis or Valkey server as a simulated host:
//
//	cache := simredis.Start(w, "cache", simredis.Options{})
//	w.Host("api", dst.Main("../cmd/api")).Env("REDIS_URL=" + cache.URL())
//
// The server is the one that is installed on the machine, run by [dst.Command]. Its persistence is
// the server's default, so a crash loses all writes since the last snapshot. The package imports no
// client library.
package simredis

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/descriptor"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/rows"
	"github.com/dstkit/dst/sched"
)

// Options configure a server. The zero value gives a server with the default settings.
type Options struct {
	// Program is the server's name or path, as for [dst.Command]. The default is redis-server or, if
	// that is not installed, valkey-server.
	Program string

	// Settings are the directives of the configuration file, such as "appendonly": "yes". A value
	// has the syntax of that file, so it may be several words, and a word may be quoted.
	Settings map[string]string
}

// DataDir is the server's working directory on the host's disk.
const DataDir = "/var/lib/redis"

const configFile = "/etc/redis.conf"

// baseSettings come before those of the test.
const baseSettings = `protected-mode no
dir ` + DataDir + `
repl-diskless-sync-delay 0
`

// A Server is a host that runs Redis or Valkey.
type Server struct {
	*dst.Host
	w *dst.World
	config
}

// A config is the checked form of Options.
type config struct {
	program  string
	port     uint16
	password string
	text     string
}

// Start declares a host that runs the server, and returns when it accepts connections. It must be
// called from the test's body. If no server is installed or a setting is invalid, the seed ends as
// with [dst.World.Fatalf].
func Start(w *dst.World, name string, opts Options) *Server {
	c, err := newConfig(opts)
	if err != nil {
		w.Fatalf("Redis on host %s: %v", name, err)
	}
	s := &Server{w.Host(name), w, c}
	s.boot("")
	s.offerCopies()
	return s
}

// offerCopies lets a tool save and restore the keys. Ten periodic tasks a second would then be most of its cost.
func (s *Server) offerCopies() {
	keys := &rows.Redis{Host: s.Host, Port: s.port}
	if s.password != "" {
		keys.Password = strconv.Quote(s.password)
	}
	save := func() error {
		server.Do(s.Host, func() { s.call([]string{"CONFIG SET hz 1"}) })
		return keys.Save()
	}
	server.SaveWith(s.Host, save, keys.Restore)
}

// newConfig reads the real machine. It does so in kernel context, where that takes no part in the run.
func newConfig(opts Options) (c config, err error) {
	sched.Enter()
	defer sched.Leave()
	if c, err = parseSettings(opts.Settings); err != nil {
		return c, err
	}
	if opts.Program != "" {
		c.program, err = installed.Find(opts.Program)
	} else {
		c.program, err = installed.Find("redis-server", "valkey-server")
	}
	return c, err
}

// URL returns the connection URL.
func (s *Server) URL() string {
	u := url.URL{Scheme: "redis", Host: fmt.Sprint(s.Name(), ":", s.port)}
	if s.password != "" {
		u.User = url.UserPassword("", s.password)
	}
	return u.String()
}

// Replica declares a host that replicates s, with the same settings, and returns when it has caught
// up.
func (s *Server) Replica(name string) *Server {
	r := &Server{s.w.Host(name), s.w, s.config}
	r.boot(fmt.Sprintln("replicaof", s.Name(), s.port))
	r.await("synchronized", "master_link_status:up", "INFO replication")
	return r
}

// Promote makes a replica a primary, also after later restarts. It waits for a host that is down or
// paused. Like a real promotion, it does not stop the old primary, and writes that the replica has
// not received are lost. It must be called from the test's body.
func (s *Server) Promote() {
	s.configure("")
	s.await("promoted", "role:master", "REPLICAOF NO ONE", "INFO replication")
}

// WaitReady blocks until the server has loaded its data, as it does some time after a restart.
func (s *Server) WaitReady() {
	s.WaitTCP(s.port)
	s.await("ready", "\nloading:0", "INFO persistence")
}

func (s *Server) configure(more string) {
	err := s.Disk().MkdirAll(DataDir)
	if err == nil {
		err = s.Disk().WriteFile(configFile, []byte(s.text+more))
	}
	if err != nil {
		s.w.Fatalf("Redis on host %s: %v", s.Name(), err)
	}
}

func (s *Server) boot(more string) {
	s.configure(more)
	server.Spare(s.Host, configFile) // after a failed read, Redis would run with its defaults
	server.FailsWithZero(s.Host)     // after a failed read of a snapshot that proves to be intact
	server.EndSessionsWith(s.Host, s.port, s.killClient)
	s.w.Host(s.Name(), dst.Command(s.program, configFile)).WaitTCP(s.port)
}

func (s *Server) killClient(session descriptor.Session) bool {
	server.Go(s.Host, func() { s.call([]string{"CLIENT KILL ADDR " + session.Client.String()}) })
	return true
}

// await repeats commands until a response contains want.
func (s *Server) await(state, want string, commands ...string) {
	var response string
	reached := server.Await(s.w, time.Second, func() bool {
		response = "the host is down"
		server.Do(s.Host, func() { response = s.call(commands) })
		return strings.Contains(response, want)
	})
	if !reached {
		s.w.Fatalf("Redis on host %s is not %s after %v; %s returned %q", s.Name(), state, server.Timeout, commands[0], response)
	}
}
