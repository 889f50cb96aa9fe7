package main

import (
	"fmt"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
)

func (w *workshop) testMaps() {
	carts := entity.Define[int]("cart")
	lines, tags := entity.NewMap[int64, *wrapperspb.StringValue](carts, "lines"), entity.NewMap[string, bool](carts, "tags")
	fill, sizes := entity.NewCommand[int](carts, "fill"), entity.NewIndex[int](carts, "sizes")
	w.deploy(fill.Handle(func(c *entity.Context[int], state int) error {
		for i := range int64(30) {
			lines.Put(c, i, wrapperspb.String(fmt.Sprint("line ", i)))
		}
		tags.Put(c, "\x1b[31m", true)
		*c.State = state
		return nil
	}), sizes.Handle(func(_ string, n *int) (string, string, int) { return "all", "", *n }))
	wantListed := func(want string) {
		eventually(w.T, func() error {
			if page, err := sizes.List.Call(w.Context(), w.node, "all", entity.Span[string]{}); fmt.Sprint(page, err) != want+" <nil>" {
				return fmt.Errorf("got %v, %v; want %s", page, err, want)
			}
			return nil
		})
	}
	must(w.T, fill.Call(w.Context(), w.node, "a", 7))
	must(w.T, fill.Call(w.Context(), w.node, "stateless", 0))
	w.expect("entity cart a", 0, `lines +30 `, `lines +29 +"line 29"`, "only the last 10 items of the map lines", "!\x1b", "!indexes")
	w.expect("entity cart a"+withoutToken, 0, "!line 29")
	w.expect("types", 0, "cart +map +lines")
	w.expect("delete-item cart a lines x", 1, "are integers")
	w.expect("delete-item cart a lines 30", 1, "no such item")
	w.expect("clear-map cart a line", 1, "no items in a map")
	w.expect("clear-map cart a lines -dry-run", 0, "would do: .* 30 items")
	w.expect("clear-map cart a lines"+withoutToken, 1, "token")
	w.expect("delete-item cart a lines 29", 0, "is deleted")
	w.expect("entity cart a", 0, `lines +29 `, "!line 29")

	w.expect("replace-state cart a "+edit(w.T, w.expect("state cart a", 0), ": 7", ": 8"), 0)
	wantListed("[{ a 8}]")
	w.expect("delete pando.index.cart.sizes all", 1, "group of an index")
	w.expect("delete cart a", 0, "29 items of the map lines")
	wantListed("[]")

	w.deploy(w.handlers()...)
	w.expect("clear-map cart stateless lines", 0)
	w.expect("delete cart stateless", 0, "map tags", "!map lines")
	w.expect("types", 0, "!cart")
}
