package entity_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// locker is a kind that can have every part of an entity. Its tests use the id "a".
type locker struct {
	*entity.Kind[account]
	run   entity.Method[int, string, account] // takes a script, and replies "private"
	work  entity.Task[int, string, account]   // limited to one at a time
	said  entity.Event[string, account]
	items entity.Map[string, string, account]
}

var lockerKey = shardstate.Key{Kind: "typed:locker", ID: "a"}

func newLocker(opts ...entity.KindOption) locker {
	k := entity.Define[account]("locker", opts...)
	return locker{k, entity.NewMethod[int, string](k, "run"), entity.NewTask[int, string](k, "work"), entity.NewEvent[string](k, "said"), entity.NewMap[string, string](k, "items")}
}

func (l locker) program(more ...entity.Handler) []entity.Handler {
	done := func(c *turn, i int, result string, _ error) error {
		if done := taskScripts.get(i).done; done != nil {
			return done(c)
		}
		return addNote(c, result)
	}
	return append(append(program(), more...),
		l.run.Handle(func(c *turn, i int) (string, error) { return "private", scripts.get(i)(c) }),
		l.work.Handle(func(a *entity.Attempt, i int) (string, error) { return taskScripts.get(i).attempt(a) }, done, l.work.Limit(1, func(string, int) string { return "all" })))
}

func (l locker) test(t *testing.T, name string, test func(*shard)) {
	t.Run(name, func(t *testing.T) { onShardWith(t, entity.Config{}, l.program(), test) })
}

// succeeding returns a script that calls f.
func succeeding(f func(*turn)) int { return script(func(c *turn) error { f(c); return nil }) }

func (l locker) do(u *user, f func(*turn), opts ...entity.CallOption) {
	u.Helper()
	u.must(errOf(l.run.Call(u.Context(), u, "a", succeeding(f), opts...)))
	advance(0)
}

func (l locker) say(c *turn)         { l.said.Emit(c, "private") }
func (l locker) storeAndSay(c *turn) { c.State.Balance++; l.say(c) }

func (l locker) wantEvents(u *user, want int) {
	u.Helper()
	got := 0
	for _, err := range l.History(u.Context(), u, "a") {
		u.must(err)
		got++
	}
	equal(u, "events", got, want)
}

func (s *shard) wantNoRecord(key shardstate.Key) {
	s.Helper()
	advance(0)
	if r := s.state.Get(key); r != nil {
		s.Errorf("%v has the state %q, %d timers and %d maps; want nothing", key, r.State, len(r.Timers), len(r.Maps))
	}
}

// logLines collects the records of a text handler.
type logLines struct{ registry[string] }

func (l *logLines) Write(p []byte) (int, error) { l.add(string(p)); return len(p), nil }

func (l *logLines) count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(strings.Join(l.all, ""), text)
}

// restartWithLog starts a program on an empty shard.
func (s *shard) restartWithLog(handlers []entity.Handler) *logLines {
	log := new(logLines)
	s.stop()
	s.start(s.state, handlers, func(b *backend) { b.log = slog.New(slog.NewTextHandler(log, nil)) })
	return log
}

func TestHistoryWithoutStateExpires(t *testing.T) {
	l := newLocker(entity.KeepHistory(5), entity.ExpireAfter(time.Hour))
	for name, prepare := range map[string]func(*user){
		"stateless":            func(u *user) { l.do(u, l.say) },
		"emitted by a timer":   func(u *user) { l.do(u, func(c *turn) { l.run.After(c, "say", 0, succeeding(l.say)) }) },
		"deleted from outside": func(u *user) { l.do(u, l.storeAndSay); u.must(l.Delete(u.Context(), u, "a")) },
		"emitted by deletion":  func(u *user) { l.do(u, func(c *turn) { l.say(c); c.Delete() }) },
		"used again":           func(u *user) { l.do(u, l.say); advance(50 * time.Minute); l.do(u, func(*turn) {}) },
	} {
		l.test(t, name, func(s *shard) {
			prepare(&s.user)
			advance(59 * time.Minute)
			l.wantEvents(&s.user, 1)
			advance(5 * time.Minute)
			l.wantEvents(&s.user, 0)
			s.wantNoRecord(lockerKey)
		})
	}
	l.test(t, "a deletion does not postpone it, and works on a full disk", func(s *shard) {
		l.do(&s.user, l.storeAndSay)
		advance(59 * time.Minute)
		s.set(func() { s.capacity = entities.Capacity{Full: true, Critical: true} })
		l.do(&s.user, (*turn).Delete, entity.Key("k"))
		advance(5 * time.Minute)
		l.wantEvents(&s.user, 0)
	})
	l.test(t, "timers neither postpone it nor end with it", func(s *shard) {
		l.do(&s.user, func(c *turn) { l.say(c); l.run.Every(c, "tick", 10*time.Minute, succeeding(func(*turn) {})) })
		advance(2 * time.Hour)
		l.wantEvents(&s.user, 0)
		equal(s, "timers", s.state.TimerCount(), 1)
	})
	l.test(t, "no timer stays without events", func(s *shard) {
		l.do(&s.user, func(c *turn) { c.State.Balance++ })
		l.do(&s.user, (*turn).Delete)
		s.wantNoRecord(lockerKey)
		l.do(&s.user, l.storeAndSay)
		s.must(errors.Join(l.Delete(s.Context(), s, "a"), l.EraseHistory(s.Context(), s, "a")))
		s.wantNoRecord(lockerKey)
	})
	earlier := newLocker(entity.KeepHistory(5))
	earlier.test(t, "a deletion begins it for an older history", func(s *shard) {
		earlier.do(&s.user, earlier.say)
		s.restart(0, l.program()...)
		s.must(l.Delete(s.Context(), s, "a"))
		advance(2 * time.Hour)
		l.wantEvents(&s.user, 0)
	})
}

func TestWritesAfterDeleteAreLogged(t *testing.T) {
	l := newLocker()
	setTimer := func(c *turn) { l.run.After(c, "t", time.Hour, 0) }
	onShard(t, func(s *shard) {
		log := s.restartWithLog(l.program())
		l.do(&s.user, func(c *turn) { c.State.Balance++; l.items.Put(c, "k", "v"); setTimer(c); c.Delete() })
		l.do(&s.user, func(c *turn) {
			c.State.Balance++
			c.Delete()
			*c.State = account{}
			c.Cancel("t")
			l.items.Delete(c, "k")
		})
		l.do(&s.user, func(c *turn) { c.Delete(); c.State = nil; add.Send(c, "ada", 1); l.say(c) })
		equal(s, "warnings for correct handlers", log.count("after Delete"), 0)
		for part, write := range map[string]func(*turn){"state": func(c *turn) { c.State.Balance++ }, "items": func(c *turn) { l.items.Put(c, "k", "v") }, "timers": setTimer} {
			l.do(&s.user, func(c *turn) { c.Delete(); write(c) })
			equal(s, "warnings for "+part, log.count(`after Delete are discarded" kind=locker id=a method=run writes=`+part+"\n"), 1)
			s.wantNoRecord(lockerKey)
		}
	})
}

func TestAnonymousCallerIsNobody(t *testing.T) {
	ada := entity.Identity{Subject: "ada"}
	equal(t, "ada is ada, bob and the unset owner", [3]bool{ada.Is("ada"), ada.Is("bob"), ada.Is("")}, [3]bool{true})
	equal(t, "an anonymous caller is the unset owner", entity.Identity{}.Is(""), false)
}
