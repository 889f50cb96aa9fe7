package tcp

import (
	"context"
	"net"
	"time"
)

// This file speeds up recovery after a link has dropped all packets for a while. TCP doubles its
// retransmission timeout with each loss, and retries a dial after a second at the earliest. A node that was
// partitioned for one second could thus be silent for two, and be removed. A seed whose machine has just
// come back could hear from no other node, and form a second cluster.
//
// The control lane of package remote therefore closes a connection that loses its packets (EndOnLoss), and
// redials frequently (DialHedged). Once it has connected, the user lanes reconnect too.

const (
	// LossTimeout is how long a connection may lose all packets.
	LossTimeout = 300 * time.Millisecond
	// HedgeInterval is the length of each short attempt of [DialHedged].
	HedgeInterval = 150 * time.Millisecond
)

// DialHedged dials, and notices soon when a silent machine comes back. It makes a series of short
// attempts in parallel with the first one, which stays open for slow links.
func DialHedged(ctx context.Context, address string, dial DialFunc) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	hedged := make(chan net.Conn, 1)
	go func() {
		hedged <- dialUntilOpen(ctx, address, dial)
		cancel()
	}()
	conn, err := dial(ctx, address)
	cancel()
	switch other := <-hedged; {
	case other == nil:
	case err != nil:
		return other, nil
	default:
		other.Close()
	}
	return conn, err
}

// dialUntilOpen makes the short attempts of DialHedged, and returns nil if ctx is done before one succeeds.
// It ignores their errors, because an attempt that timed out may not have tried all addresses of a host.
func dialUntilOpen(ctx context.Context, address string, dial DialFunc) net.Conn {
	for first := true; ctx.Err() == nil; first = false {
		try, cancel := context.WithTimeout(ctx, HedgeInterval)
		if !first { // only the long attempt runs during the first interval
			if conn, err := dial(try, address); err == nil {
				cancel()
				return conn
			}
		}
		<-try.Done()
		cancel()
	}
	return nil
}
