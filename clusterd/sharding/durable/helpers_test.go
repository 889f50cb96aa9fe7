package durable_test

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// script is a behavior that a test writes in place. Its state and its messages are numbers.
type script struct {
	started func(c *durable.Context, state *int64) error // may be nil
	receive func(c *durable.Context, state *int64, m int64) error
}

func (s script) kind(name string) durable.Kind[*wrapperspb.Int64Value] {
	return durable.NewKind(name, func(string) durable.Behavior[*wrapperspb.Int64Value] { return &scripted{script: s} })
}

type scripted struct {
	script
	state wrapperspb.Int64Value
}

func (s *scripted) State() proto.Message { return &s.state }

func (s *scripted) Started(c *durable.Context) error {
	if s.started == nil {
		return nil
	}
	return s.started(c, &s.state.Value)
}

func (s *scripted) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	return s.receive(c, &s.state.Value, m.Value)
}

// askKit asks an entity in a kit for a number.
func askKit(k *durabletest.Kit, kind durable.Kind[*wrapperspb.Int64Value], id string, m int64) (int64, error) {
	answer, err := durable.Ask[*wrapperspb.Int64Value](k.Context(), kind.Ref(k.System(), id).With(wrapperspb.Int64(m)))
	return answer.GetValue(), err
}

// askNumber asks an entity for a number, and waits for the reply until the timeout.
func askNumber(ref actor.Ref[*wrapperspb.Int64Value], m int64, timeout time.Duration) (int64, error) {
	reply, err := durable.Ask[*wrapperspb.Int64Value](context.Background(), ref.With(wrapperspb.Int64(m)).Within(timeout))
	return reply.GetValue(), err
}

// warningLog collects the lines that nodes log at WARN and above.
type warningLog struct {
	mu    sync.Mutex
	lines []string
}

func (w *warningLog) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lines = append(w.lines, string(line))
	return len(line), nil
}

// with returns the lines that contain all of the given parts.
func (w *warningLog) with(parts ...string) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.lines), func(line string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) })
	})
}

// wantOne checks that exactly one line contains all of the given parts.
func (w *warningLog) wantOne(t *testing.T, parts ...string) {
	t.Helper()
	if got := len(w.with(parts...)); got != 1 {
		t.Errorf("got %d lines with %q, want 1; the log is:\n%s", got, parts, strings.Join(w.with(), ""))
	}
}

// runLogged runs f on nodes with the given services, once their shards have settled.
func runLogged(t *testing.T, nodes int, f func(*clustertest.Kit, *warningLog), services ...clusterd.Service) {
	t.Helper()
	log := new(warningLog)
	logger := slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	clustertest.Run(t, nodes, func(int) clusterd.Config {
		return clusterd.Config{Logger: logger, Services: services}
	}, func(k *clustertest.Kit) {
		time.Sleep(15 * time.Second)
		f(k, log)
	})
}

// oneShard hosts kinds in a single shard with the given number of replicas.
func oneShard(replicas int, kinds ...durable.AnyKind) clusterd.Service {
	return durable.Host(durable.Config{Shards: 1, Replicas: replicas}, kinds...)
}

// primaryOfFirstShard returns the number of the node that runs shard 0.
func primaryOfFirstShard(k *clustertest.Kit) int {
	k.T.Helper()
	row, err := durable.RowOf(k.Node(1), 0)
	for i := 1; i <= k.Len(); i++ {
		if k.Address(i) == row.Primary {
			return i
		}
	}
	k.T.Fatalf("shard 0 has no primary: %+v, %v", row, err)
	return 0
}
