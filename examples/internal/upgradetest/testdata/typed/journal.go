package main

import (
	"context"
	"fmt"
	"log"
	"slices"

	"github.com/pando-go/pando/clusterd/entity"
)

// journal numbers its entries. Each goes into a map, an index, a limited task and a full history.
type journal struct{ Entries, Reviewed int }

var (
	journals    = entity.Define[journal]("journal", entity.KeepFullHistory())
	entries     = entity.NewMap[int64, string](journals, "entries")
	byLength    = entity.NewIndex[journal](journals, "by-length")
	addEntry    = entity.NewMethod[entity.None, int](journals, "add")
	added       = entity.NewEvent[int](journals, "added")
	review      = entity.NewTask[entity.None, entity.None](journals, "review")
	lastEntries = entity.NewQuery[entity.None, []entity.Item[int64, string]](journals, "last")
)

var journalHandlers = []entity.Handler{
	addEntry.Handle(func(c *entity.Context[journal], _ entity.None) (int, error) {
		c.State.Entries++
		entries.Put(c, int64(c.State.Entries), entity.IdentityOf(c).Subject)
		added.Emit(c, c.State.Entries)
		review.Start(c, "", entity.None{})
		return entries.Len(c), nil
	}),
	review.Handle(func(*entity.Attempt, entity.None) (entity.None, error) {
		return entity.None{}, nil
	}, func(c *entity.Context[journal], _, _ entity.None, err error) error {
		c.State.Reviewed++
		return err
	}, review.Limit(1, func(string, entity.None) string { return "all" })),
	byLength.Handle(func(id string, j *journal) (group, order string, value journal) {
		return "group-" + id, fmt.Sprint(j.Entries), *j
	}),
	lastEntries.HandleView(func(v *entity.View[journal], _ entity.None) ([]entity.Item[int64, string], error) {
		return entries.Page(v, entity.Span[int64]{Reverse: true}), nil
	}),
}

// keepJournal returns a function that adds an entry to a journal, and waits for all its effects. One
// follower reads the journal's events through all moves.
func keepJournal(via entity.Caller, id string) func() {
	events, n := make(chan int), 0
	go func() {
		for record, err := range journals.Follow(context.Background(), via, id, "") {
			must(err)
			entry, _ := added.From(record)
			events <- entry
		}
	}()
	return func() {
		n++
		ctx, cancel := context.WithTimeout(entity.WithIdentity(context.Background(), entity.Identity{Subject: id}), 2*patience)
		defer cancel()
		if got, err := addEntry.Call(ctx, via, id, entity.None{}); err != nil || got != n {
			log.Fatalf("add to %s: got %d entries, %v; want %d", id, got, err, n)
		}
		select {
		case got := <-events:
			if got != n {
				log.Fatalf("follow %s: got event %d, want %d", id, got, n)
			}
		case <-ctx.Done():
			log.Fatalf("follow %s: event %d has not arrived", id, n)
		}
		checkJournal(ctx, via, id, n)
	}
}

func checkJournal(ctx context.Context, via entity.Caller, id string, n int) {
	const pageSize = 1000
	var want []entity.Item[int64, string]
	for i := range min(n, pageSize) {
		want = append(want, entity.Item[int64, string]{Key: int64(n - i), Value: id})
	}
	if got, err := lastEntries.Call(ctx, via, id, entity.None{}); err != nil || !slices.Equal(got, want) {
		log.Fatalf("entries of %s: got %v, %v; want %v", id, got, err, want)
	}
	var listed []entity.Item[string, journal]
	_, err := byLength.List.Wait(ctx, via, "group-"+id, entity.Span[string]{}, func(page []entity.Item[string, journal]) bool {
		listed = page
		return len(page) == 1 && page[0].Value == journal{n, n}
	})
	if err != nil {
		log.Fatalf("index of %s: got %v, %v; want one journal with %d reviewed entries", id, listed, err, n)
	}
}
