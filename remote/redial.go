package remote

import (
	"context"
	"net"
	"time"
)

// redialEvery is how often a silent address is dialled beside the try that waits.
const redialEvery = 150 * time.Millisecond

// redial is dial that notices soon when a silent machine comes back. TCP asks again after a
// second at the earliest, and a seed that has just started, and hears of no cluster, has formed
// its own by then. So short tries follow each other beside the first one, which stays for
// links that are slower than they.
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
	tick := time.NewTicker(redialEvery)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		try, cancel := context.WithTimeout(ctx, redialEvery)
		conn, err := dial(try, address)
		cancel()
		if err == nil {
			return conn
		}
	}
	return nil
}
