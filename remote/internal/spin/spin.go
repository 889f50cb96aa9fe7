// Package spin makes a connection's reader poll briefly for the next message before it sleeps.
//
//	conn := spin.New(rawsocket.New(plain), plain)
//	spin.Expect(conn) // the next Read may spin
//
// Waking an idle processor takes longer than the rest of a round trip between two processes of one
// machine. Where both must share a processor, spinning gains nothing.
//
// Between two polls other goroutines run, first the one that the last message has woken. One
// goroutine of a process spins at a time, and only while messages come soon enough: a rare message
// costs nothing, and a link whose round trip stays over 100 µs costs little.
//
// A spinning reader can delay the message that it waits for. The Go scheduler moves goroutines between
// threads, and the kernel may queue the thread that has to send on the reader's processor. The message
// then comes only when the reader sleeps. So a reader spins for about twice the median wait, and gives
// up sooner on the processor from which a peer on this machine last sent.
package spin

import (
	"net"
	"runtime"
	"sync/atomic"
	"time"
)

const (
	// limit is the longest that one Read spins. It must cover a round trip in which both sides sleep, or
	// spinning would never start. The value allows for a slow virtual machine.
	limit = 250 * time.Microsecond
	// A reader's timeout starts at limit, and stays above minTimeout. Each spin changes it by one part in
	// timeoutSteps, which is so little that a series of late messages does not prolong the next spins.
	minTimeout   = 20 * time.Microsecond
	timeoutSteps = 128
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

// Socket can be read without waiting, as a rawsocket.Conn.
type Socket interface {
	net.Conn
	TryRead(b []byte) (int, error)
}

// spinner is a socket that can spin. Its fields belong to the reading goroutine.
type spinner struct {
	Socket
	sharesCPU func() bool   // reports whether the peer last sent from the caller's processor
	timeout   time.Duration // of the next spin
	expected  bool
	streak    int     // expected messages in a row that have come within the limit, up to minStreak
	period    int64   // the period of the last expected message, counted from 1970
	slow      float64 // slow messages less quick ones in that period, not below 0
}

// New wraps conn so that reads can spin. It returns conn itself if that is not a socket. plain is the
// operating system's connection beneath conn.
func New(conn, plain net.Conn) net.Conn {
	if s, ok := conn.(Socket); ok {
		return &spinner{Socket: s, sharesCPU: sharedCPUCheck(plain), timeout: limit}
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
		return c.Socket.Read(b)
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
		n, err = c.Socket.Read(b)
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
	for n == 0 && err == nil && time.Since(start) < c.timeout {
		runtime.Gosched()
		n, err = c.TryRead(b)
		// The check waits a little, because the peer may since have moved to another processor.
		if n == 0 && time.Since(start) >= c.timeout/4 && c.sharesCPU() {
			// On a busy machine this recurs, and the reader must give up. On an idle one it must outlast
			// the time that the kernel needs to separate the threads, so only the time spent counts.
			c.slow += float64(time.Since(start)) / float64(limit)
			break
		}
	}
	c.adjustTimeout(n > 0 && time.Since(start) < c.timeout/2)
	return n, err
}

// adjustTimeout moves the timeout towards twice the median wait, at which half of the messages arrive
// early: within its first half. On a slow link it grows until the messages count as slow.
func (c *spinner) adjustTimeout(early bool) {
	if step := c.timeout / timeoutSteps; early {
		c.timeout = max(c.timeout-step, minTimeout)
	} else {
		c.timeout = min(c.timeout+step, limit)
	}
}

func never() bool { return false }
