package movetest

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

type document struct {
	sharding.Movable[struct{ Text string }]
}

func (b *document) Receive(c *actor.Context[note], m note) error {
	if m.Op == "set" {
		b.State.Text = strings.Repeat("x", m.N)
	} else {
		c.Reply(len(b.State.Text))
	}
	return nil
}

func TestStateLargerThanAnyMessageMoves(t *testing.T) {
	const size = 17 << 20
	kind := actor.NewKind("document", func(string) actor.Behavior[note] { return new(document) })
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids := idsOn(k, kind, 3, 1)
		sharding.Ref(k.Node(1), kind, ids[0]).Tell(note{Op: "set", N: size})
		expectAll(k, kind, ids, size, "their text")
		byLeave(k, kind, ids)
		expectAll(k, kind, ids, size, "their text")
	})
}
