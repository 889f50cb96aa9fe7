package entity_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

func TestUnsuccessfulTurnHasNoEffects(t *testing.T) {
	large := strings.Repeat("x", 1<<20)
	foreign := entity.NewCommand[int](entity.Define[account]("foreign"), "m")
	mistake := func(f func(*turn)) func(*turn) error { return func(c *turn) error { f(c); return nil } }
	for text, end := range map[string]func(*turn) error{
		"insufficient_funds":   func(*turn) error { return errFunds },
		"broken":               func(*turn) error { return errBroken },
		"entity: unavailable":  func(*turn) error { return entity.ErrRetryable },
		"\uFFFD\uFFFDx":        func(*turn) error { return errors.New("\xff\x00" + large) },
		"panic: oops":          func(*turn) error { panic("oops") },
		"Goexit":               mistake(func(*turn) { runtime.Goexit() }),
		"State to nil":         mistake(func(c *turn) { c.State = nil }),
		"NUL":                  func(c *turn) error { return addNote(c, "\x00") },
		"UTF-8":                func(c *turn) error { return addNote(c, "\xff") },
		"stores more than":     func(c *turn) error { return addNote(c, large+large+large) },
		"the limit is 1048576": mistake(func(c *turn) { note.Send(c, "bob", large) }),
		"encode the request":   mistake(func(c *turn) { note.Send(c, "bob", "\xff") }),
		"entity id":            mistake(func(c *turn) { add.Send(c, "", 1) }),
		"no handlers for kind": mistake(func(c *turn) { foreign.Send(c, "bob", 1) }),
		"does not belong":      mistake(func(c *turn) { foreign.After(c, "t", 0, 1) }),
		"timer or task name":   mistake(func(c *turn) { c.Cancel("\x00expiry") }),
		"at least 1ms":         mistake(func(c *turn) { add.Every(c, "t", 0, 1) }),
		"still running":        mistake(func(c *turn) { work.Start(c, "task", 0) }),
		"want a zone":          mistake(func(c *turn) { add.Cron(c, "t", "@daily", "", 1) }),
		"Mars/Base":            mistake(func(c *turn) { add.Cron(c, "t", "@daily", "Mars/Base", 1) }),
		"never matches":        mistake(func(c *turn) { add.Cron(c, "t", "0 0 30 2 *", "UTC", 1) }),
		"want five fields":     mistake(func(c *turn) { add.Cron(c, "t", "@every 1h", "UTC", 1) }),
		`cron schedule ""`:     mistake(func(c *turn) { add.Cron(c, "t", "", "UTC", 1) }),
		"at most 1000": mistake(func(c *turn) {
			for i := range 999 {
				add.After(c, fmt.Sprint(i), 0, 1)
			}
		}),
	} {
		t.Run(text, func(t *testing.T) {
			onShard(t, func(s *shard) {
				class := permanent
				if text == errFunds.Error() {
					class = rejected
				}
				s.want(<-s.begin("ada", script(func(c *turn) error {
					c.State.Balance++
					add.Send(c, "bob", 1)
					add.After(c, "timer", time.Hour, 1)
					work.Start(c, "task", attempts(returnPaid))
					return end(c)
				})), class, text)
				equal(s, "stored bytes", s.state.Size(), 0)
				s.must(s.add("ada", 1))
			})
		})
	}
}

func TestInvalidCallsFailImmediately(t *testing.T) {
	onShard(t, func(s *shard) {
		began := time.Now()
		for _, text := range []string{"", "\xff", "a\x00", strings.Repeat("x", 513)} {
			s.want(s.add(text, 1), permanent, "entity id")
			s.want(s.add("ada", 1, entity.Key(text)), permanent, "idempotency key")
		}
		s.want(note.Call(s.Context(), s, "ada", strings.Repeat("x", 3<<20)), permanent, "the request has")
		s.want(errOf(pad.Call(s.Context(), s, "ada", 3<<20)), permanent, "including its reply")
		s.want(entity.NewCommand[int](entity.Define[int]("account/x"), "add").Call(s.Context(), s, "ada", 1), permanent, "want 1 to 48")
		s.want(entity.NewCommand[int](entity.Define[int]("account"), "$delete").Call(s.Context(), s, "ada", 1), permanent, "want 1 to 48")
		equal(s, "stored bytes", s.state.Size(), 0)
		equal(s, "virtual time", time.Since(began), 0)
	})
}

func TestMalformedAttemptsStoreNothing(t *testing.T) {
	for name, edit := range map[string]func(*durablepb.Call){
		"empty":             func(c *durablepb.Call) { c.Reset() },
		"no session":        func(c *durablepb.Call) { c.Session = 0 },
		"bad request":       func(c *durablepb.Call) { c.Request = []byte("{") },
		"long key":          func(c *durablepb.Call) { c.Key = strings.Repeat("k", 513) },
		"long fingerprint":  func(c *durablepb.Call) { c.Key, c.Fingerprint = "k", make([]byte, 1<<20) },
		"distant expiry":    func(c *durablepb.Call) { c.Expiry = math.MaxInt64 },
		"negative expiry":   func(c *durablepb.Call) { c.Expiry = math.MinInt64 },
		"write as query":    func(c *durablepb.Call) { c.Query = true },
		"write from a turn": func(c *durablepb.Call) { c.FromTurn = true },
		"fallback":          func(c *durablepb.Call) { c.Method = "refund" },
		"task outcome":      func(c *durablepb.Call) { c.Method = "work" },
	} {
		t.Run(name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				reply, err := s.attempt("ada", edit).Result()
				if err != nil || reply.Outcome.Text == "" {
					s.Errorf("got %v, %v; want a reply that explains the failure", reply, err)
				}
				equal(s, "stored and queued bytes", s.state.Size()+int(s.rt.TypedStats().QueuedBytes), 0)
			})
		})
	}
}

func TestUnknownKindOrMethodIsRetryableOnlyDuringUpgrade(t *testing.T) {
	for _, kind := range []string{"account", "other"} {
		onShard(t, func(s *shard) {
			added := entity.NewCommand[int](entity.Define[account](kind), "added")
			s.want(added.Call(s.soon(), s, "ada", 1), permanent, kind)
			s.set(func() { s.upgrading = true })
			s.want(added.Call(s.soon(), s, "ada", 1), retryable, kind)
		})
	}
}

func TestErrorOfAnotherCallLosesItsClass(t *testing.T) {
	onShard(t, func(s *shard) {
		inner := s.add("bob", -1)
		outer := <-s.begin("ada", failWith(inner))
		s.want(outer, permanent, "insufficient_funds")
		equal(s, "the inner error matches", errors.Is(inner, errFunds), true)
		equal(s, "the outer error matches", errors.Is(outer, errFunds), false)
	})
}

func TestHandlerCannotCall(t *testing.T) {
	onShard(t, func(s *shard) {
		var kept *turn
		s.do("ada", func(c *turn) {
			kept = c
			for _, ctx := range []context.Context{c, c.Context, context.WithoutCancel(c)} {
				s.want(errOf(add.Call(ctx, s, "bob", 1)), permanent, "must not make calls")
				s.want(accounts.Delete(ctx, s, "bob"), permanent, "must not make calls")
			}
		})
		s.want(s.try("ada", func(*turn) { add.Send(kept, "bob", 1) }), permanent, "outside its turn")
		s.wantBalance("bob", 0)
	})
}

func TestHandlersReadEachOtherWithoutDeadlock(t *testing.T) {
	onShard(t, func(s *shard) {
		var read sync.WaitGroup
		read.Add(2)
		for id, other := range map[string]string{"ada": "bob", "bob": "ada"} {
			s.do(id, func(c *turn) {
				c.State.Balance = 1
				run.After(c, "read", time.Second, script(func(c *turn) error {
					c.State.Balance = 10
					seen, err := get.Read(c, other, none{})
					read.Done()
					read.Wait()
					c.State.Balance += seen.Balance
					return err
				}))
			})
		}
		advance(time.Second)
		s.wantBalance("ada", 11)
		s.wantBalance("bob", 11)
	})
}

func TestNothingLeavesBeforeCommit(t *testing.T) {
	onShard(t, func(s *shard) {
		var effects atomic.Int32
		s.pauseCommits()
		write := s.begin("ada", script(func(c *turn) error {
			c.State.Balance++
			run.Send(c, "bob", script(func(*turn) error { effects.Add(1); return nil }))
			work.Start(c, "task", attempts(func(*entity.Attempt) (string, error) { effects.Add(1); return "", nil }))
			return nil
		}))
		rejection := background(func() error { return s.add("ada", -5) })
		query := background(func() error { return errOf(get.Call(s.Context(), s, "ada", none{})) })
		advance(10 * time.Second)
		equal(s, "replies and effects", len(write)+len(rejection)+len(query)+int(effects.Load()), 0)
		s.move()
		s.must(errors.Join(<-write, <-query))
		s.want(<-rejection, rejected, "")
		s.wantBalance("ada", 1)
		equal(s, "effects", effects.Load(), 2)
	})
}

func TestMoveCancelsAndDiscardsUnfinishedTurn(t *testing.T) {
	onShard(t, func(s *shard) {
		var runs atomic.Int32
		gate := make(chan none)
		done := s.begin("ada", script(func(c *turn) error {
			n := runs.Add(1)
			if n == 1 {
				<-gate
				equal(s, "the context's error", c.Err(), context.Canceled)
			}
			note.Send(c, "bob", fmt.Sprint(n))
			return addNote(c, fmt.Sprint(n))
		}))
		s.move()
		s.must(<-done)
		close(gate)
		s.wantNotes("ada", "2")
		s.wantNotes("bob", "2")
	})
}

func TestLocalCallsShareNoMemory(t *testing.T) {
	swap := entity.NewMethod[[]int, []int](entity.Define[[]int]("k"), "swap")
	handler := swap.Handle(func(c *entity.Context[[]int], req []int) ([]int, error) {
		req[0]++
		*c.State = append(*c.State, req...)
		return *c.State, nil
	})
	onShardWith(t, entity.Config{}, []entity.Handler{handler}, func(s *shard) {
		req := []int{1}
		for _, want := range []string{"[2]", "[2 2]"} {
			got, err := swap.Call(s.Context(), s, "a", req)
			s.must(err)
			equal(s, "reply", fmt.Sprint(got), want)
			got[0] = 9
		}
	})
}
