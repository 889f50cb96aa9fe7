package protocluster

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
)

// slowStop makes a grain take a while to stop.
func slowStop(d time.Duration) pa.PropsOption {
	return onMessage(func(_ pa.ReceiverContext, msg any) {
		if _, ok := msg.(*pa.Stopping); ok {
			time.Sleep(d)
		}
	})
}

func TestOneInstanceStartsHandlers(t *testing.T) {
	const grains, outage = 24, 12 * time.Second
	for _, tt := range []struct {
		name    string
		planned bool // no call may fail, and each old instance gets Stopped
		change  func(w *world)
	}{
		{"join", true, func(w *world) { w.Add() }},
		{"leave", true, func(w *world) { w.Node(3).Close() }},
		{"actor system stops", true, func(w *world) { w.cluster(3).ActorSystem.Shutdown() }},
		{"kill", false, func(w *world) { w.Kill(3) }},
		{"kill and restart", false, func(w *world) { w.Kill(3); w.Restart(3) }},
		{"down", false, func(w *world) { w.Node(1).Down(w.T.Context(), w.Address(3)) }},
		{"pause", false, func(w *world) { w.Freeze(3); time.Sleep(outage); w.Thaw(3) }},
		{"partition", false, func(w *world) { w.Split([]int{1, 2}, []int{3}); time.Sleep(outage); w.HealAll() }},
		{"partition during a leave", false, func(w *world) {
			go w.Node(3).Close()
			time.Sleep(250 * time.Millisecond)
			w.Split([]int{1, 2}, []int{3})
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l := newLedger(t)
			runWorld(t, 3, hosting(probeKind("probe", l.record, slowStop(300*time.Millisecond))), func(w *world) {
				ctx, cancel := context.WithCancel(w.T.Context())
				defer cancel()
				var callers sync.WaitGroup
				var failed atomic.Int32
				for i := range 3 * grains {
					from, id := i%3+1, strconv.Itoa(i/3)
					c, first := w.cluster(from), w.call(from, "probe", id, "reenter")
					callers.Go(func() {
						for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
							c.ActorSystem.Root.Send(first, wrapperspb.String("call")) // a PID that is never evicted
							if _, err := c.Request(id, "probe", wrapperspb.String("call")); err != nil && from != 3 {
								failed.Add(1)
							}
						}
					})
				}
				for i := range grains {
					callers.Go(func() {
						for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
							w.cluster(1).Get(strconv.Itoa(i), "probe") // starts a successor as early as possible
						}
					})
				}
				tt.change(w)
				time.Sleep(outage)
				cancel()
				callers.Wait()
				for i := range 2 * grains {
					w.call(i%2+1, "probe", strconv.Itoa(i/2), "call")
				}
				moved := l.count(started) - grains
				if moved == 0 {
					t.Error("no grain moved")
				}
				if tt.planned {
					l.expect(stopped, moved)
					if n := failed.Load(); n > 0 {
						t.Errorf("%d calls failed", n)
					}
				}
			})
		})
	}
}

func TestGrainResumesWithTheLease(t *testing.T) {
	l := newLedger(t)
	runWorld(t, 3, hosting(probeKind("probe", l.record)), func(w *world) {
		pid := w.call(1, "probe", "a", "reenter")
		w.Split([]int{1}, []int{2}, []int{3})
		time.Sleep(10 * time.Second)
		pending := w.cluster(1).ActorSystem.Root.RequestFuture(pid, wrapperspb.String("call"), time.Minute)
		time.Sleep(time.Second)
		l.expect(called, 1)
		l.expect("continuation", 0)
		w.HealAll()
		if err := pending.Wait(); err != nil {
			t.Error(err)
		}
		l.expect("continuation", 1)
		if blocked := w.cluster(1).GetBlockedMembers().ToSlice(); len(blocked) > 0 {
			t.Errorf("members were blocked: %v", blocked)
		}
	})
}

func TestRemovedMemberSkipsTerminate(t *testing.T) {
	l := newLedger(t)
	runWorld(t, 3, hosting(probeKind("probe", l.record)), func(w *world) {
		id := w.identityOn(3, "probe")
		old := w.call(1, "probe", id, "call")
		w.cluster(2).Config.RequestTimeoutTime = time.Minute
		w.Split([]int{1, 2}, []int{3})
		if pid := w.cluster(2).Get(id, "probe"); pid == nil || pid.Address == old.Address {
			t.Errorf("Get during the failover: got %v, want a new instance", pid)
		}
		pending := w.cluster(1).ActorSystem.Root.RequestFuture(old, wrapperspb.String("call"), time.Minute)
		w.HealAll()
		if err := pending.Wait(); !errors.Is(err, pa.ErrDeadLetter) {
			t.Errorf("call to the old instance: got %v, want a dead letter", err)
		}
		<-w.Node(3).Done()
		if err := w.Node(3).Err(); !errors.Is(err, clusterd.ErrRemoved) {
			t.Errorf("got %v, want ErrRemoved", err)
		}
		l.expect(stopped, 0)
	})
}

func TestLastMemberRunsTerminate(t *testing.T) {
	for name, stop := range map[string]func(w *world){
		"cluster shutdown":  func(w *world) { w.Node(1).Shutdown(w.T.Context()) },
		"one after another": func(w *world) { w.Node(1).Close(); w.Node(2).Close() },
		"together":          func(w *world) { go w.Node(1).Close(); w.Node(2).Close() },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(t)
			runWorld(t, 2, hosting(probeKind("probe", l.record, slowStop(3*time.Second))), func(w *world) {
				w.call(1, "probe", w.identityOn(2, "probe"), "call")
				stop(w)
				<-w.Node(2).Done()
				l.expect(stopped, 1)
			})
		})
	}
}
