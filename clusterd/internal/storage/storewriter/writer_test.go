package storewriter

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/store"
)

// recorder is a store that logs its successful batches and other events.
type recorder struct {
	store.Memory
	mu     sync.Mutex
	events []string
}

func (r *recorder) Apply(ops []store.Op, sync bool) error {
	if err := r.Memory.Apply(ops, sync); err != nil {
		return err
	}
	var keys []string
	for _, op := range ops {
		keys = append(keys, string(op.Key))
	}
	if sync {
		keys = append(keys, "sync")
	}
	r.note(strings.Join(keys, "+"))()
	return nil
}

func (r *recorder) Close() error { r.note("closed")(); return nil }

func (r *recorder) note(event string) func() {
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.events = append(r.events, event)
	}
}

func (r *recorder) want(t *testing.T, want ...string) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.events, want) {
		t.Errorf("got events %q, want %q", r.events, want)
	}
}

func puts(keys ...string) (ops []store.Op) {
	for _, k := range keys {
		ops = append(ops, store.Put([]byte(k), nil))
	}
	return ops
}

func start(t *testing.T, cfg Config) *Writer {
	w := New(cfg)
	w.Start()
	t.Cleanup(func() {
		if err := w.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return w
}

func TestJobsQueuedDuringAWriteShareOneSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := new(recorder)
		s.Fault = func([]store.Op, bool) error { time.Sleep(time.Millisecond); return nil }
		w := start(t, Config{Store: s})
		w.Put(Job{Ops: puts("a")})
		synctest.Wait()
		w.Put(Job{Ops: puts("b"), Sync: true, Done: s.note("b done")})
		w.Put(Job{Ops: puts("c"), Done: s.note("c done")})
		w.Put(Job{Write: func(s store.Store) error { return s.Apply(puts("alone"), false) }})
		w.Put(Job{Ops: puts("d")})
		time.Sleep(time.Second)
		s.want(t, "a", "b+c+sync", "b done", "c done", "alone", "d")
	})
}

func TestBatchEndsAtItsLimits(t *testing.T) {
	for name, half := range map[string]Job{
		"ops":   {Ops: make([]store.Op, maxBatchOps/2)},
		"bytes": {Ops: []store.Op{{Value: make([]byte, maxBatchBytes/2)}}},
	} {
		if got := batchLen([]Job{half, half, half}); got != 2 {
			t.Errorf("%s: got %d jobs, want 2", name, got)
		}
	}
}

func TestFailedWriteIsRetriedBeforeLaterJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, until := new(recorder), time.Now().Add(time.Minute)
		s.Fault = func([]store.Op, bool) error {
			if time.Now().Before(until) {
				return store.ErrFull
			}
			return nil
		}
		var full []bool
		w := start(t, Config{
			Store: s, MeasureEvery: time.Hour,
			OnFault: func(err error) { s.note(map[bool]string{false: "fault", true: "recovered"}[err == nil])() },
			OnStats: func(st Stats) { full = append(full, st.Full) },
		})
		w.Put(Job{Ops: puts("a"), Done: s.note("done")})
		time.Sleep(time.Second)
		w.Put(Job{Ops: puts("b")})
		if !errors.Is(w.Fault(), store.ErrFull) || !w.Stuck(time.Second) || w.Stuck(2*time.Second) {
			t.Errorf("after 1s: fault %v, stuck for 1s %t, for 2s %t", w.Fault(), w.Stuck(time.Second), w.Stuck(2*time.Second))
		}
		time.Sleep(time.Until(until) + maxBackoff)
		synctest.Wait()
		s.want(t, "fault", "a", "recovered", "done", "b")
		if got := slices.Compact(full); w.Fault() != nil || w.Stuck(0) || !slices.Equal(got, []bool{false, true, false}) {
			t.Errorf("after recovery: fault %v, stuck %t, Stats.Full %v", w.Fault(), w.Stuck(0), got)
		}
	})
}

func TestHungWriteIsDetectedAndDelaysClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := new(recorder)
		s.Fault = func([]store.Op, bool) error { time.Sleep(time.Minute); return nil }
		w := New(Config{Store: s})
		w.Start()
		w.Put(Job{Ops: puts("a")})
		if time.Sleep(HangTimeout - 1); w.Stuck(0) {
			t.Error("stuck before HangTimeout")
		}
		ctx, cancel := context.WithTimeout(t.Context(), 1)
		defer cancel()
		if err := w.Stop(ctx); !errors.Is(err, context.DeadlineExceeded) || !w.Stuck(time.Hour) {
			t.Errorf("got %v and stuck %t, want a timeout and true", err, w.Stuck(time.Hour))
		}
		<-w.Exited()
		synctest.Wait()
		s.want(t, "a", "closed")
	})
}

func TestFullDiskDropsExpendableJobsAndDeletesEarly(t *testing.T) {
	s := &recorder{Limit: 4}
	w := New(Config{Store: s, OnFault: func(err error) { t.Fatalf("the write waits: %v", err) }})
	w.Put(Job{Ops: puts("old")})
	w.Put(Job{Write: func(s store.Store) error { return s.Apply(puts("new"), false) }})
	w.Put(Job{Ops: puts("snapshot"), Done: s.note("done"), Dropped: s.note("dropped")})
	deletion := []store.Op{store.Delete([]byte("old"))}
	w.Put(Job{Ops: deletion, Frees: deletion})
	for w.WriteNext() {
	}
	s.want(t, "old", "dropped", "old", "new", "old")
}

func TestFullDiskSplitsJobsByGroup(t *testing.T) {
	s := new(recorder)
	s.Fault = func(ops []store.Op, _ bool) error {
		if len(ops) > 2 {
			return store.ErrFull
		}
		return nil
	}
	w := New(Config{Store: s, OnFault: func(err error) { t.Fatalf("the write waits: %v", err) }})
	w.Put(Job{Ops: puts("a1", "b1", "a2"), Sync: true, Done: s.note("done"), GroupOf: func(key []byte) uint32 { return uint32(key[0]) }})
	w.Put(Job{Ops: puts("c", "d")})
	w.WriteNext()
	s.want(t, "a1+a2+sync", "b1+sync", "done", "c+d")
}

func TestFullDiskIsReportedAfterAJobWasDropped(t *testing.T) {
	var got error
	w := New(Config{Store: &store.Memory{Limit: 1}, OnFault: func(err error) { got = err }})
	w.Put(Job{Dropped: func() {}})
	w.Put(Job{Ops: puts("large")})
	if err := w.Stop(t.Context()); err != nil || w.WriteNext() || !errors.Is(got, store.ErrFull) {
		t.Errorf("Stop returned %v and OnFault got %v, want nil and ErrFull", err, got)
	}
}

func TestStatsReportSpaceAndMedianLatency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got Stats
		w := New(Config{Store: &store.Memory{Limit: 10}, OnStats: func(s Stats) { got = s }})
		for _, d := range []time.Duration{1, 2, time.Hour, 3, 4} {
			w.Put(Job{Write: func(s store.Store) error { time.Sleep(d); return s.Apply(puts("a"), true) }})
			w.WriteNext()
		}
		if want := (Stats{Space: store.Space{Used: 1, Free: 9}, SpaceKnown: true, Latency: 3}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}
