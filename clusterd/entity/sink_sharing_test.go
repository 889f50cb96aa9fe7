package entity_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const sinkShards = 16

// sharedSink is a projection of several shards that has one connection, whose commits take some time.
type sharedSink struct {
	memorySink
	journal journal
	written [sinkShards][]string
}

func newSharedSink() *sharedSink {
	slow := func() (time.Duration, error) { return 50 * time.Millisecond, nil }
	return &sharedSink{connections: 4, fault: slow, journal: newJournal()}
}

// run passes the value of each event to handle, which may be nil.
func (s *sharedSink) run(t *testing.T, handle func(context.Context, string) error, test func(*user)) {
	if handle == nil {
		handle = func(context.Context, string) error { return nil }
	}
	onCluster(t, 1, func(int) clusterd.Config {
		backend := embedded.New(durable.Config{Store: new(store.Memory), Shards: sinkShards, Expect: 1})
		return nodeWith(entity.Host(backend, s.projectAfter(s.journal, true, handle)...))
	}, func(c *cluster) {
		c.must(report.WaitAll(c.Context(), c))
		advance(2 * time.Second)
		s.set(func() { s.transactions = 0 })
		test(&c.user)
	})
}

// writeRound writes the event "shard:round" to each shard.
func (s *sharedSink) writeRound(u *user) {
	var calls []chan error
	for shard, texts := range s.written {
		text := fmt.Sprintf("%d:%d", shard, len(texts))
		s.written[shard] = append(texts, text)
		calls = append(calls, background(func() error { return s.journal.tryWrite(u, typed.ShardEntity(shard, sinkShards), text) }))
	}
	for _, done := range calls {
		u.must(<-done)
	}
}

// wantAll checks that the results have each event once and in order, except those of some shards.
func (s *sharedSink) wantAll(u *user, except ...int) {
	u.Helper()
	for shard, want := range s.written {
		if slices.Contains(except, shard) {
			want = nil
		}
		got := slices.DeleteFunc(strings.Fields(s.String()), func(text string) bool { return !strings.HasPrefix(text, fmt.Sprint(shard, ":")) })
		equal(u, "results", fmt.Sprint(got), fmt.Sprint(want))
	}
}

func TestWaitingShardsShareATransaction(t *testing.T) {
	s := newSharedSink()
	s.run(t, nil, func(u *user) {
		s.writeRound(u)
		advance(time.Second)
		s.wantAll(u)
		s.set(func() { equal(u, "transactions", s.transactions, 2) })
	})
}

func TestFailingRecordDoesNotHoldUpOtherShards(t *testing.T) {
	fails := func(_, _ context.Context) error { return errBroken }
	blocks := func(tx, _ context.Context) error { <-tx.Done(); return tx.Err() }
	for name, c := range map[string]struct {
		fault          func(tx, test context.Context) error
		atCommit       bool
		finding, delay time.Duration // how long it takes to find the record, and the others' delay afterwards
	}{
		"error":           {fails, false, time.Second, time.Second},
		"panic":           {func(_, _ context.Context) error { panic("boom") }, false, time.Second, time.Second},
		"refused commit":  {fails, true, time.Second, time.Second},
		"blocked handler": {blocks, false, 150 * time.Second, 3 * time.Second},
		"blocked commit":  {blocks, true, 150 * time.Second, 3 * time.Second},
		"hung handler":    {func(_, test context.Context) error { <-test.Done(); return nil }, false, 75 * time.Second, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSharedSink()
			var test context.Context
			check := func(tx context.Context, atCommit bool, texts ...string) error {
				if atCommit == c.atCommit && slices.Contains(texts, "7:0") {
					return c.fault(tx, test)
				}
				return nil
			}
			s.constraint = func(tx context.Context, texts []string) error { return check(tx, true, texts...) }
			s.run(t, func(tx context.Context, text string) error { return check(tx, false, text) }, func(u *user) {
				test = u.Context()
				s.writeRound(u)
				advance(c.finding)
				s.wantAll(u, 7)
				for range 5 {
					s.writeRound(u)
					advance(c.delay)
					s.wantAll(u, 7)
				}
				o := reportOperator{u}
				o.expect(o.skip(o.failing()), "")
				advance(c.delay)
				s.written[7] = s.written[7][1:]
				s.wantAll(u)
			})
		})
	}
}

func TestSharedTransactionsApplyEachEventOnce(t *testing.T) {
	for seed := range uint64(3) {
		s, faults := newSharedSink(), rand.New(rand.NewPCG(seed, 1))
		oneIn := func(n int, fault error) (err error) {
			if faults.IntN(n) == 0 {
				return fault
			}
			return nil
		}
		s.connections = 8
		s.fault = func() (time.Duration, error) {
			return time.Duration(faults.IntN(200)) * time.Millisecond, oneIn(5, errBroken)
		}
		s.constraint = func(context.Context, []string) (err error) { s.set(func() { err = oneIn(10, errBroken) }); return err }
		s.run(t, func(context.Context, string) (err error) { s.set(func() { err = oneIn(40, errBroken) }); return err }, func(u *user) {
			for range 15 {
				s.writeRound(u)
				advance(500 * time.Millisecond)
			}
			u.must(report.WaitAll(u.within(time.Hour), u))
			s.wantAll(u)
		})
	}
}

func TestSlowHandlersDoNotTimeOutTogether(t *testing.T) {
	s := newSharedSink()
	s.run(t, func(tx context.Context, text string) error {
		if text == "0:0" { // it makes the handlers look fast
			return nil
		}
		err := takeTime(tx, 6*time.Second)
		equal(t, "the handler's error", err, nil)
		return err
	}, func(u *user) {
		s.writeRound(u)
		u.must(report.WaitAll(u.within(2*time.Minute), u))
		s.wantAll(u)
	})
}

func TestDeadlocksMakeTransactionsSmaller(t *testing.T) {
	s, deadlocks := newSharedSink(), 0
	s.constraint = func(_ context.Context, texts []string) error {
		if len(texts) <= 4 {
			return nil
		}
		s.set(func() { deadlocks++ })
		return typed.ErrDeadlock
	}
	s.run(t, nil, func(u *user) {
		for range 5 {
			s.writeRound(u)
			advance(2 * time.Second)
			s.wantAll(u)
		}
		s.set(func() { equal(u, "deadlocks", deadlocks, 1) })
	})
}

func TestLastingConflictIsReported(t *testing.T) {
	j, sink := newJournal(), &memorySink{constraint: func(context.Context, []string) error { return typed.ErrConflict }}
	onJournal(t, sink.project(j), func(_ *shard, u *user) {
		advance(30 * time.Second)
		u.wantFindings("")
		advance(time.Minute)
		u.wantStopped("conflicts with another")
	})
}
