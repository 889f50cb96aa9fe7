package remote

import (
	"context"
	"net"
	"time"
)

// How soon a link is used again that has lost all packets for a while. TCP doubles its pause with
// each loss, and repeats a dial after a second at the earliest. Left to that, a node that was cut
// off for one second is silent for up to two, and may be removed for it; a seed whose machine has
// just come back hears of nobody, and forms a second cluster. So the control lane gives up a
// connection whose packets are lost (endOnLoss) and dials often (redial), and once it is through,
// the user lanes begin anew too (unstick).

const (
	lossPatience = 300 * time.Millisecond // for how long packets may be lost
	redialEvery  = 150 * time.Millisecond
)

// redial is dial that notices soon when a silent machine comes back: short tries follow each
// other beside the first one, which stays for links that are slower than they.
func redial(ctx context.Context, address string, dial func(context.Context, string) (net.Conn, error)) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	beside := make(chan net.Conn, 1)
	go func() {
		beside <- dialUntilOpen(ctx, address, dial)
		cancel()
	}()
	conn, err := dial(ctx, address)
	cancel()
	switch other := <-beside; {
	case other == nil:
	case err != nil:
		return other, nil
	default:
		other.Close()
	}
	return conn, err
}

// dialUntilOpen makes the short tries; nil if ctx ends first. Their errors count for nothing:
// one that was cut short has not heard all addresses of a name.
func dialUntilOpen(ctx context.Context, address string, dial func(context.Context, string) (net.Conn, error)) net.Conn {
	for first := true; ctx.Err() == nil; first = false {
		try, cancel := context.WithTimeout(ctx, redialEvery)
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

// unstick ends the connections of user lanes that have waited long for an acknowledgement. What
// they had under way is written again on the next ones.
func (p *peer) unstick() {
	for _, q := range p.users {
		if since, open := q.waiting(); open && time.Since(since) >= lossPatience {
			q.l.drop(0)
		}
	}
}
