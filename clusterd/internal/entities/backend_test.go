package entities

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
)

// manualBackend commits nothing by itself: the test takes the proposals and reports their progress.
type manualBackend struct {
	Alone
	proposals []Proposal
	leaseLost bool
	capacity  Capacity
}

func (b *manualBackend) Propose(p Proposal)    { b.proposals = append(b.proposals, p) }
func (b *manualBackend) MayServe(int) bool     { return !b.leaseLost }
func (b *manualBackend) Capacity(int) Capacity { return b.capacity }

func (b *manualBackend) take() (all []Proposal) {
	all, b.proposals = b.proposals, nil
	return all
}

func backendOf(sa *shardActor) *manualBackend { return sa.shard.rt.backend.(*manualBackend) }

func testConfig(sys *actor.System, kinds ...*Kind) Config {
	cfg := Config{
		System: sys, Log: sys.Log(), Kinds: map[string]*Kind{}, Poke: func() {},
		Shards: 1, MaxLive: 4096, Idle: 2 * time.Minute, MaxWait: 10 * time.Second,
	}
	for _, k := range kinds {
		cfg.Kinds[k.Name] = k
	}
	return cfg
}

// newManualShard returns the only shard of a runtime on a manualBackend, in its first run. It has no
// mailbox, so only the test calls it.
func newManualShard(t *testing.T) *shardActor {
	t.Helper()
	sys, err := actor.NewSystem(actor.Config{Address: "a:1", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { sys.Close(context.Background()) })
	rt, err := New(testConfig(sys), &manualBackend{replica: new(wholeReplica)})
	if err != nil {
		t.Fatal(err)
	}
	return newManualActor(rt)
}

func newManualActor(rt *Runtime) *shardActor {
	sa := &shardActor{shard: newShard(rt, 0)}
	replica := newWholeReplica()
	sa.beginRun(1, replica.State(), replica)
	return sa
}

// fillLog makes the commit log refuse new work until its commands are applied.
func fillLog(sa *shardActor) {
	for log := sa.run.log; !log.Full(Quorum); log.Submit() {
		log.Reserve(Quorum, 0)
	}
}

type Behavior[M any] interface{ Receive(*Context, M) error }

func newKind[M any](name string, level Level, create func(id string) Behavior[M]) *Kind {
	return &Kind{Name: name, Level: level, New: func(id string) (*Instance, error) {
		b := create(id)
		in := &Instance{
			Behavior: b,
			Accepts:  func(m any) bool { _, ok := m.(M); return ok },
			Receive:  func(c *Context, m any) error { return b.Receive(c, m.(M)) },
		}
		if s, ok := b.(interface{ Started(*Context) error }); ok {
			in.OnStart = s.Started
		}
		return in, nil
	}}
}
