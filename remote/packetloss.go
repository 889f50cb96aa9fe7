package remote

import (
	"context"
	"net"
	"time"
)

// This file speeds up recovery after a link has lost all packets for a while. TCP doubles its pause
// with each loss, and repeats a dial after a second at the earliest. Left to that, a node that was
// cut off for one second is silent for up to two, and may be removed for it; a seed whose machine
// has just come back hears of nobody, and forms a second cluster. So the control lane gives up a
// connection whose packets are lost (endOnLoss) and dials often (dialHedged). Once it has
// connected, the user lanes reconnect too (reconnectStalledLanes).

const (
	lossTimeout   = 300 * time.Millisecond // for how long packets may be lost
	hedgeInterval = 150 * time.Millisecond
)

// dialHedged dials, and notices soon when a silent machine comes back. It makes a series of short
// attempts in parallel with the first one, which stays open for slow links.
func dialHedged(ctx context.Context, address string, dial func(context.Context, string) (net.Conn, error)) (net.Conn, error) {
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

// dialUntilOpen makes the short tries; nil if ctx ends first. Their errors are ignored: a try that
// was cut short has not covered all addresses of a name.
func dialUntilOpen(ctx context.Context, address string, dial func(context.Context, string) (net.Conn, error)) net.Conn {
	for first := true; ctx.Err() == nil; first = false {
		try, cancel := context.WithTimeout(ctx, hedgeInterval)
		if !first { // that time is the long try's alone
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

// reconnectStalledLanes ends the connections of user lanes that have waited long for an
// acknowledgement. What they had under way is written again on the next ones.
func (p *peer) reconnectStalledLanes() {
	for _, q := range p.users {
		if since, open := q.awaitingAck(); open && time.Since(since) >= lossTimeout {
			q.l.dropConn(0)
		}
	}
}
