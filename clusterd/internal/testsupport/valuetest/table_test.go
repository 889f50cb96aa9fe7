package valuetest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// TestTable sends each value over each path. The value must arrive equal, or with the difference that its row
// states, or be refused at the sender with the name of the field.
func TestTable(t *testing.T) {
	for _, rows := range table {
		t.Run(rows.typ.String(), func(t *testing.T) {
			t.Run("sent", rows.testSent)
			t.Run("stored", rows.testStored)
		})
	}
}

// rows are the values of one type.
type rows struct {
	typ                  reflect.Type
	testSent, testStored func(*testing.T)
}

func rowsOf[T any](refusedField string, values ...value[T]) rows {
	r := typedRows[T]{refusedField, values}
	return rows{reflect.TypeFor[T](), r.testSent, r.testStored}
}

type typedRows[T any] struct {
	refusedField string
	values       []value[T]
}

// outcome is what a receiver has seen, or the sender's error.
type outcome struct {
	saw string
	err error
}

func outcomeOf(saw string, err error) outcome { return outcome{saw, err} }

func refIn(sys *actor.System) actor.Ref[string] { return actor.EntityRef[string](sys, "room", "lobby") }

// check checks one cell. A path that is not copied passes the value itself.
func (r typedRows[T]) check(t testing.TB, sys *actor.System, v value[T], path string, got outcome, copied bool) {
	t.Helper()
	want := show(v.make(refIn(sys)))
	if copied && v.arrives != nil && !(v.movesEqual && path == "move") {
		want = show(v.arrives(refIn(sys)))
	}
	// These paths encode through a pointer, so they call the marshalers of a big.Int.
	addressable := r.refusedField == "BigValue.N" && slices.Contains([]string{"JSON topic", "move", "stored"}, path)
	switch {
	case r.refusedField != "" && path != "local actor" && !addressable:
		if got.err == nil || !strings.Contains(got.err.Error(), r.refusedField+":") {
			t.Errorf("%s, %s: got %s, %v, want an error that names %s", v.name, path, got.saw, got.err, r.refusedField)
		}
	case got.err != nil || got.saw != want:
		t.Errorf("%s, %s:\ngot  %s, %v\nwant %s", v.name, path, got.saw, got.err, want)
	}
}

// holder keeps the value whose index it gets, and replies with what it has.
type holder[T any] struct {
	sharding.Movable[T]
	values []value[T]
}

func (h *holder[T]) Receive(c *actor.Context[int], i int) error {
	if i >= 0 {
		h.State = h.values[i].make(refIn(c.System()))
	}
	c.Reply(show(h.State))
	return nil
}

func (r typedRows[T]) testSent(t *testing.T) {
	showing := func(c *actor.Context[T], m T) { c.Reply(show(m)) }
	sinks := kindOf("sink", showing)
	sources := kindOf("source", func(c *actor.Context[int], i int) { c.Reply(r.values[i].make(refIn(c.System()))) })
	holders := actor.NewKind("holder", func(string) actor.Behavior[int] { return &holder[T]{values: r.values} })
	runCluster(t, []clusterd.Service{sharding.Host(sinks), sharding.Host(sources), sharding.Host(holders)}, func(c cluster) {
		sys := c.Node(1).System()
		for i, v := range r.values {
			sent := v.make(refIn(sys))
			for path, from := range map[string]struct {
				sys  *actor.System
				node int
			}{"one node": {sys, 1}, "two nodes": {sys, 2}, "client": {c.client.System(), 2}} {
				saw, err := ask[string](c.Kit, sinks.Ref(from.sys, idOn(c.Kit, "sink", "", from.node)), v.make(refIn(from.sys)))
				r.check(c.T, sys, v, "ask, "+path, outcome{saw, err}, from.node == 2)
				reply, err := ask[T](c.Kit, sources.Ref(from.sys, idOn(c.Kit, "source", "", from.node)), i)
				r.check(c.T, sys, v, "reply, "+path, outcome{show(reply), err}, from.node == 2)
			}
			r.check(c.T, sys, v, "local actor", tell(c, 1, sent), false)
			r.check(c.T, sys, v, "tell", tell(c, 2, sent), true)
			r.check(c.T, sys, v, "topic", publish(c, pubsub.NewTopic[T]("plain"), sent), true)
			r.check(c.T, sys, v, "JSON topic", publish(c, pubsub.NewJSONTopic[T]("json"), sent), true)
			r.check(c.T, sys, v, "topic of a client", publishFromClient(c, v.make(refIn(c.client.System()))), true)
		}
		r.checkMoves(c, holders)
	})
}

func tell[T any](c cluster, node int, m T) outcome {
	seen := make(chan string, 1)
	sink := must(actor.Spawn(c.Node(node).System(), "", actor.Func(func(_ *actor.Context[T], m T) error { seen <- show(m); return nil })))
	sys := c.Node(1).System()
	if err := refusalOf(sys, func() { must(actor.ParseRef[T](sys, sink.String())).Tell(m) }); err != nil {
		return outcome{err: err}
	}
	select {
	case saw := <-seen:
		return outcome{saw: saw}
	case <-time.After(time.Second):
		return outcome{saw: "nothing"}
	}
}

func publish[T any](c cluster, topic pubsub.Topic[T], m T) outcome {
	ctx, cancel := context.WithTimeout(c.T.Context(), 5*time.Second)
	defer cancel()
	messages := must(topic.Listen(ctx, c.Node(2)))
	return first(messages, topic.Publish(c.Node(1), m))
}

func publishFromClient[T any](c cluster, m T) outcome {
	ctx, cancel := context.WithTimeout(c.T.Context(), 5*time.Second)
	defer cancel()
	topic := pubsub.NewTopic[T]("client")
	messages := must(client.Listen(ctx, c.client, topic))
	return first(messages, refusalOf(c.client.System(), func() { client.Publish(c.client, topic, m) }))
}

func first[T any](messages iter.Seq2[T, error], publishErr error) outcome {
	if publishErr != nil {
		return outcome{err: publishErr}
	}
	for m, err := range messages {
		if err != nil {
			return outcome{saw: fmt.Sprint("the listener's error ", err)}
		}
		return outcome{saw: show(m)}
	}
	return outcome{saw: "nothing"}
}

// checkMoves stops node 2.
func (r typedRows[T]) checkMoves(c cluster, holders actor.Kind[int]) {
	sys := c.Node(1).System()
	refs, errs := make([]actor.Ref[int], len(r.values)), make([]error, len(r.values))
	for i := range r.values {
		refs[i] = holders.Ref(sys, idOn(c.Kit, "holder", strconv.Itoa(i), 2))
		_, errs[i] = ask[string](c.Kit, refs[i], i)
	}
	if err := c.Node(2).Close(); err != nil {
		c.T.Error(err)
	}
	for i, v := range r.values {
		got := outcome{err: errs[i]}
		if got.err == nil {
			got = outcomeOf(ask[string](c.Kit, refs[i], -1))
		}
		r.check(c.T, sys, v, "move", got, true)
	}
}

func (r typedRows[T]) testStored(t *testing.T) {
	type state struct {
		Value T
		Set   bool // an unchanged state is not stored
	}
	var sys *actor.System
	kind := entity.Define[state]("holder")
	set, get := entity.NewCommand[int](kind, "set"), entity.NewQuery[entity.None, string](kind, "get")
	handlers := []entity.Handler{
		set.Handle(func(c *entity.Context[state], i int) error {
			*c.State = state{r.values[i].make(refIn(sys)), true}
			return nil
		}),
		get.Handle(func(s *state, _ entity.None) (string, error) { return show(s.Value), nil }),
	}
	if err := startError(entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: 1}), handlers...)); err != nil {
		_, field, _ := strings.Cut(r.refusedField+r.values[0].unstorable, ".")
		if field == "" || !strings.Contains(err.Error(), "Value."+field) {
			t.Errorf("got %v, want the type accepted, or an error that names the field %q", err, field)
		}
		return
	}
	entitytest.Run(t, handlers, func(k *entitytest.Kit) {
		sys = k.System()
		errs := make([]error, len(r.values))
		for i := range r.values {
			errs[i] = set.Call(k.Context(), k, strconv.Itoa(i), i)
		}
		k.Crash(0)
		for i, v := range r.values {
			got := outcomeOf(get.Call(k.Context(), k, strconv.Itoa(i), entity.None{}))
			if v.unstorable == "" {
				got.err = errors.Join(errs[i], got.err)
				r.check(k, k.System(), v, "stored", got, true)
			} else if errs[i] == nil || !strings.Contains(errs[i].Error(), v.unstorable) {
				k.Errorf("%s: got %v, want an error with %q", v.name, errs[i], v.unstorable)
			}
		}
	})
}

var errInstalled = errors.New("installed")

// lastService keeps a node from forming a cluster.
type lastService struct{}

func (lastService) Install(*clusterd.Node) error { return errInstalled }

// startError returns the error with which a node refuses a service.
func startError(s clusterd.Service) error {
	_, err := clusterd.Start(context.Background(), clusterd.Config{
		Name: "test", Listen: "127.0.0.1:0", FoundAlone: true, Logger: quiet, Services: []clusterd.Service{s, lastService{}},
	})
	if errors.Is(err, errInstalled) {
		return nil
	}
	return err
}
