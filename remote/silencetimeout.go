package remote

import (
	"net"
	"time"
)

// silenceTimeoutConn is an inbound connection that enforces Config.SilenceTimeout. A node that
// loses power or its network never closes its connections, which would keep their buffers forever.
// One goroutine reads it and sets the timeout.
type silenceTimeoutConn struct {
	net.Conn
	timeout  time.Duration // 0 = none: the handshake has a deadline of its own
	deadline time.Time     // the deadline that is set
}

// Read reads from the connection. It extends the deadline only after an eighth of the timeout has passed,
// so that a busy connection does not set it for each read.
func (c *silenceTimeoutConn) Read(b []byte) (int, error) {
	if c.timeout > 0 {
		if now := time.Now(); c.deadline.Sub(now) < c.timeout-c.timeout/8 {
			c.deadline = now.Add(c.timeout)
			if err := c.Conn.SetReadDeadline(c.deadline); err != nil {
				return 0, err
			}
		}
	}
	return c.Conn.Read(b)
}
