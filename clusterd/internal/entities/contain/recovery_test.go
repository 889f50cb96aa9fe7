package contain

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// shard keeps its notes in memory. Each of its runs has a new node, and ends with a crash.
type shard struct {
	*testing.T
	*Recovery
	cancel context.CancelFunc

	mu        sync.Mutex
	stored    *durablepb.Recovery
	committed chan struct{} // nil unless commits are held back
}

// onShard takes over the suspects 1 to n. Each has crashed so often, after it had survived so long.
func onShard(t *testing.T, n uint64, crashes uint32, survived time.Duration, test func(*shard)) {
	synctest.Test(t, func(t *testing.T) {
		s := &shard{T: t, cancel: func() {}}
		s.stored = &durablepb.Recovery{Process: s.Self(), Suspects: map[uint64]*durablepb.Suspect{}}
		for id := range n {
			s.stored.Suspects[id+1] = &durablepb.Suspect{Crashes: crashes, Survived: int64(survived), Used: time.Now().UnixNano()}
		}
		s.crash()
		test(s)
	})
}

func (*shard) Self() *durablepb.Process                         { return &durablepb.Process{Id: 1} }
func (*shard) IsAlive(context.Context, *durablepb.Process) bool { return false }

func (s *shard) crash() {
	s.cancel()
	synctest.Wait()
	ctx, cancel := context.WithCancel(s.Context())
	n := NewNode(Config{MaxCrashes: 5, Processes: s, Now: func() int64 { return time.Now().UnixNano() }, Stopping: func() bool { return false }})
	var notes durablepb.Notes
	s.cancel, s.Recovery = cancel, n.NewRecovery(ctx, Shard{
		Update: func(change func(*durablepb.Notes) bool) <-chan struct{} {
			s.mu.Lock()
			defer s.mu.Unlock()
			changed := change(&notes)
			if changed && ctx.Err() == nil {
				s.stored = proto.CloneOf(notes.Recovery)
			}
			return s.committed
		},
		Writable: func() bool { return true },
		IsParked: func(string) bool { return false },
		After: func(d time.Duration, do func()) {
			if ctx.Err() == nil {
				time.AfterFunc(d, do)
			}
		},
	})
	s.TakeOver(s.stored)
	synctest.Wait()
}

func (s *shard) holdCommits(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	committed := make(chan struct{})
	s.committed = committed
	time.AfterFunc(d, func() { close(committed) })
}

// begin waits for an admission, and checks the age of the run at which it is granted.
func (s *shard) begin(w Work, want time.Duration) *Call {
	s.Helper()
	c := newCall(s.node, "handler")
	w.Recovery = s.Recovery
	if err := c.Begin(s.ctx, w); err != nil || time.Since(s.began) != want {
		s.Errorf("work %d: got %v after %v, want its admission after %v", w.Inherited, err, time.Since(s.began), want)
	}
	return c
}

// occupy queues the suspects 1 to n, whose attempts last until the end of the run.
func (s *shard) occupy(n WorkID) {
	for id := range n {
		go func(r *Recovery) {
			b, _ := r.AdmitBatch(r.ctx, id+1) // only the end of the run can refuse it
			<-r.ctx.Done()
			b.End(false)
		}(s.Recovery)
	}
}

func (s *shard) wantCrashes(id uint64, want uint32) {
	s.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if got := s.stored.GetSuspects()[id].GetCrashes(); got != want {
		s.Errorf("work %d has %d crashes, want %d", id, got, want)
	}
}

func TestBeginningAndEndAreCommittedFirst(t *testing.T) {
	onShard(t, 2, 2, time.Second, func(s *shard) {
		s.holdCommits(time.Minute)
		c := s.begin(Work{Inherited: 1}, time.Minute)
		s.holdCommits(time.Minute)
		c.Returned(true)
		s.holdCommits(0)
		s.begin(Work{Inherited: 2}, 2*time.Minute).Returned(true)
	})
}

func TestAbandonedSuspectFreesItsSeatsOnce(t *testing.T) {
	for survived, want := range map[time.Duration]time.Duration{0: abandonedIsolation, 6 * time.Second: 12 * time.Second} {
		onShard(t, 2, 2, survived, func(s *shard) {
			pause := max(10*time.Second, survived*15/4)
			c := s.begin(Work{Inherited: 1}, pause)
			c.Abandon()
			s.begin(Work{Inherited: 2}, pause+want).Returned(true)
			c.Returned(false) // a second release would panic
		})
	}
}

func TestTurnOvertakesWaitingTasks(t *testing.T) {
	onShard(t, 20, 2, time.Second, func(s *shard) {
		s.occupy(19)
		time.Sleep(15 * time.Second)
		s.begin(Work{Inherited: 20, Turn: true}, 30*time.Second).Returned(true)
	})
}

func TestBystandersWaitOnce(t *testing.T) {
	onShard(t, 1, 2, 0, func(s *shard) {
		s.occupy(1)
		time.Sleep(time.Minute)
		for id := range WorkID(5) {
			s.begin(Work{Inherited: 2 + id}, time.Minute+maxCourtesy).Returned(true)
		}
	})
}

func TestSuspectIsRememberedWhileItWaits(t *testing.T) {
	onShard(t, 3, 2, 0, func(s *shard) {
		s.occupy(2)
		time.Sleep(25 * time.Hour)
		if s.Waiting(1) == s.Waiting(2) || s.Waiting(3) {
			s.Error("want one of the first two suspects to wait")
		}
		s.wantCrashes(1, 2)
		s.wantCrashes(2, 2)
		s.wantCrashes(3, 0)
	})
}

func TestSuspectWhoseAttemptsKeepReturningIsForgotten(t *testing.T) {
	onShard(t, 1, 2, time.Second, func(s *shard) {
		for _, want := range []uint32{2, 2, 0} {
			time.Sleep(6 * time.Minute)
			s.begin(Work{Inherited: 1}, time.Since(s.began)).Returned(false)
			s.wantCrashes(1, want)
		}
	})
}

func TestErraticCulpritIsStopped(t *testing.T) {
	for _, c := range []struct {
		seconds []time.Duration // until the third and later crashes, in a cycle
		want    int
	}{{[]time.Duration{0, 9}, 5}, {[]time.Duration{60, 90, 1}, 5}, {[]time.Duration{1, 600}, 6}, {[]time.Duration{1, 1, 600}, 7}} {
		onShard(t, 0, 0, 0, func(s *shard) {
			deaths := 2
			for ; deaths < 20; deaths++ {
				b, err := s.AdmitBatch(s.ctx, 1)
				if errors.Is(err, ErrFatal) {
					break
				}
				time.Sleep(c.seconds[(deaths-2)%len(c.seconds)] * time.Second)
				s.crash()
				b.End(false)
			}
			if deaths != c.want {
				s.Errorf("crashes after %d s: got %d deaths, want %d", c.seconds, deaths, c.want)
			}
		})
	}
}
