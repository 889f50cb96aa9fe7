package remote

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"syscall"
)

// dialTCP opens a connection. For a name with several addresses, package net returns only the first
// error. A refusal there, as at the IPv6 address of an IPv4-only node, says nothing about the
// others. A node that mistakes a silent seed for an absent one forms a second cluster.
func dialTCP(ctx context.Context, address string) (net.Conn, error) {
	var mu sync.Mutex
	var tried []string
	d := net.Dialer{ControlContext: func(_ context.Context, _, at string, _ syscall.RawConn) error {
		mu.Lock()
		defer mu.Unlock()
		tried = append(tried, at)
		return nil
	}}
	conn, err := d.DialContext(ctx, "tcp", address)
	if !isNobody(err) {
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

// dialEach returns refused, a first answer, unless one of the addresses answers anything else. An
// error at an IPv6 address that comes at once is this machine's own, which has no IPv6.
func dialEach(refused error, addresses []string, dial func(address string) (net.Conn, error)) (net.Conn, error) {
	for _, at := range addresses {
		conn, err := dial(at)
		var late net.Error
		if isNobody(err) || err != nil && at[0] == '[' && !(errors.As(err, &late) && late.Timeout()) {
			continue
		}
		return conn, err
	}
	return nil, refused
}
