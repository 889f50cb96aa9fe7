package durable_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// TestWorkForAKindThatIsNotHosted: nodes restart with a program that lacks a kind. Its timers, and
// what is sent to it, wait for one that has it, and the log says so.
func TestWorkForAKindThatIsNotHosted(t *testing.T) {
	const jobs = 16
	for name, c := range map[string]struct {
		first string // the kind that has the timers
		want  string
	}{
		"timers": {"job", `message of a timer failed.*kind=job.*no kind`},
		"sends":  {"relay", `message of another entity waits.*kind=job`},
	} {
		t.Run(name, func(t *testing.T) {
			var done atomic.Int64
			job := later("job", func(*durable.Context) error { done.Add(1); return nil })
			relay := later("relay", func(c *durable.Context) error {
				err := c.Send(job.Ref(c.System(), "of "+c.ID()), wrapperspb.Int64(1))
				if err != nil { // on the node without the kind
					return c.After(time.Second, "later", wrapperspb.Int64(1))
				}
				return nil
			})
			var log bytes.Buffer
			logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
			kinds, stores := []durable.AnyKind{relay, job}, make([]store.Memory, 3)
			clustertest.Run(t, 3, func(i int) clusterd.Config {
				host := durable.Host(durable.Config{Shards: 4, Store: &stores[i-1]}, kinds...)
				return clusterd.Config{FinalizeUpgrades: true, Logger: logger, Services: []clusterd.Service{host}}
			}, func(k *clustertest.Kit) {
				settled(k, 3, 1, 2, 3)
				time.Sleep(5 * time.Second)
				first := map[string]durable.Kind[*wrapperspb.Int64Value]{"job": job, "relay": relay}[c.first]
				for i := range jobs {
					durable.Ref(k.Node(1), first, fmt.Sprint(i)).Tell(wrapperspb.Int64(0))
				}
				time.Sleep(time.Second)
				for _, hosted := range []int{1, 2} {
					kinds = kinds[:hosted]
					k.Kill(3)
					k.Restart(3)
					time.Sleep(2 * time.Minute)
					if got := done.Load(); (got == jobs) != (hosted == 2) {
						k.T.Errorf("node 3 hosts %d kinds: %d of %d jobs are done", hosted, got, jobs)
					}
				}
			})
			if !regexp.MustCompile(c.want).Match(log.Bytes()) {
				t.Errorf("want %q in the log:\n%s", c.want, &log)
			}
		})
	}
}

// TestSendToAForgottenKind: with package sharding any kind may be another node's, so Send cannot
// refuse one that nobody was given. The log tells that the message waits.
func TestSendToAForgottenKind(t *testing.T) {
	forgotten := later("job", nil)
	relay := later("relay", func(c *durable.Context) error { return c.Send(forgotten.Ref(c.System(), "j"), wrapperspb.Int64(1)) })
	var log bytes.Buffer
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{
			FinalizeUpgrades: true, Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})),
			Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, relay), sharding.Proxy()},
		}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		durable.Ref(k.Node(1), relay, "r").Tell(wrapperspb.Int64(1))
		time.Sleep(3 * time.Minute)
	})
	if want := `message of another entity waits.*job/j.*error=`; !regexp.MustCompile(want).Match(log.Bytes()) {
		t.Errorf("want %q in the log:\n%s", want, &log)
	}
}

// later is a kind that does its work at once for the message 1, and in half a minute for 0.
func later(name string, work func(*durable.Context) error) durable.Kind[*wrapperspb.Int64Value] {
	return script{receive: func(c *durable.Context, _ *int64, m int64) error {
		if m == 0 {
			return c.After(30*time.Second, "later", wrapperspb.Int64(1))
		}
		return work(c)
	}}.kind(name)
}
