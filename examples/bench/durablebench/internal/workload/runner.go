package workload

import (
	"context"
	crand "crypto/rand"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// Loads lists the names of the loads.
var Loads = []string{"add", "hot", "keyed", "hotkeyed", "transfer", "flow", "timers"}

// Supports reports whether a system has a natural form of a load. River has no calls that return a result.
func Supports(system, load string) bool {
	return system != "river" || load == "transfer" || load == "flow" || load == "timers"
}

// Runner runs loads, one at a time. For each, call Prepare, Run and Verify.
type Runner struct {
	cfg    Config
	app    app
	lastID atomic.Int64
	timers timerLoad

	mu    sync.Mutex
	want  map[string]int64 // what each counter must hold
	keyed []keyedCall      // the first few of the current load
}

type keyedCall struct {
	counter, key string
	reply        int64
}

// Result is the outcome of one measurement.
type Result struct {
	Took      time.Duration
	Latencies []time.Duration
}

// Open starts the application. On node 0 it returns once a first transfer has completed.
func Open(ctx context.Context, cfg Config) (*Runner, error) {
	a, err := apps[cfg.System](ctx, cfg)
	r := &Runner{cfg: cfg, app: a, want: map[string]int64{}}
	r.timers.runner = r
	if err == nil && cfg.Node == 0 {
		err = r.transfer(ctx, "first", "second")
	}
	return r, err
}

// Prepare does the part of a load that is not measured.
func (r *Runner) Prepare(ctx context.Context, load string, callers int) error {
	r.keyed = nil
	if load == "timers" {
		return r.timers.prepare(ctx, callers)
	}
	return nil
}

// Run measures a load. It stops at the first error.
func (r *Runner) Run(ctx context.Context, load string, callers int) (Result, error) {
	if load == "timers" {
		return r.timers.await(ctx)
	}
	pick, hot := func() string { return strconv.Itoa(rand.IntN(r.cfg.Counters)) }, fmt.Sprint("hot", r.lastID.Add(1))
	operation := map[string]func(int) error{
		"add":      func(int) error { return r.add(ctx, pick(), "") },
		"hot":      func(int) error { return r.add(ctx, hot, "") },
		"keyed":    func(int) error { return r.add(ctx, pick(), crand.Text()) },
		"hotkeyed": func(int) error { return r.add(ctx, hot, crand.Text()) },
		"transfer": func(int) error { return r.transfer(ctx, pick(), pick()) },
		"flow":     func(int) error { return r.flow(ctx) },
	}[load]
	end := time.Now().Add(r.cfg.Duration)
	return repeat(ctx, callers, func(int) bool { return time.Now().Before(end) }, operation)
}

// Verify repeats some calls with their idempotency keys, and then checks every stored counter.
func (r *Runner) Verify(ctx context.Context) error {
	for _, c := range r.keyed {
		if again, err := r.app.(adder).add(ctx, c.counter, c.key); err != nil || again != c.reply {
			return fmt.Errorf("a repeated key returned %d, %v; want %d", again, err, c.reply)
		}
	}
	got, err := r.app.counters(ctx)
	if err != nil {
		return err
	}
	for _, names := range []map[string]int64{r.want, got} {
		for name := range names {
			if got[name] != r.want[name] {
				return fmt.Errorf("counter %s is %d, want %d", name, got[name], r.want[name])
			}
		}
	}
	return nil
}

func (r *Runner) expect(counter string, change int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.want[counter] += change
}

func (r *Runner) add(ctx context.Context, counter, key string) error {
	const repeatedKeys = 8
	reply, err := r.app.(adder).add(ctx, counter, key)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.want[counter]++
	if key != "" && len(r.keyed) < repeatedKeys {
		r.keyed = append(r.keyed, keyedCall{counter, key, reply})
	}
	return err
}

func (r *Runner) transfer(ctx context.Context, from, to string) error {
	r.expect(from, -1)
	r.expect(to, 1)
	_, err := await(ctx, r.app.transfer, op{ID: r.lastID.Add(1), From: from, To: to})
	return err
}

func (r *Runner) flow(ctx context.Context) error {
	id := r.lastID.Add(1)
	value, err := await(ctx, r.app.flow, op{ID: id})
	if err == nil && value != id+steps {
		err = fmt.Errorf("workflow %d returned %d", id, value)
	}
	return err
}

// repeat calls f in a closed loop with the numbers from 0, while more returns true and no call has failed.
func repeat(ctx context.Context, callers int, more func(int) bool, f func(int) error) (Result, error) {
	var taken atomic.Int64
	next := func() int { return int(taken.Add(1) - 1) }
	group, ctx := errgroup.WithContext(ctx)
	latencies, began := make([][]time.Duration, callers), time.Now()
	for caller := range callers {
		group.Go(func() error {
			for i := next(); more(i) && ctx.Err() == nil; i = next() {
				asked := time.Now()
				if err := f(i); err != nil {
					return err
				}
				latencies[caller] = append(latencies[caller], time.Since(asked))
			}
			return ctx.Err()
		})
	}
	err := group.Wait()
	return Result{time.Since(began), slices.Concat(latencies...)}, err
}
