package sharding

import (
	"sync/atomic"
	"testing"

	"github.com/pando-go/pando/actor"
)

// switcher is a mover that has another behavior from "away" until the next message.
type switcher struct{ mover }

func (s *switcher) Receive(c *actor.Context[*text], m *text) error {
	if m.Value == "away" {
		c.Become(&standIn{mover{journal{lines: []string{"other"}}}, s})
	}
	return s.mover.Receive(c, m)
}

type standIn struct {
	mover
	first actor.Behavior[*text]
}

func (s *standIn) Receive(c *actor.Context[*text], m *text) error {
	c.Become(s.first)
	return s.mover.Receive(c, m)
}

// An entity is remembered whatever it has become. The state of its first behavior moves, and not that
// of a mover of another type.
func TestMoveAfterBecome(t *testing.T) {
	for name, c := range map[string]struct {
		lines []string
		want  string
	}{
		"another behavior": {[]string{"away"}, "away"},
		"the first again":  {[]string{"away", "back", "more"}, "away,more"},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				var starts atomic.Int64
				kind := actor.NewKind("switcher", func(string) actor.Behavior[*text] { starts.Add(1); return new(switcher) })
				host := hostService[*text]{kind, []Option{Remember()}}
				a := w.start("a:1", host)
				w.decide(0)
				w.settle()
				for _, line := range c.lines {
					w.ask(ref(a, kind, "x"), line)
				}
				b := w.handOff(a, host)
				w.settle()
				if got := starts.Load(); got != 2 {
					t.Errorf("%d starts, want one at each home", got)
				}
				if got := w.ask(ref(b, kind, "x"), "read"); got != c.want {
					t.Errorf("the entity has %q, want %q", got, c.want)
				}
			})
		})
	}
}
