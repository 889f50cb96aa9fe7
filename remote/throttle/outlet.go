package throttle

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	// Patience is how long who logs waits for the log, as behind a pipe that nobody reads. What
	// is logged from then on is kept until it goes on.
	Patience = time.Second

	maxKept = 1000 // lines; later ones are left out
)

// outlet is where lines go.
type outlet struct {
	mu     sync.Mutex
	behind bool // a line has taken longer than Patience, or others wait behind it
	kept   []kept
	left   uint64 // out, for lack of room
}

type kept struct {
	to   slog.Handler
	line slog.Record
}

// write returns when the line is written, or kept.
func (o *outlet) write(ctx context.Context, to slog.Handler, r slog.Record) error {
	if o.keep(to, r) {
		return nil
	}
	done := make(chan error, 1)
	go func() { done <- to.Handle(ctx, r) }()
	select {
	case err := <-done:
		return err
	case <-time.After(Patience):
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.behind {
		o.behind = true
		go func() {
			<-done
			o.catchUp()
		}()
	}
	return nil
}

// keep is false if nobody has to wait.
func (o *outlet) keep(to slog.Handler, r slog.Record) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case !o.behind:
		return false
	case len(o.kept) < maxKept:
		o.kept = append(o.kept, kept{to, r})
	default:
		o.left++
	}
	return true
}

// catchUp writes what was kept.
func (o *outlet) catchUp() {
	for {
		o.mu.Lock()
		list, left := o.kept, o.left
		o.kept, o.left = nil, 0
		o.behind = len(list) > 0
		o.mu.Unlock()
		if len(list) == 0 {
			return
		}
		if left > 0 {
			list[len(list)-1].line.AddAttrs(slog.Uint64("left_out", left))
		}
		for _, k := range list {
			_ = k.to.Handle(context.Background(), k.line) // nobody is there any more to be told
		}
	}
}
