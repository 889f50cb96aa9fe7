package saved

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
)

type (
	player struct {
		Score int
		Next  *player `json:",omitempty"`
	}
	table struct {
		Players []player
		Turn    *player
	}
	// match changes a score through one path, and replies with it through the other.
	match struct{ sharding.Movable[table] }
)

func (g *match) Receive(c *actor.Context[op], m op) error {
	s := &g.State
	if s.Turn == nil {
		s.Players = make([]player, 2)
		s.Turn = &s.Players[1]
	}
	s.Turn.Score += m.Arg
	switch m.Name {
	case "fail":
		return errors.New("failed")
	case "cycle":
		s.Turn.Next = s.Turn
	case "repair":
		s.Turn.Next = nil
	}
	c.Reply(s.Players[1].Score)
	return nil
}

func matches(isSaved bool) func() program {
	store := entity.Define[table]("tally")
	kind := actor.NewKind("counter", func(string) actor.Behavior[op] { return new(match) })
	opts := []sharding.Option{sharding.OnRole("run")}
	if isSaved {
		opts = append(opts, Every(store, interval))
	}
	return func() program { return program{Handlers(store), sharding.Host(kind, opts...)} }
}

func TestMoveAndRestartKeepSharing(t *testing.T) {
	saving := matches(true)
	for name, first := range map[string]func() program{"from a saving node": saving, "from a node without the option": matches(false)} {
		t.Run(name, func(t *testing.T) {
			w := &world{stores: 1, program: first}
			w.run(t, 2, func() {
				ids := []string{"add", "cycle"}
				for _, id := range ids {
					w.do(id, id, 1)
				}
				w.program = saving
				w.Add()
				if err := w.Node(2).Close(); err != nil {
					w.T.Error(err)
				}
				for _, id := range ids {
					w.want(id+" after a move", w.do(id, "add", 1), 2)
					w.mustFail(id, "fail", 1)
					w.want(id+" after an error", w.do(id, "repair", 1), 4)
				}
			})
		})
	}
}

func TestRestartKeepsSharingBeforeFinalization(t *testing.T) {
	w := &world{stores: 1, program: matches(true), protocol: 4}
	w.run(t, 2, func() {
		for _, id := range []string{"add", "cycle"} {
			w.do(id, id, 1)
			w.mustFail(id, "fail", 1)
			w.want(id+" after an error", w.do(id, "repair", 1), 3)
		}
	})
}
