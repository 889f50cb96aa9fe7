package main

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/entity"
)

// priceList is a program with an index of prices.
type priceList struct {
	*workshop
	setPrice entity.Command[int, int]
	index    entity.Index[int, int]
}

func (w *workshop) deployPrices(row func(price int) int, opts ...entity.KindOption) priceList {
	kind := entity.Define[int]("price", opts...)
	p := priceList{w, entity.NewCommand[int](kind, "set"), entity.NewIndex[int](kind, "all")}
	w.deploy(append(w.handlers(),
		p.setPrice.Handle(func(c *entity.Context[int], price int) error { *c.State = price; return nil }),
		p.index.Handle(func(_ string, price *int) (string, string, int) { return "all", "", row(*price) }),
	)...)
	return p
}

func (p priceList) check(want string) error {
	page, err := p.index.List.Call(p.Context(), p.node, "all", entity.Span[string]{})
	if err != nil || fmt.Sprint(page) != want {
		return fmt.Errorf("got the entries %v, %v; want %s", page, err, want)
	}
	return nil
}

func (w *workshop) testReindex() {
	p := w.deployPrices(func(price int) int { return price })
	must(w.T, p.setPrice.Call(w.Context(), w.node, "a", 5))
	must(w.T, p.setPrice.Call(w.Context(), w.node, "b\x1b", 1))
	w.expect("reindex price all", 0, "2 of 2 shards finished, 2 entities visited")

	panicsAtOne := func(price int) int { return 1000 / (price - 1) }
	p = w.deployPrices(panicsAtOne)
	w.expect("reindex price any", 1, "indexes are: price all")
	w.expect("reindex price all"+withoutToken, 1, "token")
	w.expect("reindex price all -dry-run", 0, "would do", "!finished")
	must(w.T, p.check("[{ a 5} { b\x1b 1}]"))
	w.expect("reindex price all", 1, `skipped 1 of 2 entities, including \["b`, "!\x1b")
	must(w.T, p.check("[{ a 250} { b\x1b 1}]"))
	w.await("status", 0, "price.all has skipped 1 ")

	p = w.deployPrices(panicsAtOne, entity.Version(2), entity.ReadVersion(1, func(euros, cents *int) { *cents = 100 * *euros }))
	eventually(w.T, func() error { return p.check("[{ a 2} { b\x1b 10}]") })
	w.await("status", 0, "!skipped")
}

func (w *workshop) testChangedSources() {
	handlers := w.handlers()
	handlers[len(handlers)-1] = entity.NewProjection("revenue").Handle(entity.OnState(invoices, func(*entity.Attempt, entity.Record[*invoice]) error { return nil }))
	w.deploy(handlers...)
	w.await("projections", 0, "revenue .* may lack unchanged states of invoice")
	w.await("status", 0, "sources of projection revenue have changed")
}
