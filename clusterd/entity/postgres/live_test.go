package postgres_test

import (
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// This file has the conformance scenarios of guards and live reads.

type forum struct {
	Posts  int
	Banned string
}

var (
	forums     = entity.Define[forum]("forum", entity.KeepHistory(6))
	postTo     = entity.NewMethod[string, int](forums, "post")
	banFrom    = entity.NewCommand[string](forums, "ban")
	countPosts = entity.NewQuery[none, int](forums, "count")
	posted     = entity.NewEvent[string](forums, "posted")
	audited    = entity.NewEvent[string](forums, "audited") // hidden
	errBanned  = entity.NewError("banned")
)

func forumProgram() []entity.Handler {
	return []entity.Handler{
		postTo.Handle(func(c *entity.Context[forum], text string) (int, error) {
			audited.Emit(c, text)
			posted.Emit(c, text)
			c.State.Posts++
			return c.State.Posts, nil
		}),
		banFrom.Handle(func(c *entity.Context[forum], who string) error { c.State.Banned = who; return nil }),
		countPosts.Handle(func(f *forum, _ none) (int, error) { return f.Posts, nil }),
		forums.Allow(func(v *entity.View[forum]) error {
			if entity.IdentityOf(v).Subject == v.State.Banned {
				return errBanned
			}
			return nil
		}, postTo, banFrom, countPosts, posted),
	}
}

func (c *cluster) as(subject string) context.Context {
	ctx, cancel := context.WithTimeout(c.Context(), time.Minute)
	c.Cleanup(cancel)
	return entity.WithIdentity(ctx, entity.Identity{Subject: subject})
}

// post uses the text as the idempotency key.
func (c *cluster) post(subject, id, text string, want int) {
	c.Helper()
	got, err := postTo.Call(c.as(subject), c, id, text, entity.Key(text))
	c.must(err)
	c.must(differs("posts", got, want))
}

func guardedKeys(c *cluster) func(*cluster) {
	c.post("ada", "guarded", "a", 1)
	c.post("bob", "guarded", "a", 2)
	c.must(banFrom.Call(c.as("bob"), c, "guarded", "ada"))
	for _, text := range []string{"a", "b"} {
		c.wantError(errOf(postTo.Call(c.as("ada"), c, "guarded", text, entity.Key(text))), errBanned)
	}
	return func(c *cluster) {
		c.must(banFrom.Call(c.as("bob"), c, "guarded", ""))
		c.post("ada", "guarded", "a", 1)
		c.post("ada", "guarded", "b", 3)
		c.wantError(errOf(postTo.Call(c.as("bob"), c, "guarded", "other", entity.Key("a"))), entity.ErrKeyReused)
	}
}

// firstEvent returns the first element of a sequence.
func firstEvent(records iter.Seq2[entity.Record[any], error]) (entity.Record[any], error) {
	next, stop := iter.Pull2(records)
	defer stop()
	r, err, _ := next()
	return r, err
}

func liveReads(c *cluster) func(*cluster) {
	cursors := []entity.Cursor{""}
	round := func(c *cluster) {
		n, ctx := len(cursors), c.as("ada")
		var r entity.Record[any]
		steps := []func() error{
			func() (err error) { r, err = firstEvent(forums.Follow(ctx, c, "live", cursors[n-1])); return err },
			func() error {
				return errOf(countPosts.Wait(ctx, c, "live", none{}, func(got int) bool { return got == n }))
			},
			func() error {
				time.Sleep(20 * time.Millisecond) // the reads are probably held by then
				return errOf(postTo.Call(ctx, c, "live", fmt.Sprint(n)))
			},
		}
		c.concurrently(len(steps), func(i int) error { return steps[i]() })
		c.must(differs("event", fmt.Sprint(r.Name, r.Value), fmt.Sprint("posted", n)))
		cursors = append(cursors, r.Cursor())
	}
	round(c)
	round(c)
	return func(c *cluster) {
		round(c)
		round(c)
		c.wantError(errOf(firstEvent(forums.Follow(c.as("ada"), c, "live", cursors[1]))), entity.ErrGap)
		c.wantError(errOf(firstEvent(forums.History(c.Context(), c, "live"))), errBanned)
	}
}
