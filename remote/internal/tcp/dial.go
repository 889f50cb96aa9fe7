// Package tcp dials and configures the sockets of package remote, so that a peer that is absent, silent
// or losing packets is noticed soon. It hides the differences between operating systems, and knows
// nothing of peers or frames. Its functions are safe for concurrent use.
package tcp

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"syscall"
)

// DialFunc opens a connection to a host:port, as [Dial] does.
type DialFunc = func(ctx context.Context, address string) (net.Conn, error)

// Dial opens a connection. It reports a refusal only if every usable address of the host refuses,
// because a node that mistakes an unresponsive seed for an absent one may form a second cluster. Package
// net returns only the error of the first address, which may be the IPv6 address of a node that listens
// only on IPv4.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	var mu sync.Mutex
	var tried []string
	d := net.Dialer{ControlContext: func(_ context.Context, _, at string, _ syscall.RawConn) error {
		mu.Lock()
		defer mu.Unlock()
		tried = append(tried, at)
		return nil
	}}
	conn, err := d.DialContext(ctx, "tcp", address)
	if !IsNobody(err) {
		return conn, err
	}
	mu.Lock()
	addresses := slices.Clone(tried)
	mu.Unlock()
	if len(addresses) < 2 {
		return nil, err
	}
	return dialEach(err, addresses, func(at string) (net.Conn, error) { return new(net.Dialer).DialContext(ctx, "tcp", at) })
}

// dialEach dials the addresses in turn, and returns the first result that is not a refused connection. If
// there is none, it returns refused, the error of the original attempt. At an IPv6 address, errors other
// than timeouts are skipped too, because they indicate that this machine has no IPv6.
func dialEach(refused error, addresses []string, dial func(address string) (net.Conn, error)) (net.Conn, error) {
	for _, at := range addresses {
		conn, err := dial(at)
		var late net.Error
		if IsNobody(err) || err != nil && at[0] == '[' && !(errors.As(err, &late) && late.Timeout()) {
			continue
		}
		return conn, err
	}
	return nil, refused
}
