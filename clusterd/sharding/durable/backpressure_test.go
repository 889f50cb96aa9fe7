package durable_test

import (
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/remote"
)

// laggard counts its messages. Each takes it 10 ms on one node.
type laggard struct {
	count  wrapperspb.Int64Value
	slowAt *atomic.Pointer[actor.System]
}

func (l *laggard) State() proto.Message { return &l.count }

func (l *laggard) Receive(c *durable.Context, m *wrapperspb.BytesValue) error {
	if len(m.Value) == 0 {
		c.Reply(&l.count)
	} else if l.count.Value++; l.slowAt.Load() == c.System() {
		time.Sleep(10 * time.Millisecond)
	}
	return nil
}

// shortQueues is three nodes with one shard, links of 13 MB/s, and send queues of 5 MiB. The odd
// delay keeps acknowledgements from making room at the very instant of each heartbeat.
type shortQueues struct {
	*clustertest.Kit
	kind    durable.Kind[*wrapperspb.BytesValue]
	slowAt  atomic.Pointer[actor.System]
	primary int
	others  []int
}

func withShortQueues(t *testing.T, f func(s *shortQueues)) {
	s := new(shortQueues)
	s.kind = durable.NewKind("laggard", func(string) durable.Behavior[*wrapperspb.BytesValue] { return &laggard{slowAt: &s.slowAt} })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{
			Services:  []clusterd.Service{durable.Host(durable.Config{Shards: 1}, s.kind)},
			Transport: remote.Config{QueueBytes: 5 << 20}, LeaveTimeout: time.Minute,
		}
	}, func(k *clustertest.Kit) {
		s.Kit = k
		settled(k, 3, 1, 2, 3)
		time.Sleep(5 * time.Second)
		for i := 1; i <= 3; i++ {
			if k.Slow(i, i%3+1, 5137*time.Microsecond); s.row().Primary == k.Address(i) {
				s.primary = i
			}
		}
		s.others = slices.DeleteFunc([]int{1, 2, 3}, func(i int) bool { return i == s.primary })
		f(s)
	})
}

func (s *shortQueues) row() durable.Row {
	row, err := durable.RowOf(s.Node(1), 0)
	if err != nil {
		s.T.Fatal(err)
	}
	return row
}

func (s *shortQueues) send(from, n, size int) {
	m := wrapperspb.Bytes(make([]byte, size))
	for range n {
		if err := durable.Ref(s.Node(from), s.kind, "a").Send(s.T.Context(), m); err != nil {
			s.T.Fatal(err)
		}
	}
}

func (s *shortQueues) wantCount(want int64) {
	s.T.Helper()
	time.Sleep(15 * time.Second)
	got, err := durable.Ask[*wrapperspb.Int64Value](s.T.Context(), durable.Ref(s.Node(s.others[0]), s.kind, "a").With(wrapperspb.Bytes(nil)))
	if got.GetValue() != want {
		s.T.Errorf("got the count %d, %v, want %d", got.GetValue(), err, want)
	}
}

func TestRefSendWaitsForTheLink(t *testing.T) {
	withShortQueues(t, func(s *shortQueues) {
		s.send(s.others[0], 1000, 16<<10)
		s.wantCount(1000)
	})
}

func TestLeavingPrimaryForwardsItsBacklog(t *testing.T) {
	for name, c := range map[string]struct{ n, size int }{
		"larger than the send queue": {3000, 16 << 10}, "longer than a slot's buffer": {25_000, 500},
	} {
		t.Run(name, func(t *testing.T) {
			withShortQueues(t, func(s *shortQueues) {
				s.slowAt.Store(s.Node(s.primary).System())
				s.send(s.primary, c.n, c.size)
				if err := s.Node(s.primary).Close(); err != nil {
					s.T.Error(err)
				}
				s.wantCount(int64(c.n))
			})
		})
	}
}

// Messages that queue on the link to a primary outlast its leave.
func TestLeavingPrimaryForwardsLateMessages(t *testing.T) {
	withShortQueues(t, func(s *shortQueues) {
		s.Slow(s.primary, s.others[0], 25*time.Millisecond)
		left := make(chan error, 1)
		go func() { left <- s.Node(s.primary).Close() }()
		s.send(s.others[0], 2000, 16<<10)
		if err := <-left; err != nil {
			s.T.Error(err)
		}
		s.wantCount(2000)
	})
}

// Raft shares the send queues with the messages of actors.
func TestFloodOfTellsCostsNoElection(t *testing.T) {
	withShortQueues(t, func(s *shortQueues) {
		before, padding := s.row().Epoch, make([]byte, 32<<10)
		sys := s.Node(s.primary).System()
		var sinks []*pa.PID
		for _, i := range s.others {
			sink, err := actor.Spawn(s.Node(i).System(), "", actor.Func(func(*actor.Context[[]byte], []byte) error { return nil }))
			if err != nil {
				s.T.Fatal(err)
			}
			sinks = append(sinks, pa.NewPID(s.Address(i), sink.PID().Id))
		}
		for end := time.Now().Add(longtest.Pick(300*time.Millisecond, 6*time.Second)); time.Now().Before(end); time.Sleep(211 * time.Microsecond) {
			for _, sink := range sinks {
				for size := len(padding); size > 0; size /= 2 { // to the last bytes
					for full := sys.DeadLetters().MailboxFull; sys.DeadLetters().MailboxFull == full; {
						actor.RefOf[[]byte](sys, sink).Tell(padding[:size])
					}
				}
			}
		}
		if time.Sleep(5 * time.Second); s.row().Epoch != before {
			s.T.Errorf("the shard is in term %d, want still %d", s.row().Epoch, before)
		}
	})
}

// writeBurst writes as many large entities at once, and returns by how much the terms have grown.
func writeBurst(k *clustertest.Kit, entities, size int) (elections uint64) {
	terms := func() (sum uint64) {
		rows, _ := durable.Table(k.Node(1))
		for _, r := range rows {
			sum += r.Epoch
		}
		return sum
	}
	before, failed := terms(), new(atomic.Int64)
	var users sync.WaitGroup
	for i := range entities {
		users.Go(func() {
			grow := balloons.Ref(k.Node(1).System(), strconv.Itoa(i)).With(wrapperspb.Int64(int64(size))).Within(time.Minute)
			if _, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), grow); err != nil && failed.Add(1) == 1 {
				k.T.Errorf("first failure: %v", err)
			}
		})
	}
	users.Wait()
	time.Sleep(20 * time.Second)
	return terms() - before
}

// balloon has a state of as many bytes as it is told.
type balloon struct{ state wrapperspb.BytesValue }

var balloons = durable.NewKind("balloon", func(string) durable.Behavior[*wrapperspb.Int64Value] { return new(balloon) })

func (b *balloon) State() proto.Message { return &b.state }

func (b *balloon) Receive(c *durable.Context, size *wrapperspb.Int64Value) error {
	b.state.Value = make([]byte, size.Value)
	c.Reply(size)
	return nil
}

func withBalloons(t *testing.T, f func(k *clustertest.Kit)) {
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{
			Services: []clusterd.Service{durable.Host(durable.Config{Shards: 16}, balloons)}, Transport: remote.Config{QueueBytes: 5 << 20},
		}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		time.Sleep(10 * time.Second)
		f(k)
	})
}

// Links of 10 Mbit/s take longer than a lease for these writes.
func TestBurstOfWritesCostsNoElection(t *testing.T) {
	withBalloons(t, func(k *clustertest.Kit) {
		for i := 1; i <= 3; i++ {
			k.Slow(i, i%3+1, 50*time.Millisecond)
		}
		if n := writeBurst(k, 300, 60_000); n != 0 {
			k.T.Errorf("%d elections, want none", n)
		}
	})
}

func TestLaggingReplicaLeavesRoomForTells(t *testing.T) {
	withBalloons(t, func(k *clustertest.Kit) {
		var got atomic.Int64
		sink, err := actor.Spawn(k.Node(3).System(), "", actor.Func(func(*actor.Context[[]byte], []byte) error { got.Add(1); return nil }))
		if err != nil {
			k.T.Fatal(err)
		}
		k.Slow(1, 3, 20*time.Millisecond)
		go func() {
			for range 100 {
				actor.RefOf[[]byte](k.Node(1).System(), pa.NewPID(k.Address(3), sink.PID().Id)).Tell(make([]byte, 1000))
				time.Sleep(10 * time.Millisecond)
			}
		}()
		if writeBurst(k, 500, 60_000); got.Load() != 100 {
			k.T.Errorf("%d tells arrived, want 100", got.Load())
		}
	})
}
