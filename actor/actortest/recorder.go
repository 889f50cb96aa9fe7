package actortest

import (
	"fmt"
	"reflect"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/pando-go/pando/actor"
)

// recorder is the actor in a Probe[M].
type recorder[M any] struct{ in *inbox[M] }

// watch is what the test tells the recorder.
type watch struct{ who actor.Addressable }

// Receive keeps the message.
func (r *recorder[M]) Receive(c *actor.Context[any], msg any) error {
	switch m := msg.(type) {
	case watch:
		c.Watch(m.who)
	case M:
		got := received[M]{m, c.Replier()}
		r.in.update(func() { r.in.queue = append(r.in.queue, got) })
	default: // only the untyped side can send it; a typed actor would refuse too
		c.System().ServiceHandle().DeadLetter(c.Self().PID(), c.Proto().Sender(), msg,
			fmt.Errorf("%w: probe of %v got %T", actor.ErrMessageType, reflect.TypeFor[M](), msg))
	}
	return nil
}

func _[M any]() {
	var _ actor.Watcher[any] = (*recorder[M])(nil)
}

// Terminated records the termination of a watched actor.
func (r *recorder[M]) Terminated(_ *actor.Context[any], who actor.Gone) error {
	r.in.update(func() { r.in.watched[who.Ref] = &who })
	return nil
}

// defaultCmpOptions says what makes two messages equal.
func defaultCmpOptions() cmp.Options {
	return cmp.Options{
		cmp.Exporter(func(reflect.Type) bool { return true }),
		cmp.FilterValues(
			func(a, b actor.Addressable) bool { return isRef(a) && isRef(b) },
			cmp.Comparer(func(a, b actor.Addressable) bool { return refText(a) == refText(b) })),
		protocmp.Transform(),
	}
}

// isRef is false for a message that only embeds a ref: its other fields count too.
func isRef(a actor.Addressable) bool {
	return a != nil && reflect.TypeOf(a).PkgPath() == reflect.TypeFor[actor.Addressable]().PkgPath()
}
