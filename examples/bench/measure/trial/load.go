package trial

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// Load is a set of running clients. Each key has a few sequential writers and readers.
type Load struct {
	Acked atomic.Int64 // writes
	Read  atomic.Int64
	// NotDone and Unknown count the operations that ended with these errors.
	NotDone atomic.Int64
	Unknown atomic.Int64

	c      *Cluster
	keys   []string
	cancel context.CancelFunc
	done   sync.WaitGroup
	start  time.Time

	mu      sync.Mutex
	history map[string][]porcupine.Operation // by key
	last    map[string]time.Time             // a write of the key was acknowledged
	gaps    map[string]time.Duration         // the longest between two of them
	finals  map[string]string                // what was read when nobody wrote any more
	open    map[string]bool                  // writes that may happen at any later time
}

// op is what a client does: it writes value, or reads if that is "".
type op struct{ value string }

// StartLoad starts clients for n new keys, whose names begin with name; perKey clients
// for each, at least 2.
func (c *Cluster) StartLoad(ctx context.Context, name string, n, perKey int) *Load {
	ctx, cancel := context.WithCancel(ctx)
	l := &Load{
		c: c, cancel: cancel, start: time.Now(),
		history: map[string][]porcupine.Operation{}, last: map[string]time.Time{}, gaps: map[string]time.Duration{},
		finals: map[string]string{}, open: map[string]bool{},
	}
	for i := range n {
		key := fmt.Sprintf("%s key %d", name, i)
		l.keys = append(l.keys, key)
		for j := range perKey {
			l.done.Go(func() { l.client(ctx, key, i*perKey+j, j%2 == 0) })
		}
	}
	return l
}

// client runs operations in sequence. After a write of unknown outcome it reads until it gets a
// reply. Such writes may apply at any later time, so the checker finishes only if they are few.
func (l *Load) client(ctx context.Context, key string, id int, writes bool) {
	ref := durable.Ref(l.c.Node, Register(l.c.Plan.Level), key)
	unsure := false
	for n := 0; ctx.Err() == nil; n++ {
		in := op{}
		if writes && !unsure {
			in.value = fmt.Sprintf("%d.%d", id, n)
		}
		call := time.Since(l.start)
		answer, err := durable.Ask[*wrapperspb.StringValue](ctx, ref.With(wrapperspb.String(in.value)).Within(l.c.Plan.Patience))
		l.record(key, id, in, call, answer.GetValue(), err)
		if ctx.Err() == nil { // otherwise End has canceled it
			l.count(err)
		}
		unsure = err != nil && !errors.Is(err, durable.ErrNotDone)
		if _, ok := errors.AsType[*actor.Failure](err); ok {
			return
		}
		time.Sleep(l.c.Plan.Pause)
	}
}

// record adds an operation to the history.
func (l *Load) record(key string, id int, in op, call time.Duration, out string, err error) {
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	o := porcupine.Operation{ClientId: id, Input: in, Call: int64(call), Output: out, Return: int64(now.Sub(l.start))}
	switch {
	case err == nil && in.value != "":
		l.Acked.Add(1)
		if last, ok := l.last[key]; ok {
			l.gaps[key] = max(l.gaps[key], now.Sub(last))
		}
		l.last[key] = now
	case err == nil:
		l.Read.Add(1)
	case errors.Is(err, durable.ErrNotDone), in.value == "":
		return // a write that was not applied, or a failed read
	default:
		o.Return, o.Output = 1<<62, "?" // it may happen at any time from now on
		l.open[key+" "+in.value] = true
	}
	l.history[key] = append(l.history[key], o)
}

func (l *Load) count(err error) {
	switch {
	case errors.Is(err, durable.ErrNotDone):
		l.NotDone.Add(1)
	case errors.Is(err, durable.ErrUnknownOutcome):
		l.Unknown.Add(1)
		fmt.Fprintln(l.c.log, "client:", err)
	}
}

// Gap returns the longest time between two acknowledged writes of a key since the last call. accept
// selects the keys; nil selects all.
func (l *Load) Gap(accept func(key string) bool) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	var most time.Duration
	for key, gap := range l.gaps {
		if accept == nil || accept(key) {
			most = max(most, gap)
		}
	}
	clear(l.gaps)
	return most
}

// AckedSince reports whether each key had a write acknowledged since a moment.
func (l *Load) AckedSince(since time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range l.keys {
		if !l.last[key].After(since) {
			return false
		}
	}
	return true
}

// WaitAll waits until each key has a write acknowledged after since. It fails after a minute, not
// counting stalls of this process.
func (l *Load) WaitAll(ctx context.Context, since time.Time) error {
	spent := time.Duration(0)
	for last := time.Now(); !l.AckedSince(since); time.Sleep(time.Millisecond) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		spent, last = spent+min(time.Since(last), 2*time.Millisecond), time.Now()
		if spent > time.Minute {
			return fmt.Errorf("no writes for a minute, longest machine stall %v: %v", l.c.MaxStall(), l.stuckShards(since))
		}
	}
	return nil
}

// stuckShards returns the proxy's view of the shards whose keys have no write after since.
func (l *Load) stuckShards(since time.Time) (rows []durable.Row) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range l.keys {
		if row, err := durable.RowOf(l.c.Node, slots.Of(key)); err == nil && !l.last[key].After(since) {
			rows = append(rows, row)
		}
	}
	return rows
}

// PrimaryOf returns the address of a key's primary.
func (l *Load) PrimaryOf(key string) string {
	row, err := durable.RowOf(l.c.Node, slots.Of(key))
	if err != nil {
		return ""
	}
	return row.Primary
}

// End stops the clients and checks each key as a register, so a lost write shows as a stale read. It
// returns the keys that are not linearizable, and those whose check timed out.
func (l *Load) End() (bad, unknown []string) {
	l.cancel()
	l.done.Wait()
	for _, key := range l.keys {
		l.finalRead(key)
		switch porcupine.CheckOperationsTimeout(model, l.history[key], time.Minute) {
		case porcupine.Illegal:
			bad = append(bad, key)
		case porcupine.Unknown:
			unknown = append(unknown, key)
		}
	}
	l.history = nil
	return bad, unknown
}

// finalRead reads a key once more, when nobody writes.
func (l *Load) finalRead(key string) {
	call := time.Since(l.start)
	value := l.readKey(key)
	l.record(key, 0, op{}, call, value, nil)
	l.finals[key] = value
}

// readKey reads a key, retrying for a minute.
func (l *Load) readKey(key string) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	ref := durable.Ref(l.c.Node, Register(l.c.Plan.Level), key)
	for ctx.Err() == nil {
		answer, err := durable.Ask[*wrapperspb.StringValue](ctx, ref.With(wrapperspb.String("")).Within(l.c.Plan.Patience))
		if err == nil {
			return answer.GetValue()
		}
	}
	return "no answer"
}

// Changed returns the keys whose value is not what it was at the End, nor that of a
// write that was under way then.
func (l *Load) Changed() (keys []string) {
	for _, key := range l.keys {
		if now := l.readKey(key); now != l.finals[key] && !l.open[key+" "+now] {
			keys = append(keys, fmt.Sprintf("%s: %q is now %q", key, l.finals[key], now))
		}
	}
	return keys
}

// model is a register that is empty at first.
var model = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		in, now := input.(op), state.(string)
		if in.value != "" {
			return true, in.value
		}
		return output.(string) == now, now
	},
	Equal: func(a, b any) bool { return a == b },
}

// Keys returns the keys in use.
func (l *Load) Keys() []string { return l.keys }
