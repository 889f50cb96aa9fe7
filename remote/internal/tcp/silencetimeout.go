package tcp

import (
	"net"
	"time"
)

// SilenceTimeoutConn is an inbound connection that fails a read after a silence. A node that
// loses power or its network never closes its connections, which would keep their buffers forever.
// One goroutine reads it and sets the timeout.
type SilenceTimeoutConn struct {
	net.Conn
	Timeout  time.Duration // 0 = none: the handshake has a deadline of its own
	deadline time.Time     // the deadline that is set
}

// Read reads from the connection. It extends the deadline only after an eighth of the timeout has passed,
// so that a busy connection does not set it for each read.
func (c *SilenceTimeoutConn) Read(b []byte) (int, error) {
	if c.Timeout > 0 {
		if now := time.Now(); c.deadline.Sub(now) < c.Timeout-c.Timeout/8 {
			c.deadline = now.Add(c.Timeout)
			if err := c.Conn.SetReadDeadline(c.deadline); err != nil {
				return 0, err
			}
		}
	}
	return c.Conn.Read(b)
}
