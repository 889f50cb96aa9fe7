package pgtest

import (
	"os"
	"path/filepath"
	"testing"
)

// Mode says whether commits wait for the standby.
type Mode bool

// The modes.
const Asynchronous, Synchronous Mode = false, true

// Pair is a primary with a streaming standby.
type Pair struct {
	Primary *Server
	// Standby and Replication, its path to the primary, are nil between Failover and AddStandby.
	Standby     *Server
	Replication *Link

	t    testing.TB
	mode Mode
}

// StartPair starts both servers with the settings of [Start].
func StartPair(t testing.TB, mode Mode, settings ...string) *Pair {
	t.Helper()
	settings = append([]string{"wal_keep_size=256MB", "wal_retrieve_retry_interval=100ms"}, settings...)
	p := &Pair{Primary: Start(t, settings...), t: t, mode: mode}
	p.AddStandby()
	return p
}

// AddStandby copies the primary, and returns when the copy has caught up and follows it in the pair's mode.
func (p *Pair) AddStandby() {
	p.t.Helper()
	p.Replication = NewLink(p.t, p.Primary)
	p.Standby = p.Primary.backUp(p.t, p.Replication.URL(), "--write-recovery-conf")
	if p.mode == Synchronous {
		p.Primary.Set(p.t, "synchronous_standby_names", "*")
		p.Primary.Await(p.t, `EXISTS (SELECT FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming')`)
		p.Primary.Query(p.t, "CHECKPOINT") // commits wait only once the checkpointer has read the setting
	}
	p.CatchUp()
}

// CatchUp waits until the standby has all commits so far.
func (p *Pair) CatchUp() {
	p.t.Helper()
	position := p.Primary.Query(p.t, `SELECT pg_current_wal_flush_lsn()`)
	p.Standby.Await(p.t, `pg_last_wal_receive_lsn() >= '`+position+`'`)
}

// Failover destroys the primary and promotes the standby, whose commits wait for nobody until AddStandby.
func (p *Pair) Failover() {
	p.t.Helper()
	p.Primary.Remove()
	p.Replication.Refuse()
	p.Standby.Query(p.t, `SELECT pg_promote(false)`)
	p.Standby.Await(p.t, `NOT pg_is_in_recovery()`)
	p.Primary, p.Standby, p.Replication = p.Standby, nil, nil
}

// Clone starts an independent server from a physical backup, on the same timeline.
func (s *Server) Clone(t testing.TB) *Server {
	t.Helper()
	return s.backUp(t, s.URL())
}

func (s *Server) backUp(t testing.TB, url string, options ...string) *Server {
	t.Helper()
	next := &Server{program: s.program, dir: tempDir(t), password: s.password, settings: s.settings}
	t.Cleanup(next.Remove)
	must(t, next.runTool("pg_basebackup", append(options, "--no-sync", "--no-manifest", "--checkpoint=fast", "--pgdata=data", "--dbname="+url)...))
	must(t, onFreePort(next.start))
	return next
}

// Demote restarts the server as a standby that follows no primary.
func (s *Server) Demote(t testing.TB) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(s.dir, "data", "standby.signal"), nil, 0o644))
	s.Restart(t)
}

// Dump restores the output of pg_dump, with the given options, into the database at url.
func (s *Server) Dump(t testing.TB, url string, options ...string) {
	t.Helper()
	must(t, s.runTool("pg_dump", append(options, "--no-sync", "--format=custom", "--file=dump", "--dbname="+s.URL())...))
	must(t, s.runTool("pg_restore", "--no-owner", "--exit-on-error", "--dbname="+url, "dump"))
}
