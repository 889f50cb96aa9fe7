// Package spin makes a connection's reader poll briefly for the next message before it sleeps.
//
//	conn := spin.New(rawsocket.New(plain))
//	spin.Expect(conn) // the next Read may spin
//
// Waking an idle processor takes longer than the rest of a round trip between two processes of one
// machine. Where both must share a processor, spinning gains nothing.
//
// Between two polls other goroutines run, first the one that the last message has woken. One
// goroutine of a process spins at a time, and only while messages come soon enough: a rare message
// costs nothing, and a link whose round trip stays over 100 µs costs little.
package spin

import (
	"net"
	"runtime"
	"sync/atomic"
	"time"
)

const (
	// limit is how long one Read spins. It must cover a round trip in which both sides sleep, or spinning
	// would never start. The value allows for a slow virtual machine.
	limit = 250 * time.Microsecond
	// minStreak is how many messages in a row must arrive within limit before the reader spins.
	minStreak = 4
	// A message is slow if it takes this long though the reader spins: the link or work holds it up,
	// and spinning gains little. Once slow ones outnumber quick ones by maxSlow, the reader gives
	// up until the next period.
	slow    = 100 * time.Microsecond
	maxSlow = 16
	// Periods are aligned to the wall clock, so that two processes on one machine resume spinning together.
	// Neither gets quick replies while the other sleeps.
	period = 200 * time.Millisecond
)

// spinning is set while a goroutine of this process spins.
var spinning atomic.Bool

// socket can be read without waiting, as a rawsocket.Conn.
type socket interface {
	net.Conn
	TryRead(b []byte) (int, error)
}

// spinner is a socket that can spin. Its fields belong to the reading goroutine.
type spinner struct {
	socket
	expected bool
	streak   int   // expected messages in a row that have come within the limit, up to minStreak
	period   int64 // the period of the last expected message, counted from 1970
	slow     int   // slow messages less quick ones in that period, not below 0
}

// New wraps conn so that reads can spin. It returns conn itself if that is not a socket.
func New(conn net.Conn) net.Conn {
	if s, ok := conn.(socket); ok {
		return &spinner{socket: s}
	}
	return conn
}

// Expect lets the next Read spin, since a message is likely soon. Only the reader of conn calls it.
func Expect(conn net.Conn) {
	if c, ok := conn.(*spinner); ok {
		c.expected = true
	}
}

// Read reads from the socket. After Expect, it may spin before it blocks.
func (c *spinner) Read(b []byte) (n int, err error) {
	if !c.expected {
		return c.socket.Read(b)
	}
	c.expected = false
	start := time.Now()
	if now := start.UnixNano() / int64(period); now != c.period {
		c.period, c.slow = now, 0
	}
	if c.streak == minStreak && c.slow < maxSlow {
		if n, err = c.spin(b, start); time.Since(start) >= slow {
			c.slow++
		} else if n > 0 {
			c.slow = max(c.slow-1, 0)
		}
	}
	if n == 0 && err == nil {
		n, err = c.socket.Read(b)
	}
	c.streak = min(c.streak+1, minStreak)
	if time.Since(start) >= limit {
		c.streak = 0
	}
	return n, err
}

// spin returns 0 and no error if nothing has come in time. With one processor it returns at
// once: the scheduler would not look at the other connections meanwhile.
func (c *spinner) spin(b []byte, start time.Time) (n int, err error) {
	if runtime.GOMAXPROCS(0) == 1 || !spinning.CompareAndSwap(false, true) {
		return 0, nil
	}
	defer spinning.Store(false)
	for n == 0 && err == nil && time.Since(start) < limit {
		runtime.Gosched()
		n, err = c.TryRead(b)
	}
	return n, err
}
