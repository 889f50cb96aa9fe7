package items

import (
	"bytes"
	"context"
	"iter"

	"github.com/tidwall/btree"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Store reads committed items. A read sees all commands that were applied before it began.
type Store interface {
	Items(context.Context, shardstate.ItemRange) ([]*durablepb.Item, error)
}

// layer holds items and deletions by their address. The zero value is empty.
type layer struct{ tree itemTree } // nil until the first Set

// itemTree is a [btree.Map]. It is an interface so that importers do not compile that type again.
type itemTree interface {
	Get(at string) (*durablepb.Item, bool)
	Set(at string, item *durablepb.Item) (*durablepb.Item, bool)
	Delete(at string) (*durablepb.Item, bool)
	Len() int
	Values() []*durablepb.Item
	Ascend(from string, yield func(string, *durablepb.Item) bool)
	Descend(from string, yield func(string, *durablepb.Item) bool)
}

type itemMap = btree.Map[string, *durablepb.Item]

// Get returns the entry at an address.
func (l *layer) Get(at string) (_ *durablepb.Item, found bool) {
	if l.tree == nil {
		return nil, false
	}
	return l.tree.Get(at)
}

// Set stores an entry, and returns the one that it replaces.
func (l *layer) Set(at string, item *durablepb.Item) (old *durablepb.Item, replaced bool) {
	if l.tree == nil {
		l.tree = new(itemMap)
	}
	return l.tree.Set(at, item)
}

// Delete removes an entry and returns it.
func (l *layer) Delete(at string) (old *durablepb.Item, found bool) {
	if l.tree == nil {
		return nil, false
	}
	return l.tree.Delete(at)
}

// Len returns the number of entries.
func (l *layer) Len() int {
	if l.tree == nil {
		return 0
	}
	return l.tree.Len()
}

// Values returns all entries in the order of their addresses.
func (l *layer) Values() []*durablepb.Item {
	if l.tree == nil {
		return nil
	}
	return l.tree.Values()
}

// Copy returns a copy-on-write copy.
func (l *layer) Copy() layer {
	if l.Len() == 0 {
		return layer{}
	}
	return layer{l.tree.(*itemMap).Copy()}
}

func address(mapID, key []byte) string { return string(mapID) + string(key) }

// bounds returns the first address of a range, and its exclusive end.
func bounds(r shardstate.ItemRange) (from, to string) {
	if r.To == nil {
		r.To = aboveAllKeys
	}
	return address(r.Map, r.From), address(r.Map, r.To)
}

// single returns the range of one key.
func single(mapID, key []byte) shardstate.ItemRange {
	return shardstate.ItemRange{Map: mapID, From: key, To: shardstate.KeyAfter(key), Limit: 1, MaxBytes: MaxPageBytes}
}

// itemOverhead is the memory of an empty item in a layer.
const itemOverhead = 160

// heapBytes estimates the memory of an item in a layer.
func heapBytes(item *durablepb.Item) int {
	return itemOverhead + len(item.Key) + shardstate.ItemSize(item)
}

// scan yields the entries in a range, in its direction and without regard to its limits.
func (l *layer) scan(r shardstate.ItemRange) iter.Seq[*durablepb.Item] {
	from, to := bounds(r)
	return l.between(from, to, r.Reverse)
}

func (l *layer) between(from, to string, reverse bool) iter.Seq[*durablepb.Item] {
	return func(yield func(*durablepb.Item) bool) {
		switch {
		case l.tree == nil:
		case reverse:
			l.tree.Descend(to, func(at string, item *durablepb.Item) bool { return at == to || at >= from && yield(item) })
		default:
			l.tree.Ascend(from, func(at string, item *durablepb.Item) bool { return at < to && yield(item) })
		}
	}
}

// pageBuilder collects one page.
type pageBuilder struct {
	shardstate.ItemRange
	items []*durablepb.Item
	size  int
}

func (p *pageBuilder) full() bool { return p.Full(len(p.items), p.size) }

func (p *pageBuilder) add(item *durablepb.Item) {
	if !item.Deleted && !p.full() {
		p.items, p.size = append(p.items, item), p.size+shardstate.ItemSize(item)
	}
}

// merge adds the items of two layers, until the page is full.
func (p *pageBuilder) merge(upper iter.Seq[*durablepb.Item], lower []*durablepb.Item) {
	for item := range upper {
		for ; len(lower) > 0 && !p.precedes(item, lower[0]); lower = lower[1:] {
			if p.precedes(lower[0], item) {
				p.add(lower[0])
			}
		}
		p.add(item)
		if p.full() {
			return
		}
	}
	for _, item := range lower {
		p.add(item)
	}
}

func (p *pageBuilder) precedes(a, b *durablepb.Item) bool {
	if p.Reverse {
		a, b = b, a
	}
	return bytes.Compare(a.Key, b.Key) < 0
}

// readThrough returns a page of the store as a layer modifies it. It scans each part of the layer only
// after it has read that part of the store. A nil store is empty.
func readThrough(ctx context.Context, scan func(shardstate.ItemRange) iter.Seq[*durablepb.Item], store Store, r shardstate.ItemRange) ([]*durablepb.Item, error) {
	page := pageBuilder{ItemRange: r}
	if r.Single() {
		for range scan(r) {
			store = nil
		}
	}
	for more := true; more && !page.full(); r.Limit = max(r.Limit, min(2*r.Limit, MaxPageItems)) { // many items may be hidden
		var lower []*durablepb.Item
		if store != nil && (r.To == nil || bytes.Compare(r.From, r.To) < 0) {
			var err error
			if lower, err = store.Items(ctx, r); err != nil {
				return nil, err
			}
		}
		covered := r
		more = r.Full(len(lower), sizeOf(lower))
		if more {
			covered, r = split(r, lower[len(lower)-1].Key)
		}
		page.merge(scan(covered), lower)
	}
	return page.items, nil
}

// split divides a range after a key, in its direction.
func split(r shardstate.ItemRange, key []byte) (head, rest shardstate.ItemRange) {
	head, rest = r, r
	if r.Reverse {
		head.From, rest.To = key, append([]byte{}, key...) // never nil
	} else {
		head.To = shardstate.KeyAfter(key)
		rest.From = head.To
	}
	return head, rest
}

func sizeOf(list []*durablepb.Item) (size int) {
	for _, item := range list {
		size += shardstate.ItemSize(item)
	}
	return size
}
