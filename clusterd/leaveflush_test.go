package clusterd_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
)

// slowSink returns node 2's ref to an actor on node 1 that counts its messages. The link carries
// 6 MB/s.
func slowSink(k *clustertest.Kit) (actor.Ref[[]byte], *atomic.Int32) {
	k.Settle()
	k.Slow(1, 2, 10*time.Millisecond)
	count := new(atomic.Int32)
	sink, err := actor.Spawn(k.Node(1).System(), "", actor.Func(func(*actor.Context[[]byte], []byte) error {
		count.Add(1)
		return nil
	}))
	if err != nil {
		k.T.Fatal(err)
	}
	return actor.RefOf[[]byte](k.Node(2).System(), pa.NewPID(k.Address(1), sink.PID().Id)), count
}

func TestLeaveFlushesSendQueues(t *testing.T) {
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		sink, count := slowSink(k)
		for range 1000 {
			sink.Tell(make([]byte, 10<<10))
		}
		err := k.Node(2).Close()
		if time.Sleep(time.Second); err != nil || count.Load() != 1000 {
			k.T.Errorf("Close() = %v, and %d of 1000 messages arrived", err, count.Load())
		}
	})
}

func TestLeaveWarnsOnlyIfItsQueuesDoNotEmpty(t *testing.T) {
	for latency, want := range map[time.Duration]int{10 * time.Millisecond: 0, 150 * time.Millisecond: 1} {
		var log strings.Builder
		config := func(i int) (cfg clusterd.Config) {
			if i == 2 {
				cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
			}
			return cfg
		}
		clustertest.Run(t, 2, config, func(k *clustertest.Kit) {
			sink, _ := slowSink(k)
			k.Slow(1, 2, latency)
			for range 1000 {
				sink.Tell(make([]byte, 10<<10))
			}
			if err := k.Node(2).Close(); (err != nil) != (want > 0) || errors.Is(err, context.DeadlineExceeded) {
				k.T.Errorf("with a latency of %v: Close() = %v, want an error exactly if messages are unsent", latency, err)
			}
		})
		if got := strings.Count(log.String(), `level=WARN msg="leaving with unsent messages`); got != want {
			t.Errorf("with a latency of %v: got %d warnings, want %d:\n%s", latency, got, want, &log)
		}
	}
}

func TestEndlessSenderDoesNotBlockLeave(t *testing.T) {
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		sink, _ := slowSink(k)
		go func() {
			for sink.Send(k.T.Context(), make([]byte, 10<<10)) == nil {
			}
		}()
		if err := k.Node(2).Close(); err != nil {
			k.T.Error(err)
		}
	})
}

// TestFlushLeavesTimeForTheRemoval: tasks have taken half of LeaveTimeout, and the queue needs the rest.
func TestFlushLeavesTimeForTheRemoval(t *testing.T) {
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		sink, _ := slowSink(k)
		k.Slow(1, 2, 50*time.Millisecond)
		k.Node(2).OnLeave(clusterd.HandedOver, "slow", func(context.Context) error {
			time.Sleep(4900 * time.Millisecond)
			for range 1000 {
				sink.Tell(make([]byte, 10<<10))
			}
			return nil
		})
		if err := k.Node(2).Close(); errors.Is(err, context.DeadlineExceeded) || !strings.Contains(fmt.Sprint(err), "unsent messages") {
			k.T.Errorf("Close() = %v, want an error about the messages, and no timeout", err)
		}
	})
}
