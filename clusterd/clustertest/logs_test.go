package clustertest_test

import (
	"context"
	"fmt"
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
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// journal is a slog.Handler that keeps what is logged at Warn and above.
type journal struct {
	*entries
	with []slog.Attr
}

type entries struct {
	mu    sync.Mutex
	lines []string
}

func newJournal() journal { return journal{entries: new(entries)} }

func (j journal) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelWarn }
func (j journal) WithGroup(string) slog.Handler                { return j }
func (j journal) WithAttrs(attrs []slog.Attr) slog.Handler {
	return journal{j.entries, append(slices.Clip(j.with), attrs...)}
}

func (j journal) Handle(_ context.Context, r slog.Record) error {
	line := r.Level.String() + " " + r.Message
	for _, a := range j.with {
		line += " " + a.String()
	}
	r.Attrs(func(a slog.Attr) bool {
		switch a.Key {
		case "uid":
		case "remedy":
			line += " remedy"
		default:
			line += " " + a.String()
		}
		return true
	})
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines = append(j.lines, line)
	return nil
}

// take returns what was logged since the last call, sorted.
func (e *entries) take() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	lines := e.lines
	e.lines = nil
	slices.Sort(lines)
	return lines
}

// total is a durable entity.
type total struct{ sum wrapperspb.Int64Value }

func (s *total) State() proto.Message { return &s.sum }

func (s *total) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	s.sum.Value += m.Value
	c.Reply(wrapperspb.Int64(s.sum.Value))
	return nil
}

var Total = durable.NewKind("total", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &total{} })

// TestClusterLogsOnlyExpectedWarnings holds which lines an operator reads at Warn and above, and that nothing
// is called undeliverable that nobody had sent.
func TestClusterLogsOnlyExpectedWarnings(t *testing.T) {
	longtest.Only(t)
	gone := func(by, member int) string {
		return fmt.Sprintf("WARN member removed without leaving node=n%d:1 member=n%d:1 status=removed cause=unreachable remedy", by, member)
	}
	const pauses = "WARN lost contact with a quorum; pausing entities node=n%d:1 remedy"
	const waits = `WARN waiting node=n%d:1 for=n3:1, n4:1, n5:1 why=this node cannot reach a quorum of its cluster and makes no decisions until it can`
	const back = "WARN removed from the cluster; rejoining under a new UID node=n%d:1 cause=unreachable"
	for _, tt := range []struct {
		name  string
		nodes int
		play  func(k *clustertest.Kit)
		want  []string
	}{
		{"a leave", 3, func(k *clustertest.Kit) {
			leave(k, 3)
		}, nil},
		{"a crash", 3, func(k *clustertest.Kit) {
			k.Kill(3)
		}, []string{gone(1, 3), gone(2, 3)}},
		{"a cut and its end", 5, func(k *clustertest.Kit) {
			k.Split([]int{1, 2}, []int{3, 4, 5})
			time.Sleep(20 * time.Second)
			k.HealAll()
			k.Settle()
		}, []string{
			gone(3, 1), gone(3, 2), gone(4, 1), gone(4, 2), gone(5, 1), gone(5, 2),
			fmt.Sprintf(pauses, 1), fmt.Sprintf(pauses, 2),
			fmt.Sprintf(waits, 1), fmt.Sprintf(waits, 2),
			fmt.Sprintf(back, 1), fmt.Sprintf(back, 2),
		}},
		{"the same node crashes twice within a minute", 3, func(k *clustertest.Kit) {
			for range 2 {
				k.Kill(3)
				time.Sleep(10 * time.Second)
				k.Restart(3)
				k.Settle()
			}
		}, []string{gone(1, 3), gone(1, 3), gone(2, 3), gone(2, 3)}},
		{"a broken link", 5, func(k *clustertest.Kit) {
			k.Cut(4, 5)
			time.Sleep(3 * time.Second)
			k.HealAll()
		}, []string{
			"WARN link to a member is broken, although other nodes reach it node=n4:1 member=n5:1",
			"WARN link to a member is broken, although other nodes reach it node=n5:1 member=n4:1",
		}},
		{"a rolling restart", 5, func(k *clustertest.Kit) {
			for i := 1; i <= 5; i++ {
				leave(k, i)
				k.Restart(i)
				k.Settle()
			}
		}, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			log := newJournal()
			cfg := func(int) clusterd.Config {
				return clusterd.Config{
					Timing: engine.Fast(), Logger: slog.New(log),
					// Copies on all nodes: two that are cut off never have most of them.
					Services: []clusterd.Service{sharding.Host(Echo), durable.Host(durable.Config{Shards: 8, Replicas: tt.nodes}, Total)},
				}
			}
			clustertest.Run(t, tt.nodes, cfg, func(k *clustertest.Kit) {
				time.Sleep(10 * time.Second)
				if got := log.take(); len(got) > 0 {
					k.T.Errorf("at the start: got\n%s", strings.Join(got, "\n"))
				}
				tt.play(k)
				time.Sleep(3 * time.Minute / time.Duration(race.Less(1, 9))) // protocols that never give up would still be at it
				slices.Sort(tt.want)
				if got := log.take(); !slices.Equal(got, tt.want) {
					k.T.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(tt.want, "\n"))
				}
				for i := 1; i <= k.Len(); i++ {
					if got := k.Node(i).System().DeadLetters(); got != (actor.DeadLetterCounts{}) {
						k.T.Errorf("node %d has dead letters, and nobody sent anything: %+v", i, got)
					}
				}
			})
		})
	}
}
