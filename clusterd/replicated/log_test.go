package replicated_test

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
)

// hook is a log handler that passes the message of each line to a function.
type hook func(message string)

func (h hook) Enabled(context.Context, slog.Level) bool      { return true }
func (h hook) Handle(_ context.Context, r slog.Record) error { h(r.Message); return nil }
func (h hook) WithAttrs([]slog.Attr) slog.Handler            { return h }
func (h hook) WithGroup(string) slog.Handler                 { return h }

// TestLogHandlerUsesTheTables: a log handler may read replicated data, so nothing is logged
// under its lock.
func TestLogHandlerUsesTheTables(t *testing.T) {
	ratios := replicated.NewMerged("ratios", func(a, b float64) float64 { return a / b })
	for line, cause := range map[string]func(k *clustertest.Kit){
		"cannot merge replicated values": func(k *clustertest.Kit) {
			must(k, ratios.At(k.Node(1)).Set("ada", 9))
			must(k, ratios.At(k.Node(1)).Set("ada", 0))
		},
		"message of the tables refused": func(k *clustertest.Kit) {
			k.Node(2).System().Proto().Root.Send(pa.NewPID(k.Address(1), "$spread/service"), []byte{})
		},
	} {
		t.Run(line, func(t *testing.T) {
			var node atomic.Pointer[clusterd.Node]
			var read atomic.Bool
			log := slog.New(hook(func(message string) {
				if n := node.Load(); n != nil && strings.HasPrefix(message, line) {
					names.At(n).Get("level")
					read.Store(true)
				}
			}))
			clustertest.Run(t, 2, func(int) clusterd.Config {
				return clusterd.Config{Logger: log, Services: []clusterd.Service{replicated.Host(ratios)}}
			}, func(k *clustertest.Kit) {
				node.Store(k.Node(1))
				cause(k)
				k.Eventually("the handler has read", read.Load)
			})
		})
	}
}

// TestMergeMayLog: a merge function runs under the lock of the tables, and cannot know that the
// handler of its log publishes.
func TestMergeMayLog(t *testing.T) {
	lines := pubsub.NewTopic[string]("log")
	var log *slog.Logger
	most := replicated.NewMerged("most", func(a, b int) int { log.Info("merged"); return max(a, b) })
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(most), pubsub.Host()}}
	}, func(k *clustertest.Kit) {
		published := false
		log = slog.New(hook(func(message string) { published = lines.Publish(k.Node(1), message) == nil }))
		must(k, most.At(k.Node(1)).Set("ada", 1))
		must(k, most.At(k.Node(1)).Set("ada", 2))
		if !published {
			k.T.Error("nothing was published")
		}
	})
}
