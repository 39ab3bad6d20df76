package simmysql

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/kernel/image/dirtree"
	"github.com/dstkit/dst/sched"

	"github.com/dstkit/dst/internal/server/mysql"
)

const (
	replicationUser     = "dst_replication"
	replicationPassword = "Replication-1" // it satisfies the plugins that check passwords
	binlogName          = "binlog"
	uuidFile            = DataDir + "/auto.cnf"
	roleFile            = "/etc/mysql/role.cnf" // the settings that change while the server runs
)

// A role is the part of a server in replication.
type role uint8

const (
	standalone role = iota
	source
	replica
	promoted
)

// A snapshot is the content of a data directory.
type snapshot []dirtree.File

// logsFromStart reports whether the settings turn the binary log on. Only MySQL has it by default.
func (c *config) logsFromStart() bool {
	if set := c.settings.only("log-bin"); len(set) > 0 {
		return !set[0].negated
	}
	return !c.MariaDB
}

// id returns a number that no other host has.
func (s *Server) id() uint32 { return binary.BigEndian.Uint32(s.Addr().AsSlice()) }

// replicationOptions returns the options of the server's role, to go before and after the test's
// settings.
func (s *Server) replicationOptions() (defaults, overrides []string) {
	c := s.config
	if s.role != standalone && !c.logsFromStart() {
		// Without sync_binlog, a server with a binary log loses commits in a power loss.
		defaults, overrides = []string{"--sync-binlog=1"}, []string{"--log-bin=" + binlogName}
	}
	if s.role != replica {
		return defaults, overrides
	}
	// A replica survives a power loss, and notices within seconds that its source has had one.
	defaults = append(defaults, "--relay-log=relay", "--relay-log-recovery", "--sync-relay-log=1")
	if c.MariaDB {
		defaults = append(defaults, "--slave-net-timeout=10", "--log-slave-updates", "--sync-master-info=1", "--sync-relay-log-info=1")
	} else {
		defaults = append(defaults, "--replica-net-timeout=10", "--replica-parallel-workers=1")
	}
	overrides = append(overrides, fmt.Sprint("--server-id=", s.id()), "--report-host="+s.Name())
	for _, set := range c.settings.only("rpl-semi-sync-master-enabled", "rpl-semi-sync-source-enabled") {
		overrides = append(overrides, "--loose-"+set.name+"=0")
	}
	return defaults, overrides
}

var readOnlySettings = []string{"read-only", "super-read-only"}

// setReadOnly applies from the next boot on. MariaDB has no super_read_only, so its replicas take the
// privilege READ_ONLY ADMIN from root.
func (s *Server) setReadOnly(on bool) {
	text := "[mysqld]\n"
	if on && s.config.MariaDB {
		text += "read-only\n"
	} else if on {
		text += "super-read-only\n"
	}
	s.check(s.Disk().WriteFile(roleFile, []byte(text)))
}

// Replica declares a host with a read-only replica of s, and returns when it has applied all that s
// had committed. It must be called from the test's body.
//
// Replication needs the binary log, which MariaDB does not write by default. Unless Settings has
// log_bin, the first call therefore stops s and restarts it with log_bin and sync_binlog=1.
//
// Replication is asynchronous unless Settings makes it semisynchronous. The replica has the settings
// of s, but does not wait for replicas of its own, so that it can commit once it is promoted.
func (s *Server) Replica(name string) *Server {
	if s.role == standalone && !s.config.logsFromStart() {
		s.startLogging()
	}
	r := &Server{Host: s.w.Host(name), w: s.w, config: s.config, role: replica, origin: s.origin}
	if r.origin == nil {
		r.config.install(r.Host)
	} else {
		r.restore()
	}
	r.identify()
	r.boot()
	r.await("configured", func(c *mysql.Session) error { return r.follow(c, s) })
	r.Disk().SyncAll()

	var position map[string]string
	s.await("ready", func(c *mysql.Session) error {
		err := c.Exec("SHOW MASTER STATUS")
		if err != nil {
			err = c.Exec("SHOW BINARY LOG STATUS") // MySQL 8.4 and later
		}
		position = c.Last
		return err
	})
	r.await("caught up", func(c *mysql.Session) error { return r.reach(c, position["File"], position["Position"]) })
	return r
}

// startLogging restarts the server with a binary log, and keeps the data from which the log starts.
func (s *Server) startLogging() {
	s.Stop()
	sched.Enter()
	files, err := s.Disk().Export(DataDir)
	sched.Leave()
	s.check(err)
	s.origin = slices.DeleteFunc(files, func(f dirtree.File) bool { return DataDir+"/"+f.Path == uuidFile })
	s.role = source
	s.Boot(s.command())
	s.WaitReady()
}

func (s *Server) restore() {
	sched.Enter()
	err := s.Disk().Import(DataDir, s.origin)
	sched.Leave()
	s.check(err)
}

// identify gives MySQL its UUID. The server would not sync one that it generates.
func (s *Server) identify() {
	if !s.config.MariaDB {
		s.check(s.Disk().WriteFile(uuidFile, fmt.Appendf(nil, "[auto]\nserver-uuid=%08x-0000-4000-8000-000000000000\n", s.id())))
	}
}

// follow starts replication from the beginning of a server's binary log. It may be repeated.
func (s *Server) follow(c *mysql.Session, from *Server) error {
	options := fmt.Sprintf("SOURCE_HOST = %s, SOURCE_PORT = %d, SOURCE_USER = %s, SOURCE_PASSWORD = %s, SOURCE_CONNECT_RETRY = 1",
		mysql.Literal(from.Name()), s.config.port, mysql.Literal(replicationUser), mysql.Literal(replicationPassword))
	if s.config.tls {
		options += ", SOURCE_SSL = 1"
	}
	if s.config.MariaDB {
		return c.Exec("SET sql_log_bin = 0", "REVOKE READ_ONLY ADMIN ON *.* FROM "+account(root), "STOP REPLICA",
			"CHANGE MASTER TO MASTER_USE_GTID = slave_pos, "+strings.ReplaceAll(options, "SOURCE_", "MASTER_"), "START REPLICA")
	}
	if err := c.Exec("SELECT @@gtid_mode AS mode"); err != nil {
		return err
	}
	if c.Last["mode"] == "ON" {
		options += ", SOURCE_AUTO_POSITION = 1"
	}
	// By default, MySQL gives up after ten attempts.
	return c.Exec("STOP REPLICA", "CHANGE REPLICATION SOURCE TO GET_SOURCE_PUBLIC_KEY = 1, SOURCE_RETRY_COUNT = 0, "+options, "START REPLICA")
}

// status returns the state of replication, with MySQL's names for the columns. It is empty on a
// server that is not a replica.
func status(c *mysql.Session) (map[string]string, error) {
	err := c.Exec("SHOW REPLICA STATUS")
	names := strings.NewReplacer("Master", "Source", "Slave", "Replica")
	columns := map[string]string{}
	for name, value := range c.Last {
		columns[names.Replace(name)] = value
	}
	return columns, err
}

// reach returns an error until the replica has applied its source's log up to a position.
func (s *Server) reach(c *mysql.Session, file, position string) error {
	wait := "SOURCE_POS_WAIT"
	if s.config.MariaDB {
		wait = "MASTER_POS_WAIT"
	}
	if err := c.Exec(fmt.Sprintf("SELECT %s(%s, %s, 1) >= 0 AS reached", wait, mysql.Literal(file), position)); err != nil || c.Last["reached"] == "1" {
		return err
	}
	state, err := status(c)
	if err != nil {
		return err
	}
	return fmt.Errorf("replication is in the state %q: %s", state["Replica_IO_State"], state["Last_SQL_Error"]+state["Last_IO_Error"])
}

// Promote makes a replica a primary, also after later restarts, and returns when it accepts writes.
// The replica first applies the transactions that it has received. Promote waits for a host that is
// down or paused. Like a real promotion, it does not stop the old primary, and commits that the replica
// has not received are lost. It must be called from the test's body.
func (s *Server) Promote() {
	if s.role != replica {
		return
	}
	s.await("promoted", func(c *mysql.Session) error {
		if err := drain(c); err != nil {
			return err
		}
		if err := c.Exec("STOP REPLICA", "RESET REPLICA ALL"); err != nil {
			return err
		}
		s.Disk().SyncAll()
		s.setReadOnly(false)
		if s.config.MariaDB {
			if err := c.Exec("SET sql_log_bin = 0", "GRANT READ_ONLY ADMIN ON *.* TO "+account(root)); err != nil {
				return err
			}
		}
		return c.Exec("SET GLOBAL read_only = 0")
	})
	s.role = promoted
}

// drain stops receiving, and waits until the replica has applied what it can. The end of what it has
// received may be a part of a transaction, which it never applies.
func drain(c *mysql.Session) error {
	const interval, idleLimit = 10 * time.Millisecond, 100
	if err := c.Exec("STOP REPLICA IO_THREAD"); err != nil {
		return err
	}
	for idle := 0; idle < idleLimit; {
		state, err := status(c)
		if err != nil {
			return err
		}
		applied := state["Relay_Source_Log_File"] == state["Source_Log_File"] && state["Exec_Source_Log_Pos"] == state["Read_Source_Log_Pos"]
		if applied || state["Replica_SQL_Running"] != "Yes" {
			break
		}
		if idle++; !strings.Contains(state["Replica_SQL_Running_State"], "has read all relay log") {
			idle = 0
		}
		time.Sleep(interval) //dst:ignore wallclock virtual: it runs in a world
	}
	return nil
}
