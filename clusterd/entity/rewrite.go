package entity

import (
	"bytes"
	"context"
	"fmt"
	"strconv"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Rewrite stores an entity's state with the kind's [Version], and without the fields of [DropFields]. Once
// all nodes write that version, call it for each of [Kind.IDs]. The program then needs no [ReadVersion].
//
// Rewrite covers only the state: items, events and pending requests stay as they are. It runs no handler or
// guard, and does not postpone [ExpireAfter]. Indexes and [OnState] see the new state. It does nothing if the
// entity has no state, or its state is up to date.
//
// It fails with [ErrRetryable] while the entity's node writes a lower version than the caller or the stored
// state has. Like any change, it keeps unknown fields, and is refused if it cannot.
func (k *Kind[S]) Rewrite(ctx context.Context, via Caller, id string) error {
	return k.decl.callBuiltIn(ctx, via, id, typed.RewriteMethod, []byte(strconv.Itoa(k.decl.version)))
}

func (d *kindDecl) rewrite(t *typed.Turn) *durablepb.Outcome {
	state := d.state.New()
	l, failure := d.decode(t.Context, t.System, t.Record.State, state, true)
	if failure != nil {
		return failure
	}
	data, err := d.state.Encode(state)
	switch {
	case l.version > d.version:
		return d.refuseNewer(t.System, l.version)
	case err != nil:
		return typed.Failed(fmt.Errorf("encode the state: %w", err))
	case l.unknown != nil:
		if data, failure = d.keepUnknown(t.System, l, state, data); failure != nil {
			return failure
		}
	}
	if l.version != d.version || !bytes.Equal(data, l.data) {
		t.SetState(d.version, data)
	}
	return typed.OK(nil)
}
