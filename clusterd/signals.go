package clusterd

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

// signalDebounce is how long a second signal counts as the first: some programs send one to a
// process and, in the next moment, to its group. Nobody presses Ctrl-C twice as fast.
const signalDebounce = 100 * time.Millisecond

// brokenPipe is never read. signal.Ignore is not used, since child processes would inherit it.
var brokenPipe = make(chan os.Signal, 1)

// UntilSignal returns a context that ends with ctx or the first SIGINT or SIGTERM, and a channel
// that is closed at the second signal. release stops handling them. It is for programs that do more
// at a signal than [Node.Run].
//
// It also catches SIGPIPE from then on. A write to a broken pipe, such as that of a crashed log
// collector, returns an error and does not end the program.
func UntilSignal(ctx context.Context) (first context.Context, second <-chan struct{}, release func()) {
	signal.Notify(brokenPipe, syscall.SIGPIPE)
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	first, second, end := watchSignals(ctx, signals)
	return first, second, func() { signal.Stop(signals); end() }
}

func watchSignals(ctx context.Context, signals <-chan os.Signal) (first context.Context, second <-chan struct{}, release func()) {
	first, cancel := context.WithCancel(ctx)
	again, stop, done := make(chan struct{}), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		var at time.Time
		for {
			select {
			case <-signals:
			case <-stop:
				return
			}
			switch {
			case at.IsZero():
				at = time.Now()
				cancel()
			case time.Since(at) >= signalDebounce:
				close(again)
				return
			}
		}
	}()
	return first, again, sync.OnceFunc(func() { close(stop); <-done; cancel() })
}

// Run waits for the end of the node, for the last line of main. SIGINT, SIGTERM
// or the end of ctx make it leave within Config.LeaveTimeout; a second signal
// stops it at once. It returns Err, or why the leave was cut short:
// context.DeadlineExceeded after LeaveTimeout, ErrInterrupted at a second signal.
//
// SIGHUP is left to the program, since many reload at it. Unhandled, it ends the process like a
// crash. To leave when the terminal is closed, pass the context of [signal.NotifyContext] for
// SIGHUP, unless [signal.Ignored] reports that the program runs under nohup.
func (n *Node) Run(ctx context.Context) error {
	if n.cfg.Harness.Gate != nil { // package signal crashes in virtual time
		return n.run(ctx, nil)
	}
	first, second, release := UntilSignal(ctx)
	defer release()
	return n.run(first, second)
}

func (n *Node) run(first context.Context, second <-chan struct{}) error {
	select {
	case <-first.Done():
	case <-n.done:
		return n.Err()
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	ctx, release := context.WithTimeout(ctx, n.cfg.LeaveTimeout)
	defer release()
	go func() {
		select {
		case <-second:
			cancel(ErrInterrupted)
		case <-ctx.Done():
		}
	}()
	return errors.Join(n.Leave(ctx), n.Err())
}
