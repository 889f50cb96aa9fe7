package movetest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// The replier reaches the old home slowly and the new one quickly. Each entity asks as soon as it has moved.
func TestReplyStaysBehindTellsToAnEntityThatHasMoved(t *testing.T) {
	var replier string
	var replies, early atomic.Int32
	kind := things("caller", func(b *thing, c *actor.Context[note], m note) {
		if m.Op == "page" {
			b.State.N++
			return
		}
		to, _ := actor.ParseRef[note](c.System(), replier) // it comes from String
		actor.AskThen(c, to.With(m), time.Minute, func(told int, err error) note {
			if replies.Add(1); err != nil || told > b.State.N {
				early.Add(1)
			}
			return c.None()
		})
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids, told := idsOn(k, kind, 3, 16), map[string]int{}
		exporter := spawn(k, 2, 2, func(c *actor.Context[note], m note) {
			if m.Op == "tell" {
				told[m.From]++
				kind.Ref(c.System(), m.From).Tell(note{Op: "page"})
			} else {
				c.Reply(told[m.From])
			}
		})
		replier = exporter.String()
		k.Slow(2, 3, far)
		var round int
		sendDuring(k, func(int) error {
			if round++; round%5 == 0 {
				for _, id := range ids {
					exporter.Tell(note{Op: "tell", From: id})
					if sharding.Home(k.Node(1), kind.Name, id) != k.Address(3) {
						sharding.Ref(k.Node(1), kind, id).Tell(note{From: id})
					}
				}
			}
			return nil
		}, func() { byLeave(k, kind, ids) })
		if replies.Load() == 0 || early.Load() > 0 {
			k.T.Errorf("%d of %d replies have failed or overtaken tells", early.Load(), replies.Load())
		}
	})
}

// Node 2 has a backlog for the old home, so the slots do not settle. The replier is on a node without one.
func TestBacklogOfAMemberDoesNotDelayTheRepliesOfOthers(t *testing.T) {
	kind := things("proxy", func(_ *thing, c *actor.Context[note], m note) {
		if m.Op == "ask" {
			caller := c.Replier()
			actor.AskThen(c, m.To.With(note{}), time.Minute, func(n int, _ error) note { caller.Reply(n); return c.None() })
		}
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids, backend := idsOn(k, kind, 3, 16), spawn(k, 1, 1, func(c *actor.Context[note], _ note) { c.Reply(1) })
		k.Slow(2, 3, far)
		for range 16 {
			for _, id := range ids {
				sharding.Ref(k.Node(2), kind, id).Tell(note{Pad: make([]byte, chunk)})
			}
		}
		k.Add()
		for range 50 {
			for _, id := range ids {
				request := sharding.Ref(k.Node(1), kind, id).With(note{Op: "ask", To: backend}).Within(5 * far)
				if _, err := actor.Ask[int](context.Background(), request); err != nil {
					k.T.Fatal(err)
				}
			}
			time.Sleep(far)
		}
		if countAt(k, 4, kind, ids) == 0 {
			k.T.Error("no entity has moved")
		}
	})
}

// The page and the reply arrive 900 ms after the ask, while the entity's node is leaving.
func TestReplyStaysBehindTellsToAnEntityThatIsMoving(t *testing.T) {
	for name, tt := range map[string]struct {
		meanwhile func(s *stage, ask func(string, error))
		want      string
		err       error
	}{
		"behind a further ask": {func(s *stage, ask func(string, error)) {
			time.AfterFunc(800*time.Millisecond, func() { ask("echo", nil) })
		}, "echo page reply", nil},
		"in a handler": {func(s *stage, _ func(string, error)) { s.tell("busy") }, "page reply", nil},
		"detached":     {func(s *stage, _ func(string, error)) { s.tell("slow") }, "page", actor.ErrAnswerLost},
	} {
		t.Run(name, func(t *testing.T) {
			var exporter actor.Ref[note]
			runScript(t, script{steps: steps{
				"export": func(_ *scripted, c *actor.Context[any]) {
					caller := c.Replier()
					actor.AskThen(c, exporter.With(note{}), time.Minute, func(int, error) any { caller.Reply(1); return "reply" })
				},
				"echo": func(b *scripted, c *actor.Context[any]) { b.stage.report("echo"); c.Reply(1) },
				"busy": sleeping(950 * time.Millisecond),
				"slow": sleeping(3 * time.Second),
			}}, func(s *stage) {
				entity := s.entityFrom(3)
				exporter = spawn(s.Kit, 3, 3, func(c *actor.Context[note], _ note) {
					time.Sleep(900 * time.Millisecond)
					entity.Tell("page")
					c.Reply(1)
				})
				var callers sync.WaitGroup
				ask := func(step string, want error) {
					callers.Go(func() {
						if _, err := actor.Ask[int](context.Background(), s.entity.With(step).Within(time.Minute)); !errors.Is(err, want) {
							s.T.Errorf("%s: got %v, want %v", step, err, want)
						}
					})
				}
				ask("export", tt.err)
				time.Sleep(10 * time.Millisecond)
				tt.meanwhile(s, ask)
				time.Sleep(10 * time.Millisecond)
				s.move()
				callers.Wait()
				s.want(tt.want)
			})
		})
	}
}
