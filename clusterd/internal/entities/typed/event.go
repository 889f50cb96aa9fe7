package typed

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// EraseHistoryMethod is a method that every kind has.
const EraseHistoryMethod = "$erase"

// HistoryQuery is a query of [ShardKind] that is addressed to the id of the entity in question. It takes
// a HistoryRequest and returns a HistoryPage.
const HistoryQuery = "history"

// FeedEffects is what a turn does to the feed and to its entity's history.
type FeedEffects struct {
	// Events are the emitted events, without numbers and times.
	Events []*durablepb.FeedEntry
	// ErasesHistory means that the events of earlier turns are removed from the history.
	ErasesHistory bool
	// EditCursors, if not nil, is called on the shard actor when the turn joins a command.
	EditCursors func(*durablepb.FeedState)

	eventBytes int
}

func (e *FeedEffects) changesFeed() bool {
	return len(e.Events) > 0 || e.ErasesHistory || e.EditCursors != nil
}

// Emit adds an event.
func (t *Turn) Emit(name string, data []byte, isJSON bool) {
	e := &durablepb.FeedEntry{Kind: t.Kind.Name, Id: t.ID, Name: name, Data: data, Json: isJSON, Keep: int64(t.Kind.History)}
	t.eventBytes += shardstate.EntrySize(e)
	switch {
	case len(data) > MaxPayload:
		t.Fail(fmt.Errorf("the event %s has %d bytes; the limit is %d", name, len(data), MaxPayload))
	case t.eventBytes > MaxBytes:
		t.Fail(fmt.Errorf("the events of one turn exceed %d bytes", MaxBytes))
	default:
		t.Events = append(t.Events, e)
	}
}

func newEraseHistoryMethod() *Method {
	return &Method{Name: EraseHistoryMethod, Role: Write, Run: func(t *Turn) *durablepb.Outcome { t.ErasesHistory = true; return OK(nil) }}
}

// RequireBoundedHistories returns an error if a kind cannot be hosted by a backend that keeps histories
// in memory. app may be nil.
func (app *Application) RequireBoundedHistories() error {
	if app == nil {
		return nil
	}
	for _, k := range app.Kinds { // order: any one will do
		if k.History == shardstate.KeepAll {
			return fmt.Errorf("entity: kind %s: a node without a store keeps histories in memory: give it a store, or use KeepHistory with a limit", DeclaredName(k.Name))
		}
	}
	return nil
}
