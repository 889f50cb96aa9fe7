package protocluster

import (
	"errors"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// onStopped runs f where a generated grain runs Terminate.
func onStopped(f func()) pa.PropsOption {
	return onMessage(func(_ pa.ReceiverContext, msg any) {
		if _, ok := msg.(*pa.Stopped); ok {
			f()
		}
	})
}

func TestPassivation(t *testing.T) {
	l := newLedger(t)
	runWorld(t, 2, hosting(probeKind("a/b", l.record, onStopped(func() { time.Sleep(time.Second) }))), func(w *world) {
		var events atomic.Int32
		w.cluster(1).ActorSystem.EventStream.Subscribe(func(e any) {
			if _, ok := e.(*cluster.ActivationTerminated); ok {
				events.Add(1)
			}
		})
		id := w.identityOn(2, "a/b")
		w.call(1, "a/b", id, "passivate")
		time.Sleep(time.Millisecond)
		w.call(1, "a/b", id, "passivate") // arrives during Terminate
		time.Sleep(5 * time.Second)
		l.expect(stopped, 2)
		if n := events.Load(); n != 2 {
			t.Errorf("got %d ActivationTerminated events, want 2", n)
		}
		if pid, ok := w.cluster(1).PidCache.Get(id, "a/b"); ok {
			t.Errorf("%v is still cached", pid)
		}
		for _, kind := range sharding.Stats(w.Node(2)).Kinds {
			if kind.Entities > 0 {
				t.Errorf("owners are still running: %+v", kind)
			}
		}
	})
}

func TestPanicsDoNotBlockAMove(t *testing.T) {
	l := newLedger(t)
	runWorld(t, 2, hosting(probeKind("probe", l.record, onStopped(func() { panic("in Terminate") }))), func(w *world) {
		id := w.identityOn(2, "probe")
		pid := w.call(1, "probe", id, "call")
		w.cluster(1).ActorSystem.Root.Send(pid, wrapperspb.String("panic"))
		if got := w.call(1, "probe", id, "call"); !got.Equal(pid) {
			t.Errorf("after a restart: got %v, want %v", got, pid)
		}
		if err := w.Node(2).Close(); err != nil {
			t.Error(err)
		}
		w.call(1, "probe", id, "call")
		l.expect(started, 3)
	})
}

func TestBacklogDoesNotBlockAMove(t *testing.T) {
	l := newLedger(t)
	var mailboxes atomic.Int32
	mailbox := pa.WithMailbox(func() pa.Mailbox { mailboxes.Add(1); return pa.Unbounded()() })
	runWorld(t, 2, hosting(probeKind("probe", l.record, mailbox)), func(w *world) {
		root, pid := w.cluster(1).ActorSystem.Root, w.call(1, "probe", w.identityOn(2, "probe"), "call")
		for range 100 {
			root.Send(pid, wrapperspb.String("sleep"))
		}
		last := root.RequestFuture(pid, wrapperspb.String("call"), time.Minute)
		if err := w.Node(2).Close(); err != nil {
			t.Error(err)
		}
		if err := last.Wait(); !errors.Is(err, pa.ErrDeadLetter) {
			t.Errorf("last call: got %v, want a dead letter", err)
		}
		l.expect(stopped, 1)
		if n := mailboxes.Load(); n != 1 {
			t.Errorf("the kind's mailbox was created %d times, want 1", n)
		}
	})
}

func TestManySlowGrainsMoveInTime(t *testing.T) {
	grains := longtest.Pick(400, 2000)
	l := newLedger(t)
	runWorld(t, 2, hosting(probeKind("probe", l.record, slowStop(200*time.Millisecond))), func(w *world) {
		hosted := 0
		for i := range grains {
			if w.call(1, "probe", strconv.Itoa(i), "call").Address == grpcAddress(2) {
				hosted++
			}
		}
		if err := w.Node(2).Close(); err != nil {
			t.Error(err)
		}
		l.expect(stopped, hosted)
	})
}
