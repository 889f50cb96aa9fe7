package entity_test

import (
	"encoding/json"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// boxedRef has its own JSON methods, so it is responsible for its contents.
type boxedRef struct{ ref actor.Ref[int] }

func (b boxedRef) MarshalJSON() ([]byte, error)     { return json.Marshal(b.ref) }
func (b *boxedRef) UnmarshalJSON(data []byte) error { return json.Unmarshal(data, &b.ref) }

func TestRefBehindAMarshalerIsKept(t *testing.T) {
	type feed struct{ To boxedRef }
	feeds := entity.Define[feed]("feed")
	readers, subscribe := entity.NewMap[string, boxedRef](feeds, "readers"), entity.NewCommand[boxedRef](feeds, "subscribe")
	list := entity.NewMethod[none, []boxedRef](feeds, "list")
	handlers := []entity.Handler{
		subscribe.Handle(func(c *entity.Context[feed], to boxedRef) error {
			if to.ref.IsZero() {
				return errBroken
			}
			c.State.To = to
			readers.Put(c, "first", to)
			return nil
		}),
		list.Handle(func(c *entity.Context[feed], _ none) (usable []boxedRef, _ error) {
			item, _ := readers.Get(c, "first")
			for _, b := range []boxedRef{c.State.To, item} {
				if !b.ref.IsZero() {
					usable = append(usable, b)
				}
			}
			return usable, nil
		}),
	}
	onShardWith(t, entity.Config{}, handlers, func(s *shard) {
		room := actor.EntityRef[int](s.System(), "room", "go")
		s.must(subscribe.Call(s.soon(), s, "a", boxedRef{room}))
		s.restart(0, handlers...)
		got, err := list.Call(s.soon(), s, "a", none{})
		s.must(err)
		equal(s, "usable refs", len(got), 2)
		for _, b := range got {
			equal(s, "ref", b.ref.String(), room.String())
		}

		const foreign = "\x01" + `{"To":{"$actor":"pando://other/room/go"}}`
		s.plant(&durablepb.Change{Kind: shardstate.TypedPrefix + "feed", Id: "restored", Replace: true, State: []byte(foreign)})
		s.must(errOf(list.Call(s.soon(), s, "restored", none{})))
	})
}
