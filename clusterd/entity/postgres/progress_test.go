package postgres_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/testsupport/smallcaps"
)

// The first workflow's entity hangs before its task ends, and the second one's before it gets its permit.
func TestSystemLimitedWorkflowsFinishInFullShard(t *testing.T) {
	t.Parallel()
	const workflows = 10
	type order = entity.Context[none]
	orders := entity.Define[none]("order")
	place, hang, step := entity.NewCommand[bool](orders, "place"), entity.NewCommand[none](orders, "hang"), entity.NewTask[int, none](orders, "step")
	full, repaired := make(chan none), make(chan none)
	c := newCluster(t)
	c.host.TurnTimeout = -1
	c.handlers = append(program(),
		place.Handle(func(o *order, hangs bool) error {
			step.Start(o, "", 1)
			if hangs {
				hang.After(o, "hang", 0, none{})
			}
			return nil
		}),
		hang.Handle(func(o *order, _ none) error { return await(o, repaired) }),
		step.Handle(func(a *entity.Attempt, _ int) (none, error) { return none{}, await(a, full) }, func(o *order, n int, _ none, err error) error {
			if n == 1 {
				step.Start(o, "", 2)
			} else {
				add.Send(o, "shipped", 1)
			}
			return err
		}, step.Limit(1, func(string, int) string { return "all" })))
	c.start(smallcaps.Backend{Installer: small.New(newDatabase(t).Pool), Cap: workflows})
	for i := range workflows {
		c.must(place.Call(c.Context(), c, idIn(0, fmt.Sprint(i)), i < 2))
	}
	close(full)
	c.awaitAccount("shipped", workflows-2)
	close(repaired)
	c.awaitAccount("shipped", workflows)
}

// During one call, the entity's first task gets its permit and its outcome, and its second one gets a permit.
func TestSystemTasksAdvanceDuringCall(t *testing.T) {
	t.Parallel()
	type order = entity.Context[[]string]
	orders := entity.Define[[]string]("order", entity.KeepHistory(10))
	edit, record := entity.NewCommand[string](orders, "edit"), entity.NewCommand[string](orders, "record")
	begin, step := entity.NewCommand[string](orders, "begin"), entity.NewTask[string, none](orders, "step")
	show := entity.NewMethod[none, string](orders, "show")
	recorded, lines := entity.NewEvent[string](orders, "recorded"), entity.NewMap[string, int](orders, "lines")
	write := func(o *order, text string) error {
		*o.State = append(*o.State, text)
		recorded.Emit(o, text)
		lines.Put(o, text, 1)
		return nil
	}
	cases := map[string]struct {
		edit          func(*order)
		state, events string // sorted
	}{
		"write": {func(o *order) { record.After(o, "t", 0, "timer"); step.Start(o, "third", "third") },
			"[edit first holder second third timer] 6", "[edit first holder second third timer]"},
		"cancel": {func(o *order) { o.Cancel("first"); o.Cancel("second") }, "[edit first holder second?] 4", "[edit first holder second?]"},
		"delete": {(*order).Delete, "[first holder second] 3", "[edit first holder second]"},
	}
	for _, backend := range []string{"embedded", "postgres without cache"} {
		t.Run(backend, func(t *testing.T) {
			t.Parallel()
			type gates struct{ editing, advanced, edited chan none }
			gatesOf := map[string]gates{}
			for id := range cases {
				gatesOf[id] = gates{make(chan none), make(chan none), make(chan none)}
			}
			c := newCluster(t)
			c.handlers = []entity.Handler{
				record.Handle(write),
				begin.Handle(func(o *order, name string) error { step.Start(o, name, name); return nil }),
				show.Handle(func(o *order, _ none) (string, error) {
					return fmt.Sprint(slices.Sorted(slices.Values(*o.State)), lines.Len(o)), nil
				}),
				edit.Handle(func(o *order, text string) error {
					err := write(o, text)
					cases[o.ID].edit(o)
					close(gatesOf[o.ID].editing)
					return errors.Join(err, await(o, gatesOf[o.ID].advanced))
				}),
				step.Handle(func(a *entity.Attempt, name string) (none, error) {
					switch g := gatesOf[a.ID]; name {
					case "holder":
						return none{}, await(a, g.editing)
					case "second":
						close(g.advanced)
						return none{}, await(a, g.edited)
					}
					return none{}, nil
				}, func(o *order, name string, _ none, err error) error {
					if errors.Is(err, entity.ErrUnknownOutcome) {
						return write(o, name+"?")
					}
					return errors.Join(err, write(o, name))
				}, step.Limit(1, func(id, _ string) string { return id })),
			}
			c.start(backends[backend](t)(0))
			for id, want := range cases {
				for _, name := range []string{"holder", "first", "second"} {
					c.must(begin.Call(c.Context(), c, id, name))
				}
				c.must(edit.Call(c.Context(), c, id, "edit"))
				if id != "cancel" {
					close(gatesOf[id].edited)
				}
				c.eventually(func() error {
					state, err := show.Call(c.Context(), c, id, none{})
					return errors.Join(err, differs("state and items after "+id, state, want.state))
				})
				var events []string
				var last uint64
				for r, err := range orders.History(c.Context(), c, id) {
					c.must(errors.Join(err, differs("the event's number increases", r.Number > last, true)))
					events, last = append(events, fmt.Sprint(r.Value)), r.Number
				}
				slices.Sort(events)
				c.must(differs("events after "+id, fmt.Sprint(events), want.events))
			}
		})
	}
}
