package replicated

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
)

// feed holds the changes that a reader has not taken yet: one a key, so a slow reader
// costs no more than a second list of the keys. The lock of the tables guards it.
type feed struct {
	items []*item
	byKey map[string]*item
	ready chan struct{} // holds a token while there are items
}

type item struct {
	key   string
	entry *gossipstore.Entry // nil = deleted
	lost  bool
}

func (f *feed) handleChange(old, new *gossipstore.Entry) {
	key := cmp.Or(new, old).Key
	if i := f.byKey[key]; i != nil {
		i.entry = new
		return
	}
	i := &item{key: key, entry: new}
	f.byKey[key] = i
	f.add(i)
}

func (f *feed) handleLost(_ *gossipstore.Machine, l gossipstore.WriteLost) []gossipstore.Write {
	f.add(&item{key: l.Entry.Key, entry: l.Entry, lost: true})
	return nil
}

func (f *feed) add(i *item) {
	f.items = append(f.items, i)
	select {
	case f.ready <- struct{}{}:
	default:
	}
}

func (f *feed) drain() []*item {
	items := f.items
	f.items, f.byKey = nil, map[string]*item{}
	return items
}
