package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// This file has the scenarios of the conformance suite that concern events.

const diaryLength = 300

var (
	diaries  = entity.Define[int]("diary", entity.KeepHistory(diaryLength)) // counts its calls
	write    = entity.NewCommand[[]string](diaries, "write")                // "erase" erases the history
	wrote    = entity.NewEvent[string](diaries, "wrote")
	copies   = entity.NewProjection("copies")
	mirrored = "mirrored " // begins the ids that copies handles
)

// diaryProgram copies a diary's events to the notes of the account with its id, and its state to the
// balance. It stops at the event "wait" until the account "gate" has a balance.
func diaryProgram() []entity.Handler {
	return []entity.Handler{
		write.Handle(func(c *entity.Context[int], texts []string) error {
			*c.State++
			for _, text := range texts {
				if wrote.Emit(c, text); text == "erase" {
					c.EraseHistory()
				}
			}
			return nil
		}),
		copies.Handle(
			entity.OnEvent(wrote, func(a *entity.Attempt, r entity.Record[string]) error {
				if !strings.Contains(r.ID, mirrored) {
					return nil
				}
				for r.Value == "wait" {
					if gate, err := get.Call(a, a, "gate", none{}); err != nil {
						return err
					} else if gate.Balance > 0 {
						break
					}
					time.Sleep(50 * time.Millisecond)
				}
				return note.Call(a, a, r.ID, r.Value, entity.Key(a.Key))
			}),
			entity.OnState(diaries, func(a *entity.Attempt, r entity.Record[*int]) error {
				return run.Call(a, a, r.ID, script(func(t *turn) error {
					if t.State.Balance = -1; r.Value != nil {
						t.State.Balance = *r.Value
					}
					return nil
				}))
			}),
		),
	}
}

func (c *cluster) write(id string, texts ...string) {
	c.Helper()
	c.must(write.Call(c.Context(), c, id, texts))
}

// wantHistory reads a history in both directions, and returns its highest number.
func (c *cluster) wantHistory(id string, want ...string) (last uint64) {
	c.Helper()
	var texts []string
	var forward, backward []uint64
	for r, err := range diaries.History(c.Context(), c, id) {
		c.must(errors.Join(err, differs("the record is valid", r.Number > last && time.Since(r.Time) < time.Hour, true)))
		text, _ := wrote.From(r)
		texts, forward, last = append(texts, text), append(forward, r.Number), r.Number
	}
	c.must(differs("history", fmt.Sprint(texts), fmt.Sprint(want)))
	failure := caller.Of(c.System()).History(c.Context(), id, &durablepb.HistoryRequest{Kind: "typed:diary", NewestFirst: true}, func(e *durablepb.FeedEntry) bool {
		backward = slices.Insert(backward, 0, e.Number)
		return e.Json
	})
	c.must(errors.Join(differs("failure", failure, nil), differs("numbers", fmt.Sprint(backward), fmt.Sprint(forward))))
	return last
}

func numberTexts(n int) (texts []string) {
	for i := range n {
		texts = append(texts, fmt.Sprint(i))
	}
	return texts
}

func boundedHistories(c *cluster) func(*cluster) {
	long, large := idIn(0, `diary'; --`), idIn(0, "large diary")
	texts, megabyte := numberTexts(diaryLength+20), strings.Repeat("x", 1<<20-2)
	c.write(long, texts[:diaryLength+5]...)
	c.write(long, texts[diaryLength+5:]...)
	c.write(large, megabyte, "small")
	c.must(diaries.Delete(c.Context(), c, long))
	return func(c *cluster) {
		c.wantHistory(large, megabyte, "small")
		c.concurrently(10, func(int) error { return write.Call(c.Context(), c, long, []string{"x"}) })
		c.wantHistory(long, slices.Concat(texts[30:], slices.Repeat([]string{"x"}, 10))...)
	}
}

func erasedHistories(c *cluster) func(*cluster) {
	id := idIn(1, "erased diary")
	c.write(id, "secret")
	c.concurrently(10, func(int) error { return write.Call(c.Context(), c, id, []string{"erase"}) })
	before := c.wantHistory(id, "erase")
	c.must(diaries.EraseHistory(c.Context(), c, id))
	return func(c *cluster) {
		c.write(id, "new")
		c.must(differs("numbers continue", c.wantHistory(id, "new") > before, true))
	}
}

func projections(c *cluster) func(*cluster) {
	stuck, deleted := idIn(2, mirrored+"stuck"), idIn(3, mirrored+"deleted")
	want := func(c *cluster, id, want string) {
		c.Helper()
		c.must(copies.Wait(c.Context(), c, id))
		a := c.get(id)
		c.must(differs(id, fmt.Sprint(a.Balance, a.Notes), want))
	}
	c.write(stuck, "a", "wait", "b")
	c.write(deleted, "x")
	want(c, deleted, "1 [x]")
	c.wantError(copies.Wait(c.briefly(), c, stuck), entity.ErrRetryable)
	return func(c *cluster) {
		all, err := entity.Projections(c.Context(), c)
		c.must(errors.Join(err, differs("the projection lags", len(all) == 1 && all[0].Behind >= 3 && all[0].Lag > 0, true)))
		c.write(stuck, "c")
		c.add("gate", 1, 1)
		want(c, stuck, "2 [a wait b c]")
		c.must(copies.WaitAll(c.Context(), c))
		c.must(diaries.Delete(c.Context(), c, deleted))
		want(c, deleted, "-1 [x]")

		c.must(copies.Drop(c.Context(), c))
		c.write(stuck, "d")
		c.wantError(copies.Wait(c.Context(), c, stuck), entity.ErrPermanent)
		c.must(copies.Rebuild(c.Context(), c, entity.RebuildOptions{AcceptPartialHistory: true, Clear: func(ctx context.Context) error {
			return accounts.Delete(ctx, c, stuck)
		}}))
		want(c, stuck, "3 [a wait b c d]")
	}
}
