package featurebench

import (
	"crypto/rand"
	"fmt"
	"path"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

type order struct {
	Changes int
	Updated int64
	Lines   []line `json:",omitempty"`
}

// line takes about 125 bytes of JSON.
type line struct {
	SKU             string
	Quantity, Cents int
	Tags            []string
	Options         map[string]string
}

type (
	none = entity.None
	turn = entity.Context[order]
)

// features select what a kind declares, and what its writes do besides changing the state.
type features struct {
	kilobytes int // of the state
	history   int // emit an event, and keep this many
	indexes   int // of the most recently changed entities
	limit     int // of concurrent tasks

	guard, put, task, projection bool
}

const taskTime = 50 * time.Millisecond

// kind is a kind with some features. Its IDs have the form GROUP/NAME.
type kind struct {
	features
	name     string
	fill     entity.Command[none, order]
	emit     entity.Command[int, order]
	write    entity.Command[none, order]
	read     entity.Query[none, int, order]
	lists    []entity.Index[int, order]
	handlers []entity.Handler

	written   atomic.Int64
	completed atomic.Int64 // tasks or projected events
}

func newKind(name string, f features) *kind {
	var opts []entity.KindOption
	if f.history > 0 {
		opts = append(opts, entity.KeepHistory(f.history))
	}
	orders := entity.Define[order](name, opts...)
	k := &kind{
		features: f, name: name,
		fill: entity.NewCommand[none](orders, "fill"), emit: entity.NewCommand[int](orders, "emit"),
		write: entity.NewCommand[none](orders, "write"), read: entity.NewQuery[none, int](orders, "read"),
	}
	changed, items, ship := entity.NewEvent[int](orders, "changed"), entity.NewMap[string, int](orders, "items"), k.addTask(orders)
	k.add(k.fill.Handle(k.addLines))
	k.add(k.read.Handle(func(o *order, _ none) (int, error) { return o.Changes, nil }))
	k.add(k.emit.Handle(func(c *turn, events int) error {
		for i := range events {
			changed.Emit(c, i)
		}
		return nil
	}))
	k.add(k.write.Handle(func(c *turn, _ none) error {
		c.State.Changes++
		c.State.Updated = time.Now().UnixNano()
		switch {
		case f.history > 0:
			changed.Emit(c, c.State.Changes)
		case f.put:
			items.Put(c, rand.Text(), c.State.Changes)
		case f.task:
			ship.Start(c, "", none{})
		}
		return nil
	}))
	for range f.indexes {
		k.addIndex(orders)
	}
	if f.guard {
		k.add(orders.Allow(func(*entity.View[order]) error { return nil }, k.fill, k.write, k.read))
	}
	if f.projection {
		count := func(*entity.Attempt, entity.Record[int]) error { k.completed.Add(1); return nil }
		k.add(entity.NewProjection(name).Handle(entity.OnEvent(changed, count)))
	}
	return k
}

func (k *kind) add(h entity.Handler) { k.handlers = append(k.handlers, h) }

func (k *kind) addTask(orders *entity.Kind[order]) entity.Task[none, none, order] {
	ship := entity.NewTask[none, none](orders, "ship")
	var opts []entity.TaskOption
	if k.limit > 0 {
		opts = append(opts, ship.Limit(k.limit, func(string, none) string { return "all" }))
	}
	run := func(*entity.Attempt, none) (none, error) { time.Sleep(taskTime); return none{}, nil }
	k.add(ship.Handle(run, func(_ *turn, _, _ none, err error) error {
		if err == nil {
			k.completed.Add(1)
		}
		return err
	}, opts...))
	return ship
}

func (k *kind) addIndex(orders *entity.Kind[order]) {
	x := entity.NewIndex[int](orders, fmt.Sprint("recent", len(k.lists)))
	k.lists = append(k.lists, x)
	k.add(x.Handle(func(id string, o *order) (string, string, int) {
		return path.Dir(id), strconv.FormatInt(o.Updated, 10), o.Changes
	}))
	if k.guard {
		k.add(x.Allow(func(*entity.View[none]) error { return nil }))
	}
}

func (k *kind) addLines(c *turn, _ none) error {
	c.State.Updated = time.Now().UnixNano()
	for i := range 8 * k.kilobytes {
		c.State.Lines = append(c.State.Lines, line{rand.Text(), 1, 1000 + i, []string{"gift", "sale"}, map[string]string{"color": "green", "size": "M"}})
	}
	return nil
}

// create stores an entity with its state and a full history. A projected history starts empty.
func (k *kind) create(c *cluster, id string) error {
	const perTurn = 100
	err := k.fill.Call(c, c, id, none{})
	for left := k.history; left > 0 && !k.projection && err == nil; left -= perTurn {
		err = k.emit.Call(c, c, id, min(left, perTurn))
	}
	return err
}

// awaitBuilds waits until the indexes and the projection of a new cluster are ready.
func (k *kind) awaitBuilds(c *cluster) error {
	err := eventually(func() error { return k.checkIndexes(c, 1) })
	if err != nil || !k.projection {
		return err
	}
	return entity.NewProjection(k.name).WaitAll(c, c)
}

// checkSettled returns nil once the tasks or the projection, or else the indexes, reflect all writes.
func (k *kind) checkSettled(c *cluster, groups int) error {
	if !k.task && !k.projection {
		return k.checkIndexes(c, groups)
	}
	if got, want := k.completed.Load(), k.written.Load(); got < want {
		return fmt.Errorf("%s: %d of %d writes are complete", k.name, got, want)
	}
	return nil
}

func (k *kind) checkIndexes(c *cluster, groups int) error {
	var sum atomic.Int64
	err := concurrently(groups, groups*k.indexes, func(i int) error {
		page, err := k.lists[i/groups].List.Call(c, c, strconv.Itoa(i%groups), entity.Span[string]{})
		for _, item := range page {
			sum.Add(int64(item.Value))
		}
		return err
	})
	if got, want := sum.Load(), int64(k.indexes)*k.written.Load(); err == nil && got != want {
		return fmt.Errorf("%s: the indexes show %d changes, want %d", k.name, got, want)
	}
	return err
}
