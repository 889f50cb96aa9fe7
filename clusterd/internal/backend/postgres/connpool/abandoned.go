package connpool

import "context"

// If a client vanishes between two messages of one round trip, the server keeps its locks, and none of the
// server's timeouts applies. Each transaction therefore takes a shared advisory lock, which blocks nobody.
// Its first key is markerKey. Its second key tells other nodes after how many milliseconds of waiting for
// its client the transaction counts as abandoned.
const markerKey = "1885433444" // "pand"

// terminateSQL gives COPY and the sending of a result at least the minute that a sink's transaction may
// take, because the server also waits for a live client during those, and state_change does not advance.
const terminateSQL = `SELECT pg_terminate_backend(pid) FROM pg_locks l JOIN pg_stat_activity a USING (pid)
	WHERE l.locktype = 'advisory' AND l.classid = ` + markerKey + ` AND l.objsubid = 2 AND a.datname = current_database()
		AND a.wait_event IN ('ClientRead', 'ClientWrite') AND a.xact_start IS NOT NULL
		AND a.state_change < now() - greatest(l.objid::bigint * interval '1ms',
			CASE WHEN a.wait_event = 'ClientWrite' OR a.state = 'active' AND a.query ~* '^[[:space:]]*copy' THEN interval '1min' END)`

// ReportBlocked makes the next transaction terminate Pando's abandoned transactions before it begins. The
// pool calls it after each timeout. Callers need it only if they skip locked rows, or cannot try again.
func (p *Pool) ReportBlocked() { p.blocked.Store(true) }

// terminateAbandoned needs no privilege for sessions of the same role. If it fails, the blocked operation
// keeps failing, and its caller reports that.
func (c *Conn) terminateAbandoned(ctx context.Context) { _, _ = c.Exec(ctx, terminateSQL) }
