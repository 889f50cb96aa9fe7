package connpool

import (
	"context"
	"crypto/tls"
	"time"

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

	released bool
}

// Release rolls back an open transaction, and returns the connection. cause is the error that ended the
// transaction, or nil. Only the first call has an effect.
func (c *Conn) Release(cause error) {
	if c.released {
		return
	}
	c.released = true
	if !c.pool.forget(c) { // aborted
		c.discard()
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
	c.discard()
	c.pooled.Hijack() // the pool would keep the slot until the server has closed its side
}

// discard closes a connection that is no longer in use, without waiting for the server.
func (c *Conn) discard() {
	if hook := c.pool.app.Config().BeforeClose; hook != nil {
		hook(c.Conn)
	}
	if c.IsClosed() {
		go c.closeAfterCancel()
		return
	}
	c.closeSocket()
	_ = c.Close(context.Background())
}

// Abort interrupts the connection and frees its slot, while another goroutine may still be using it. That
// goroutine must still call Release. Abort does nothing after Release or Abort.
func (c *Conn) Abort() {
	if c.pool.forget(c) {
		_ = c.PgConn().Conn().SetDeadline(time.Now()) // makes pgx cancel a running statement
		go c.closeAfterCancel()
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

// closeAfterCancel gives pgx some time to cancel an interrupted statement. PgBouncer drops the cancel
// request of a client that has disconnected, so the statement would run on and keep its locks.
func (c *Conn) closeAfterCancel() {
	select {
	case <-c.PgConn().CleanupDone():
	case <-time.After(c.pool.cancelTimeout):
	}
	c.closeSocket()
}

// closeSocket does not block. Any goroutine may call it.
func (c *Conn) closeSocket() {
	socket := c.PgConn().Conn()
	if encrypted, ok := socket.(*tls.Conn); ok {
		socket = encrypted.NetConn()
	}
	socket.Close()
}
