package sharding_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding"
)

// blob is a mover that grows by as many bytes as it is told, and answers with its size.
type blob struct{ data []byte }

func (b *blob) Receive(c *actor.Context[*wrapperspb.Int64Value], m *wrapperspb.Int64Value) error {
	b.data = append(b.data, make([]byte, m.Value)...)
	c.Reply(wrapperspb.Int64(int64(len(b.data))))
	return nil
}

func (b *blob) Snapshot() (proto.Message, error) { return wrapperspb.Bytes(b.data), nil }

func (b *blob) Restore(m proto.Message) error {
	b.data = m.(*wrapperspb.BytesValue).GetValue()
	return nil
}

var blobs = actor.NewKind("blob", func(string) actor.Behavior[*wrapperspb.Int64Value] { return new(blob) })

func grow(k *clustertest.Kit, id string, by int) int {
	k.T.Helper()
	size, err := actor.Ask[*wrapperspb.Int64Value](k.T.Context(), sharding.Ref(k.Node(1), blobs, id).With(wrapperspb.Int64(int64(by))))
	if err != nil {
		k.T.Fatal(err)
	}
	return int(size.Value)
}

// idsAt returns ids whose home is a node.
func idsAt(k *clustertest.Kit, node int, kind string, n int) (ids []string) {
	k.Settle()
	time.Sleep(2 * time.Second)
	for i := 0; len(ids) < n; i++ {
		if id := fmt.Sprint("e", i); sharding.Home(k.Node(1), kind, id) == k.Address(node) {
			ids = append(ids, id)
		}
	}
	return ids
}

// warnings fails a test for each line of a log, from when it is set.
type warnings struct{ t atomic.Pointer[testing.T] }

func (w *warnings) Write(line []byte) (int, error) {
	if t := w.t.Load(); t != nil {
		t.Errorf("%s", line)
	}
	return len(line), nil
}

// A node leaves over a slow link: in time, with all states, each sent once, and nobody misses a heartbeat.
func TestLeaveOverSlowLink(t *testing.T) {
	for _, c := range []struct {
		name           string
		delay, timeout time.Duration
		entities, size int
	}{
		{"small states and the default time-out", 100 * time.Millisecond, 0, 20, 10},
		{"large states", 200 * time.Millisecond, time.Minute, 3, 900 << 10},
		{"many states", 200 * time.Millisecond, time.Minute, 40, 60 << 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			var log warnings
			clustertest.Run(t, 2, func(int) clusterd.Config {
				return clusterd.Config{
					Services: []clusterd.Service{sharding.Host(blobs)}, LeaveTimeout: c.timeout,
					Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})),
				}
			}, func(k *clustertest.Kit) {
				ids := idsAt(k, 2, blobs.Name, c.entities)
				for _, id := range ids {
					grow(k, id, c.size)
				}
				k.Slow(1, 2, c.delay)
				log.t.Store(k.T)
				defer log.t.Store(nil)
				if err := k.Node(2).Close(); err != nil {
					k.T.Fatal(err)
				}
				// How many parts are repeated before the round trip is known varies: up to a tenth of these.
				if got, want := int(k.Node(2).TransportStats().SentBytes), c.entities*c.size*5/4+64<<10; got > want {
					k.T.Errorf("%d bytes were sent, want at most %d", got, want)
				}
				for _, id := range ids {
					if got := grow(k, id, 0); got != c.size {
						k.T.Fatalf("%s has %d bytes, want %d", id, got, c.size)
					}
				}
			})
		})
	}
}

// Entities leave their node while seconds of messages for them queue on the link to it.
func TestMoveBehindALongQueue(t *testing.T) {
	var mu sync.Mutex
	got := map[string][]byte{}
	kind := actor.NewKind("sink", func(id string) actor.Behavior[*wrapperspb.BytesValue] {
		return actor.Func(func(_ *actor.Context[*wrapperspb.BytesValue], m *wrapperspb.BytesValue) error {
			mu.Lock()
			defer mu.Unlock()
			got[id] = append(got[id], m.Value[0])
			return nil
		})()
	})
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind)}, LeaveTimeout: time.Minute}
	}, func(k *clustertest.Kit) {
		ids := idsAt(k, 3, kind.Name, 2)
		k.Slow(1, 3, 50*time.Millisecond)
		k.Slow(2, 3, 50*time.Millisecond)
		var want []byte
		send := func(size int) {
			for _, id := range ids {
				sharding.Ref(k.Node(1), kind, id).Tell(wrapperspb.Bytes(bytes.Repeat([]byte{byte(len(want))}, size)))
			}
			want = append(want, byte(len(want)))
		}
		for range 125 {
			send(32 << 10)
		}
		left := make(chan error, 1)
		go func() { left <- k.Node(3).Close() }()
		for range 100 {
			send(1)
			time.Sleep(100 * time.Millisecond)
		}
		if err := <-left; err != nil {
			k.T.Error(err)
		}
		time.Sleep(5 * time.Second)
		mu.Lock()
		defer mu.Unlock()
		for _, id := range ids {
			if !bytes.Equal(got[id], want) {
				k.T.Errorf("%s got %v, want 0 to %d", id, got[id], len(want)-1)
			}
		}
	})
}

// Senders go on sending order markers by the old home for seconds. A node that leaves does not
// wait for these.
func TestLeaveWaitsForNoMarkers(t *testing.T) {
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{sharding.Host(blobs)}}
	}, func(k *clustertest.Kit) {
		ids := idsAt(k, 2, blobs.Name, 300)
		for _, id := range ids {
			grow(k, id, 1)
		}
		var asking sync.WaitGroup
		defer asking.Wait()
		asking.Go(func() {
			for _, id := range ids {
				grow(k, id, 1)
				time.Sleep(20 * time.Millisecond)
			}
		})
		begun := time.Now()
		if err := k.Node(2).Close(); err != nil || time.Since(begun) > 2*time.Second {
			k.T.Errorf("Close() = %v after %v, want nil within 2 s", err, time.Since(begun))
		}
	})
}
