package workload

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"
)

// timerLoad sets one timer for each counter, and measures from their common due time.
type timerLoad struct {
	runner  *Runner
	due     time.Time
	fired   chan int64
	setting time.Duration // how long it takes to set all timers
}

// prepare returns shortly before the timers are due.
func (l *timerLoad) prepare(ctx context.Context, callers int) error {
	cfg := l.runner.cfg
	l.fired = make(chan int64, cfg.Counters)
	if l.setting == 0 { // warm up, then estimate, with timers that never fire
		never, n := time.Now().Add(24*time.Hour), cfg.Counters/20+1
		if err := errors.Join(l.set(ctx, callers, n, never), l.set(ctx, callers, n, never)); err != nil {
			return err
		}
	}
	l.due = time.Now().Add(2*l.setting + time.Second)
	if cfg.System == "river" {
		l.due = l.due.Add(4 * time.Second) // its scheduler must see the jobs first, and runs every 5 s
	}
	if err := l.set(ctx, callers, cfg.Counters, l.due); err != nil {
		return err
	}
	spare := time.Until(l.due)
	if spare < 0 || len(l.fired) > 0 {
		return fmt.Errorf("%d timers fired before the last was set, with %v to spare", len(l.fired), spare)
	}
	time.Sleep(spare - 50*time.Millisecond)
	return nil
}

func (l *timerLoad) set(ctx context.Context, callers, n int, due time.Time) error {
	result, err := repeat(ctx, callers, func(i int) bool { return i < n }, func(i int) error {
		o := op{ID: l.runner.lastID.Add(1), To: strconv.Itoa(i), Due: due}
		waiting.Store(o.ID, l.fired)
		return l.runner.app.timer(ctx, o)
	})
	l.setting = result.Took * time.Duration(l.runner.cfg.Counters) / time.Duration(n)
	return err
}

// await returns the delays of all timers.
func (l *timerLoad) await(ctx context.Context) (r Result, err error) {
	for i := range l.runner.cfg.Counters {
		select {
		case <-l.fired:
			l.runner.expect(strconv.Itoa(i), 1)
			r.Took = time.Since(l.due)
			r.Latencies = append(r.Latencies, r.Took)
		case <-ctx.Done():
			return r, ctx.Err()
		}
	}
	return r, nil
}
