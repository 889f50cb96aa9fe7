package movetest

import (
	"log/slog"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// Entities send 3 MiB to an actor over a far link. A join moves some, and each sends one more note.
func TestOrderOfASenderWithALongBacklog(t *testing.T) {
	l := newLedger()
	kind := things("sender", func(_ *thing, _ *actor.Context[note], m note) { m.To.Tell(l.next(m.From, m.N)) })
	run(t, hosting(kind), func(k *clustertest.Kit) {
		sink, ids := spawn(k, 1, 2, func(_ *actor.Context[note], m note) { l.receive(m) }), idsOn(k, kind, 3, 48)
		round := func(size int) {
			for _, id := range ids {
				sharding.Ref(k.Node(2), kind, id).Tell(note{From: id, N: size, To: sink})
			}
		}
		k.Slow(1, 3, far)
		round(chunk)
		k.Add()
		time.Sleep(time.Second)
		round(0)
		time.Sleep(30 * time.Second)
		l.check(k.T)
	})
}

// A node sends 12 MiB to entities over a far link. A join moves some, and 6 s later each gets one more note.
func TestOrderOfAReceiverWithALongBacklog(t *testing.T) {
	l := newLedger()
	kind := things("receiver", func(_ *thing, _ *actor.Context[note], m note) { l.receive(m) })
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids := idsOn(k, kind, 3, 48)
		round := func(size int) {
			for _, id := range ids {
				sharding.Ref(k.Node(1), kind, id).Tell(l.next(id, size))
			}
		}
		k.Slow(1, 3, far)
		for range 4 {
			round(chunk)
		}
		k.Add()
		time.Sleep(6500 * time.Millisecond)
		round(0)
		time.Sleep(time.Minute)
		l.check(k.T)
	})
}

// Notes are on their way to entities for 3 s. Meanwhile a node joins over a far link, and leaves again.
func TestOrderInTwoQuickMoves(t *testing.T) {
	l := newLedger()
	kind := things("receiver", func(_ *thing, _ *actor.Context[note], m note) { l.receive(m) })
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids, from := idsOn(k, kind, 3, 48), k.Node(1)
		k.Slow(1, 3, far)
		for range 30 {
			for _, id := range ids {
				sharding.Ref(from, kind, id).Tell(l.next(id, 2<<10))
			}
		}
		k.Add()
		time.Sleep(time.Second)
		k.Slow(3, 4, 150*time.Millisecond)
		for _, i := range []int{1, 2} {
			k.Slow(i, 4, 40*time.Millisecond)
		}
		if err := leave(k, 4); err != nil {
			k.T.Error(err)
		}
		time.Sleep(30 * time.Second)
		l.check(k.T)
	})
}

// A burst that the entity takes at any other time arrives while it moves over a far link.
func TestBurstDuringAMove(t *testing.T) {
	l := newLedger()
	var stopped chan struct{}
	kind := actor.NewKind("burst", func(string) actor.Behavior[note] {
		return &signaling{thing{handle: func(_ *thing, _ *actor.Context[note], m note) { l.receive(m) }}, stopped}
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		stopped = make(chan struct{})
		to := sharding.Ref(k.Node(3), kind, idsOn(k, kind, 3, 1)[0])
		to.Tell(l.next("n3", 0))
		k.Slow(1, 3, 10*time.Millisecond)
		k.Slow(2, 3, 10*time.Millisecond)
		go func() {
			<-stopped
			for range 20000 {
				to.Tell(l.next("n3", 0))
			}
		}()
		byLeave(k, kind, nil)
		time.Sleep(15 * time.Second)
		l.check(k.T)
	})
}

type signaling struct {
	thing
	stopped chan struct{}
}

func (b *signaling) Stopped(c *actor.Context[note], _ error) {
	if c.System().Address() == "n3:1" {
		close(b.stopped)
	}
}

// MaxQueue does not count what an entity sends to itself, so its mailbox may be far longer.
func TestMoveKeepsAMailboxBeyondMaxQueue(t *testing.T) {
	l := newLedger()
	kind := things("backlog", func(_ *thing, c *actor.Context[note], m note) {
		if m.Op == "fill" {
			for range 200 {
				c.Self().Tell(l.next("self", 0))
			}
			return
		}
		time.Sleep(50 * time.Millisecond)
		l.receive(m)
	})
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{sharding.Host(kind, sharding.MaxQueue(4))}}
	}, func(k *clustertest.Kit) {
		time.Sleep(time.Second)
		sharding.Ref(k.Node(1), kind, idsOn(k, kind, 2, 1)[0]).Tell(note{Op: "fill"})
		time.Sleep(time.Millisecond)
		if err := leave(k, 2); err != nil {
			k.T.Error(err)
		}
		time.Sleep(15 * time.Second)
		l.check(k.T)
	})
}

// Entities send through an old home, whose link to the new one has a backlog, and move right afterwards.
func TestOrderOfASenderWithAStaleRoute(t *testing.T) {
	l := newLedger()
	receivers := things("receiver", func(_ *thing, _ *actor.Context[note], m note) { l.receive(m) })
	senders := things("sender", func(_ *thing, _ *actor.Context[note], m note) { m.To.Tell(l.next(m.From, m.N)) })
	run(t, hosting(senders, receivers), func(k *clustertest.Kit) {
		from, to := idsOn(k, senders, 2, 48), idsOn(k, receivers, 3, 48)
		round := func(size int) {
			for i, id := range from {
				sharding.Ref(k.Node(1), senders, id).Tell(note{From: id, N: size, To: sharding.Ref(k.Node(1), receivers, to[i])})
			}
		}
		k.Slow(2, 3, far)
		round(chunk)
		round(chunk)
		byJoin(k, senders, nil)
		k.Slow(3, 4, 3*far)
		k.Slow(2, 3, 0)
		time.Sleep(3 * far)
		time.AfterFunc(5*far, func() { round(0) })
		if err := leave(k, 2); err != nil {
			k.T.Error(err)
		}
		time.Sleep(15 * time.Second)
		l.check(k.T)
	})
}
