package entity

import (
	"context"
	"errors"
	"iter"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Cursor identifies an event in the history of one entity. It is opaque text that may be stored, and used
// in URLs and HTTP headers. The empty cursor precedes the oldest event that the entity still keeps.
type Cursor string

// Cursor returns the cursor with which [Kind.Follow] and [Kind.HistoryAfter] continue after this event.
// It is empty for the zero Record.
func (r Record[V]) Cursor() Cursor {
	if r.Number == 0 {
		return ""
	}
	return Cursor(caller.FormatCursor(typed.PositionOf(r.ID, r.Number, r.Time.UnixNano())))
}

// History yields the events that an entity has kept, oldest first, including those of every write that
// was acknowledged before the call. Each value has the type of its event; see [Event.From]. A long
// history is read in pages, so events that are removed meanwhile may be missing. The guards of
// [Kind.Allow] run before each page. For a caller with an identity, a deletion of the entity removes the
// events so far: see [WithIdentity].
//
// If an event is not declared or cannot be decoded, History yields a record without a value together with
// an error, and continues. Any other error comes with the zero record, and ends the sequence.
func (k *Kind[S]) History(ctx context.Context, via Caller, id string) iter.Seq2[Record[any], error] {
	return k.decl.visibleRecords(ctx, via, id)
}

//go:noinline
func (d *kindDecl) visibleRecords(ctx context.Context, via Caller, id string) iter.Seq2[Record[any], error] {
	return d.records(ctx, via, id, func(c *caller.Caller, yield func(*durablepb.FeedEntry) bool) *durablepb.Outcome {
		return c.VisibleHistory(ctx, d.stored, id, yield)
	})
}

// HistoryAfter is like [Kind.History], for the events that follow a cursor. It ends with [ErrGap] instead
// of skipping events that were removed. A malformed cursor is an [ErrBadCall]. The kind must keep a history.
func (k *Kind[S]) HistoryAfter(ctx context.Context, via Caller, id string, after Cursor) iter.Seq2[Record[any], error] {
	return k.decl.recordsAfter(ctx, via, id, after, false)
}

// Follow is like [Kind.HistoryAfter], and then waits for further events. It yields each committed event
// once, in order, and continues through moves, crashes and overload. A slow loop delays nobody else, but
// gets [ErrGap] once the entity no longer keeps the last event that it has read. If it finds the history
// empty and then full, the first events may have been dropped, so it gets ErrGap after the retained ones.
//
// Any error ends the sequence: also a denial, an event that is not declared or cannot be decoded, and
// [ErrRetryable] once ctx has ended or via has stopped.
func (k *Kind[S]) Follow(ctx context.Context, via Caller, id string, after Cursor) iter.Seq2[Record[any], error] {
	return k.decl.follow(ctx, via, id, after)
}

//go:noinline
func (d *kindDecl) follow(ctx context.Context, via Caller, id string, after Cursor) iter.Seq2[Record[any], error] {
	return func(yield func(Record[any], error) bool) {
		for r, err := range d.recordsAfter(ctx, via, id, after, true) {
			if !yield(r, err) || err != nil {
				return
			}
		}
	}
}

//go:noinline
func (d *kindDecl) recordsAfter(ctx context.Context, via Caller, id string, after Cursor, follow bool) iter.Seq2[Record[any], error] {
	return d.records(ctx, via, id, func(c *caller.Caller, yield func(*durablepb.FeedEntry) bool) *durablepb.Outcome {
		if d.history == 0 {
			return typed.Failed(errors.New("the kind keeps no history: define it with KeepHistory or KeepFullHistory"))
		}
		position, err := caller.ParseCursor(string(after))
		if err != nil {
			return typed.BadCall(err)
		}
		return c.Events(ctx, caller.EventRange{Kind: d.stored, ID: id, After: position, Keep: d.history, Follow: follow}, yield)
	})
}

// eventSource passes stored events to yield, and returns the failure that has ended them, or nil.
type eventSource func(c *caller.Caller, yield func(*durablepb.FeedEntry) bool) *durablepb.Outcome

// records decodes the events of an entity.
func (d *kindDecl) records(ctx context.Context, via Caller, id string, read eventSource) iter.Seq2[Record[any], error] {
	return func(yield func(Record[any], error) bool) {
		failure := checkCall(ctx, caller.Request{Kind: d.stored, ID: id})
		if failure == nil {
			failure = read(caller.Of(via.System()), func(e *durablepb.FeedEntry) bool {
				r, err := d.decodeEvent(ctx, via.System(), e)
				if err != nil {
					err = errorOf(typed.Failed(err), d.stored, typed.HistoryQuery, id, nil)
				}
				return yield(r, err)
			})
		}
		if failure != nil {
			yield(Record[any]{}, errorOf(failure, d.stored, typed.HistoryQuery, id, contextCause(ctx, failure)))
		}
	}
}
