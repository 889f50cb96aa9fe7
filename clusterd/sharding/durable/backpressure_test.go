package durable_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/race"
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
		for end := time.Now().Add(race.Less(6*time.Second, 300*time.Millisecond)); time.Now().Before(end); time.Sleep(211 * time.Microsecond) {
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
