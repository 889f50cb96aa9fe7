package connpool

import (
	"context"
	"crypto/tls"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Conn is a connection that one transaction uses. Only Abort may be called concurrently.
type Conn struct {
	*pgx.Conn
	pool   *Pool
	pooled *pgxpool.Conn
	spare  *pgxpool.Pool // nil if the connection is from the application's pool
	class  Class
	epoch  int64
}

// Release rolls back an open transaction, and returns the connection. cause is the error that ended the
// transaction, or nil. Release does nothing after Release or Abort.
func (c *Conn) Release(cause error) {
	if !c.pool.forget(c) {
		return
	}
	defer c.freeSlot()
	timedOut, readOnly := c.IsClosed() && isTimeout(cause), isReadOnly(cause)
	if timedOut || HasCode(cause, lockNotAvailable) {
		c.pool.ReportBlocked()
	}
	if readOnly || timedOut && c.class == Lease {
		c.pool.replaceConnections()
	}
	// A connection to a standby is closed within its transaction, so that a pooler closes its own too.
	if !readOnly && !c.IsClosed() && c.PgConn().TxStatus() != 'I' {
		ctx, cancel := context.WithTimeout(context.Background(), responseTimeout)
		defer cancel()
		_, _ = c.Exec(ctx, "ROLLBACK") // a failure closes the connection
	}
	if !readOnly && !c.IsClosed() {
		c.pooled.Release()
		return
	}
	// The pool would keep the slot until the server has closed its side.
	if hook := c.pool.app.Config().BeforeClose; hook != nil {
		hook(c.Conn)
	}
	c.closeSocket()
	_ = c.pooled.Hijack().Close(context.Background())
}

// Abort closes the connection and frees its slot, while another goroutine may still be using it. It does
// nothing after Release or Abort.
func (c *Conn) Abort() {
	if c.pool.forget(c) {
		c.closeSocket()
		c.pooled.Hijack()
		c.pool.ReportBlocked()
		c.freeSlot()
	}
}

func (c *Conn) freeSlot() {
	if c.spare != nil {
		c.pool.spares.release(c.spare)
	}
	c.pool.gate.leave(c.class)
}

// closeSocket does not block. Any goroutine may call it.
func (c *Conn) closeSocket() {
	socket := c.PgConn().Conn()
	if encrypted, ok := socket.(*tls.Conn); ok {
		socket = encrypted.NetConn()
	}
	socket.Close()
}
