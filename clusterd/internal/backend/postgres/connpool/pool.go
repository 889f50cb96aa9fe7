package connpool

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
	"weak"

	"github.com/jackc/pgx/v5/pgxpool"
)

// responseTimeout is how long a server may take to accept a connection or to answer a ping.
const responseTimeout = 3 * time.Second

// Pool is Pando's access to a pool of the application. It needs no closing.
type Pool struct {
	app     *pgxpool.Pool
	gate    gate
	spares  spares
	blocked atomic.Bool // the next transaction first terminates the abandoned ones

	cancelTimeout time.Duration // see [Conn.closeAfterCancel]

	mu     sync.Mutex
	inUse  map[*Conn]bool
	epochs []int64 // of the servers that were reached, in that order
}

// pools maps each *pgxpool.Pool to its weak.Pointer[Pool].
var pools sync.Map

// For returns the same Pool for all users of app, so that they share its connections by class.
func For(app *pgxpool.Pool) *Pool {
	p := &Pool{app: app, gate: gate{size: int(app.Stat().MaxConns())}, spares: spares{app: app}, cancelTimeout: time.Second, inUse: map[*Conn]bool{}}
	for ref := weak.Make(p); ; {
		stored, found := pools.LoadOrStore(app, ref)
		if !found {
			runtime.AddCleanup(p, func(app *pgxpool.Pool) { pools.CompareAndDelete(app, ref) }, app)
			return p
		}
		if existing := stored.(weak.Pointer[Pool]).Value(); existing != nil {
			return existing
		}
		pools.CompareAndDelete(app, stored)
	}
}

// Size returns the number of connections that the application allows.
func (p *Pool) Size() int { return p.gate.size }

// Acquire waits for a connection, for transactions that [Pool.Send] and [Pool.Transact] cannot express. The
// caller must use [Conn.QueueBegin] and [Conn.QueueCommit], and release the connection.
func (p *Pool) Acquire(ctx context.Context, class Class) (*Conn, error) {
	if err := checkDriver(); err != nil {
		return nil, err
	}
	if err := p.gate.enter(ctx, class); err != nil {
		return nil, fmt.Errorf("wait for a free connection in the pool: %w", err)
	}
	c := &Conn{pool: p, class: class}
	for c.pooled == nil {
		if err := cmp.Or(p.tryAcquire(ctx, c), ctx.Err()); err != nil && c.pooled == nil {
			p.gate.leave(class)
			return nil, fmt.Errorf("get a connection from the pool: %w", hideSettings(err))
		}
	}
	c.Conn = c.pooled.Conn()
	p.mu.Lock()
	p.inUse[c] = true
	p.mu.Unlock()
	if p.blocked.Swap(false) {
		c.terminateAbandoned(ctx)
	}
	return c, nil
}

// tryAcquire leaves c.pooled nil if it should be called again.
func (p *Pool) tryAcquire(ctx context.Context, c *Conn) (err error) {
	if p.spares.needed() {
		c.spare, c.pooled, err = p.spares.acquire(ctx)
		return err
	}
	before := p.app.Stat()
	attempt, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	if c.pooled, err = p.app.Acquire(attempt); err == nil || attempt.Err() != context.DeadlineExceeded {
		return err
	}
	if ctx.Err() == nil || c.class == Lease {
		lostPing := before.IdleConns() > 0
		p.spares.noteTimeout(lostPing)
		if lostPing {
			p.replaceConnections()
		}
	}
	return nil
}

// forget marks a connection as no longer in use, and reports whether it was.
func (p *Pool) forget(c *Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	defer delete(p.inUse, c)
	return p.inUse[c]
}

// replaceConnections gives up on all present connections. Running transactions get some time to finish.
func (p *Pool) replaceConnections() {
	p.app.Reset()
	p.mu.Lock()
	defer p.mu.Unlock()
	for c := range p.inUse {
		time.AfterFunc(responseTimeout, func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			if p.inUse[c] {
				c.closeSocket()
			}
		})
	}
}
