package durable_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// waiter asks another entity of its shard and waits for the answer, which cannot come.
type waiter struct{ counter }

func (w *waiter) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	if c.ID() != "{a}1" {
		return w.counter.Receive(c, m)
	}
	_, err := durable.Ask[any](c.Context(), Waiter.Ref(c.System(), "{a}2").With(m).Within(10*time.Second))
	return err
}

var Waiter durable.Kind[*wrapperspb.Int64Value]

func init() {
	Waiter = durable.NewKind("waiter", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &waiter{} })
}

// TestBehaviorThatWaits: it keeps all entities of its shard from going on, so the log names it.
func TestBehaviorThatWaits(t *testing.T) {
	var log strings.Builder
	logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Logger: logger, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 8}, Waiter)}}
	}, func(k *clustertest.Kit) {
		ask := func(id string) {
			durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), Waiter, id).With(wrapperspb.Int64(1)))
		}
		for range 100 {
			ask("b") // each time for a moment
			time.Sleep(100 * time.Millisecond)
		}
		ask("{a}1")
	})
	if text := log.String(); strings.Count(text, "keeps its shard waiting") != 1 || !strings.Contains(text, "kind=waiter id={a}1") {
		t.Errorf("want one line on {a}1 in the log:\n%s", text)
	}
}

// dawdler waits in what it gives to Then.
type dawdler struct{}

func (dawdler) Receive(c *durable.Context, _ *wrapperspb.Int64Value) error {
	if c.ID() == "then" {
		c.Then(func() { time.Sleep(10 * time.Second) })
	}
	return nil
}

// TestWaitingBesideReceive: a constructor and a callback keep their shard waiting too.
func TestWaitingBesideReceive(t *testing.T) {
	kind := durable.NewKind("dawdler", func(id string) durable.Behavior[*wrapperspb.Int64Value] {
		if id == "new" {
			time.Sleep(10 * time.Second)
		}
		return dawdler{}
	})
	for _, id := range []string{"new", "then"} {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		clustertest.Run(t, 3, func(int) clusterd.Config {
			return clusterd.Config{Logger: logger, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, kind)}}
		}, func(k *clustertest.Kit) {
			durable.Ref(k.Node(1), kind, id).Tell(wrapperspb.Int64(1))
			time.Sleep(30 * time.Second)
		})
		if text := log.String(); !strings.Contains(text, "keeps its shard waiting") || !strings.Contains(text, "kind=dawdler id="+id) {
			t.Errorf("want a line on %s in the log:\n%s", id, text)
		}
	}
}
