package clusterd

import (
	"context"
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

// UntilSignal returns a context that is canceled with ctx or by the first SIGINT or SIGTERM, and a
// channel that is closed by the second signal. Call release to stop handling the signals. Use it in
// programs that need more control over shutdown than [Node.Run] gives.
//
// UntilSignal also catches SIGPIPE for the rest of the process's life. A write to a broken pipe,
// such as that of a crashed log collector, then returns an error instead of terminating the
// program.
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

// Run blocks until the node stops, and is usually the last call in main. On SIGINT or SIGTERM, or
// when ctx is done, the node leaves gracefully within Config.LeaveTimeout. A second signal stops it
// immediately. Run returns [context.DeadlineExceeded] if the leave timed out, [ErrInterrupted]
// after a second signal, and otherwise the result of [Node.Err], which reports unfinished work, unsent
// messages, a state that could not move, or a disk that kept failing.
//
// Run does not handle SIGHUP, which many programs use to reload their configuration. An unhandled
// SIGHUP terminates the process like a crash. To leave gracefully when the terminal is closed, pass
// a context from [signal.NotifyContext] for SIGHUP, unless [signal.Ignored] reports that the
// program runs under nohup.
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
	return n.Leave(ctx)
}
