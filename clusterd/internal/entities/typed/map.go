package typed

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Map is an ordered map that each entity of a kind has. Its methods fail the turn instead of returning an
// error, and the maps of a failed turn are empty.
type Map struct {
	Name    string
	IntKeys bool
	// Editor converts values for an operator. It may be nil.
	Editor Editor
}

// Len returns the number of items.
func (m *Map) Len(t *Turn) int {
	if !m.usable(t) {
		return 0
	}
	return int(t.Maps().Info(m.Name).GetCount())
}

// Get returns an item, or nil.
func (m *Map) Get(t *Turn, key []byte) *durablepb.Item {
	if !m.usable(t) {
		return nil
	}
	item, err := t.Maps().Get(t.Context, m.Name, key)
	m.checkRead(t, err)
	return item
}

// Page returns the next items.
func (m *Map) Page(t *Turn, span items.Span) []*durablepb.Item {
	if !m.usable(t) {
		return nil
	}
	page, err := t.Maps().Page(t.Context, m.Name, span)
	m.checkRead(t, err)
	return page
}

// Write puts or deletes an item.
func (m *Map) Write(t *Turn, item *durablepb.Item) {
	t.noteItem(item)
	m.write(t, item)
}

func (t *Turn) noteItem(item *durablepb.Item) {
	if !item.Deleted {
		t.NoteWrite(shardstate.ItemsPart)
	}
}

func (m *Map) write(t *Turn, item *durablepb.Item) {
	if !m.usable(t) || t.Fail(m.checkItem(item)) {
		return
	}
	m.checkRead(t, t.Maps().Write(t.Context, m.Name, m.IntKeys, item))
	if t.Maps().Bytes() > MaxBytes {
		t.Fail(fmt.Errorf("the items that one turn writes exceed %d bytes", MaxBytes))
	}
}

func (m *Map) checkItem(item *durablepb.Item) error {
	switch key := item.Key; {
	case item.Deleted:
	case !m.IntKeys && (len(key) > items.MaxKeyBytes || !utf8.Valid(key) || bytes.IndexByte(key, 0) >= 0):
		return fmt.Errorf("%s: want a key of at most %d bytes of UTF-8 without NUL", m.Describe(key), items.MaxKeyBytes)
	case len(item.Value) > MaxPayload:
		return fmt.Errorf("%s: the value has %d bytes; the limit is %d", m.Describe(key), len(item.Value), MaxPayload)
	}
	return nil
}

// Describe names an item in an error.
func (m *Map) Describe(key []byte) string {
	return fmt.Sprintf("map %s, key %.80q", m.Name, items.FormatKey(key, m.IntKeys))
}

// Abort fails the turn because of an item.
func (m *Map) Abort(t *Turn, key []byte, failure *durablepb.Outcome) {
	t.Abort(Errorf(failure.Status, "%s: %s", m.Describe(key), failure.Text))
}

func (m *Map) checkRead(t *Turn, err error) {
	if err != nil {
		t.Abort(storeFailed("cannot read the map %s: %v", m.Name, err))
	}
}

// maxUsesAfterFailure ends a loop that waits for a map to change in a turn that has failed.
const maxUsesAfterFailure = 100_000

func (m *Map) usable(t *Turn) bool {
	if info := t.Maps().Info(m.Name); t.Err == nil && info.GetCount() > 0 && info.IntKeys != m.IntKeys {
		t.Fail(fmt.Errorf("map %s is stored with another type of key: declare a map with a new name", m.Name))
	}
	if t.Err == nil {
		return true
	}
	t.noteUseAfterFailure()
	return false
}

func (t *Turn) noteUseAfterFailure() {
	t.usesAfterFailure++
	if t.usesAfterFailure > maxUsesAfterFailure {
		panic(t.Err)
	}
}
