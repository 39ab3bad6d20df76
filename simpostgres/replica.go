package simpostgres

import (
	"encoding/binary"
	"fmt"
	"path"
	"slices"

	"github.com/dstkit/dst/internal/kernel/image/dirtree"
	"github.com/dstkit/dst/sched"

	"github.com/dstkit/dst/internal/server/postgres"
)

// Replica declares a host with a hot standby that streams from s. It returns when the replica accepts
// read-only connections and has everything that was committed on s before the call. Its
// application_name is the host's name. It must be called from the test's body.
//
// Replication is asynchronous unless s has the setting synchronous_standby_names. The replica has all
// settings of s but that one, so that it can commit by itself once it is promoted.
func (s *Server) Replica(name string) *Server {
	r, c := &Server{s.w.Host(name), s.w, s.cluster}, s.cluster
	// This writes out asynchronous commits, and leaves the replica little to recover.
	ready := s.readiness()
	s.await("checkpointed", func() bool {
		return !s.Running() || s.Paused() || ready() && s.execute(c.user, initial, "CHECKPOINT") == nil
	})
	if err := r.copyData(s); err != nil {
		s.w.Fatalf("PostgreSQL on host %s: %v", name, err)
	}
	primary := conninfo("host", s.Name(), "port", fmt.Sprint(c.port), "user", c.user, "password", c.passwords[c.user], "application_name", name)
	r.write("standby.signal", "")
	r.extend("postgresql.auto.conf", settings{"primary_conninfo": primary, "synchronous_standby_names": ""}.String())
	r.boot()
	// A standby asks for more WAL only when it has replayed all that it has.
	r.awaitTrue("caught up", "SELECT pg_last_wal_receive_lsn() IS NOT NULL")
	return r
}

// copyData gives s a snapshot of the data directory of source. Like that of a frozen file system,
// it holds nothing that the source can still lose. It costs far less than pg_basebackup.
func (s *Server) copyData(source *Server) error {
	sched.Enter()
	defer sched.Leave()
	source.Disk().SyncAll()
	files, err := source.Disk().Export(DataDir)
	if err != nil {
		return err
	}
	first := firstSegment(files)
	return s.Disk().Import(DataDir, slices.DeleteFunc(files, func(f dirtree.File) bool {
		dir, name := path.Split(f.Path)
		const timeline, segment = 8, 16 // digits in the name of a WAL file
		obsolete := dir == "pg_wal/" && len(name) == timeline+segment && name[timeline:] < first
		return obsolete || dir == "pg_wal/archive_status/" || dir == "pg_replslot/" || path.Dir(path.Clean(dir)) == "pg_replslot"
	}))
}

// firstSegment returns the name, without a timeline, of the 1 MB WAL segment in which recovery starts.
func firstSegment(files []dirtree.File) string {
	const redo = 40 // the offset of ControlFileData.checkPointCopy.redo
	for _, f := range files {
		if f.Path == "global/pg_control" && len(f.Data) >= redo+8 {
			lsn := binary.LittleEndian.Uint64(f.Data[redo:])
			return fmt.Sprintf("%08X%08X", lsn>>32, uint32(lsn)>>20)
		}
	}
	return ""
}

// Promote makes a replica a primary, and returns when it accepts writes. It waits for a host that is
// down or paused. Like a real promotion, it does not stop the old primary, and commits that the
// replica has not received are lost. It must be called from the test's body.
func (s *Server) Promote() {
	s.awaitTrue("promoted", "SELECT CASE WHEN pg_is_in_recovery() THEN pg_promote() ELSE true END")
}

// awaitTrue repeats a query until it returns true.
func (s *Server) awaitTrue(state, sql string) {
	ready := s.readiness()
	s.await(state, func() bool {
		var value string
		return ready() && s.session(s.cluster.user, initial, func(c postgres.Session) (err error) {
			value, err = c.Query(sql)
			return err
		}) == nil && value == "t"
	})
}
