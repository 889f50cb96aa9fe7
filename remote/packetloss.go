package remote

import (
	"context"
	"net"
	"time"

	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/remotepb"
)

// This file speeds up recovery after a link has dropped all packets for a while. TCP doubles its
// retransmission timeout with each loss, and retries a dial after a second at the earliest. A node that was
// partitioned for one second could thus be silent for two, and be removed. A seed whose machine has just
// come back could hear from no other node, and form a second cluster.
//
// The control lane therefore closes a connection that loses its packets (endOnLoss), and redials frequently
// (dialHedged). Once it has connected, the user lanes reconnect too (reconnectStalledLanes).

const (
	lossTimeout   = 300 * time.Millisecond // how long a connection may lose all packets
	hedgeInterval = 150 * time.Millisecond
)

// hedged returns dial, with hedging if l is a control lane.
func (l *lane) hedged(dial dialFunc) dialFunc {
	if l.kind != remotepb.Lane_LANE_CONTROL {
		return dial
	}
	return func(ctx context.Context, address string) (net.Conn, error) { return dialHedged(ctx, address, dial) }
}

// dialHedged dials, and notices soon when a silent machine comes back. It makes a series of short
// attempts in parallel with the first one, which stays open for slow links.
func dialHedged(ctx context.Context, address string, dial dialFunc) (net.Conn, error) {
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

// dialUntilOpen makes the short attempts of dialHedged, and returns nil if ctx is done before one succeeds.
// It ignores their errors, because an attempt that timed out may not have tried all addresses of a host.
func dialUntilOpen(ctx context.Context, address string, dial dialFunc) net.Conn {
	for first := true; ctx.Err() == nil; first = false {
		try, cancel := context.WithTimeout(ctx, hedgeInterval)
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

// reconnectStalledLanes closes the connections of user lanes that have waited lossTimeout for an ack. Their
// unacknowledged frames are resent on new connections.
func (p *peer) reconnectStalledLanes() {
	for _, q := range p.users {
		if since, open := q.awaitingAck(); open && time.Since(since) >= lossTimeout {
			q.l.dropConn(endpoint.Node{})
		}
	}
}
