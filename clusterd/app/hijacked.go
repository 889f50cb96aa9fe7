package app

import (
	"context"
	"maps"
	"net"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// An HTTP server forgets a connection that a handler has hijacked, such as a WebSocket. Its client would learn
// of a leave only when the process ends.

// connContext is the server's ConnContext hook.
func connContext(ctx context.Context, conn net.Conn) context.Context {
	ctx, conn.(*limitedConn).cancel = context.WithCancel(ctx)
	return ctx
}

// endHijacked cancels the requests of the hijacked connections, so that their handlers can end them in their own
// way. It closes those that are still open after streamGrace, or when ctx ends.
func (l *limitedListener) endHijacked(ctx context.Context) {
	for _, c := range l.hijackedConns() {
		c.cancel()
	}
	ctx, cancel := context.WithTimeout(ctx, streamGrace)
	defer cancel()
	inbox.Poll(ctx, func() bool { return len(l.hijackedConns()) == 0 })
	l.closeHijacked()
}

func (l *limitedListener) closeHijacked() {
	for _, c := range l.hijackedConns() {
		c.cancel()
		_ = c.Close() // its handler may have closed it meanwhile
	}
}

func (l *limitedListener) hijackedConns() []*limitedConn {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.hijacked))
}
