package typed

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Index lists the entities of a kind in groups. Each group is an entity of the index's own kind, whose
// [GroupMap] the listed entities update with sends.
type Index struct {
	Name string // as declared
	// Groups is the stored name of that kind. It identifies the index.
	Groups string
	// Declaration is a digest of the kind's version and the type of the values.
	Declaration []byte
	// Program identifies the code of Entry. It also differs between most programs in which that code is the same.
	Program []byte
	// Entry computes the entry for a stored state. An empty group means that there is none.
	Entry func(t *Turn, state []byte) (group, order string, value []byte)
}

// Indexer adds the existing entities of one shard to indexes, which it knows by their Groups.
type Indexer interface {
	// Built reports whether an index has received the entries of this shard.
	Built(index string) bool
	// CheckReady returns an error until it has those of all shards.
	CheckReady(index string) error
	// Progress returns a copy of the shard's record of an index, or nil.
	Progress(index string) *durablepb.IndexProgress
	// Refresh has the entries of a declared index computed again. It returns once that request is stored.
	Refresh(ctx context.Context, index string) error
}

const (
	// GroupMap is the name of the map that holds a group's entries.
	GroupMap = "entries"
	// ReindexMethod brings an entity's entries up to date. Its request names an index, whose entry is removed
	// if the program does not declare it. Its result is the group of that entry, if there is one.
	ReindexMethod = "$reindex"
	// updateGroupMethod applies the items of a MapChange to a group. It needs no declaration and runs no
	// user code, so its sends can be delayed, but do not fail.
	updateGroupMethod = "$index"

	groupsPrefix = "pando.index."
)

// GroupsKind returns the declared name for the kind of an index's groups.
func GroupsKind(kind, index string) string {
	const maxName, suffix = 48, 8
	name := groupsPrefix + kind + "." + index
	if len(name) > maxName {
		name = name[:maxName-suffix] + hex.EncodeToString(digest([]byte(name)))[:suffix]
	}
	return name
}

// IsGroupsKind reports whether a stored kind holds the groups of an index.
func IsGroupsKind(kind string) bool { return strings.HasPrefix(DeclaredName(kind), groupsPrefix) }

// IsIndexData reports whether a stored name belongs to an index. A program need not declare those.
func IsIndexData(n shardstate.Name) bool { return IsGroupsKind(n.Kind) || n.Map == sentEntries.Name }

// sentEntries lets an entity remove its entries without the program or the state that has produced them.
// The map has one item, an IndexEntries. Its key is a digest of the entries that were last computed. The
// entity's record has that key, so a turn that changes no entry reads nothing.
var sentEntries = &Map{Name: "$indexes"}

func (k *Kind) addIndexMethods() {
	if IsGroupsKind(k.Name) {
		k.Add(&Method{Name: updateGroupMethod, Run: updateGroup})
	} else {
		k.Add(&Method{Name: ReindexMethod, Role: Write, Run: reindex})
	}
}

func updateGroup(t *Turn) *durablepb.Outcome {
	var update durablepb.MapChange
	t.Fail(proto.Unmarshal(t.In.Request, &update))
	entries := &Map{Name: GroupMap}
	for _, item := range update.Items {
		entries.Write(t, item)
	}
	entries.checkRead(t, t.Maps().TrimHighestKey(t.Context, GroupMap)) // a key quotes its entity's state
	return OK(nil)
}

func reindex(t *Turn) *durablepb.Outcome {
	t.passive = true
	index := string(t.In.Request)
	i := slices.IndexFunc(t.Kind.Indexes, func(x *Index) bool { return x.Groups == index })
	if i < 0 {
		syncEntries(t, []indexEntry{unlisted(index)})
		return OK(nil)
	}
	wanted := wantedEntries(t)
	syncEntries(t, wanted)
	if !t.Indexer.Built(index) && !slices.ContainsFunc(t.sends, func(s *durablepb.Send) bool { return s.Kind == index }) {
		sendEntry(t, nil, wanted[i]) // an operator may have deleted the group while the index was undeclared
	}
	return OK([]byte(wanted[i].Group))
}

// updateIndexes sends the changes of entries that follow from a successful turn.
func updateIndexes(t *Turn) {
	switch {
	case t.Deleted() && t.Record.Map(sentEntries.Name) != nil:
		t.useReserveForDeletion()
		for _, old := range takeSentEntries(t) {
			sendEntry(t, old, unlisted(old.Index))
		}
	case !t.Deleted() && t.state != nil && len(t.Kind.Indexes) > 0:
		syncEntries(t, wantedEntries(t))
	}
}

// indexEntry is an entry with its value.
type indexEntry struct {
	*durablepb.IndexEntry
	value []byte
}

func unlisted(index string) indexEntry {
	return indexEntry{IndexEntry: &durablepb.IndexEntry{Index: index}}
}

// wantedEntries returns an entry for each declared index.
func wantedEntries(t *Turn) (all []indexEntry) {
	state := t.state
	if state == nil {
		state = t.Record.State
	}
	for i, x := range t.Kind.Indexes {
		t.WantsSpare = i < len(t.Kind.Indexes)-1
		all = append(all, x.entryFor(t, state))
	}
	return all
}

func (x *Index) entryFor(t *Turn, state []byte) indexEntry {
	if len(state) == 0 {
		return unlisted(x.Groups)
	}
	group, order, value := x.Entry(t, state)
	err := CheckText("group", group)
	if len(value) > MaxPayload {
		err = fmt.Errorf("the value has %d bytes; the limit is %d", len(value), MaxPayload)
	}
	if group == "" || err != nil && t.Fail(fmt.Errorf("%s: %w", DeclaredName(x.Groups), err)) {
		return unlisted(x.Groups)
	}
	return indexEntry{&durablepb.IndexEntry{Index: x.Groups, Group: group, Key: entryKey(order, t.ID), Digest: digest(value)}, value}
}

// entryKey returns text that sorts by order, and then by id. A space separates them, so the order's bytes
// up to '!' are escaped. Each byte becomes one character, because an order need not be UTF-8.
func entryKey(order, id string) (key []byte) {
	const maxOrderBytes = 250
	for _, b := range []byte(order[:min(len(order), maxOrderBytes)]) {
		if b <= '!' {
			key, b = append(key, '!'), b+'0'
		}
		key = utf8.AppendRune(key, rune(b))
	}
	return append(append(key, ' '), id...)
}

// syncEntries sends the entries that have changed. It keeps those of other indexes.
func syncEntries(t *Turn, wanted []indexEntry) {
	var computed durablepb.IndexEntries
	for _, e := range wanted {
		computed.Entries = append(computed.Entries, e.IndexEntry)
	}
	key := hex.AppendEncode(nil, digest(shardstate.Marshal(&computed)))
	if bytes.Equal(key, t.Record.Map(sentEntries.Name).GetHighestKey()) {
		return
	}
	sent := takeSentEntries(t)
	for _, e := range wanted {
		var old *durablepb.IndexEntry
		if i := slices.IndexFunc(sent, func(s *durablepb.IndexEntry) bool { return s.Index == e.Index }); i >= 0 {
			old = sent[i]
			sent = slices.Delete(sent, i, i+1)
		}
		sendEntry(t, old, e)
		if e.Group != "" {
			sent = append(sent, e.IndexEntry)
		}
	}
	if len(sent) > 0 {
		sentEntries.Write(t, &durablepb.Item{Key: key, Value: shardstate.Marshal(&durablepb.IndexEntries{Entries: sent})})
	}
}

// takeSentEntries empties sentEntries, and returns its contents.
func takeSentEntries(t *Turn) []*durablepb.IndexEntry {
	var sent durablepb.IndexEntries
	if item := sentEntries.Get(t, t.Record.Map(sentEntries.Name).GetHighestKey()); item != nil {
		_ = proto.Unmarshal(item.Value, &sent) // damage must not keep the entity from being deleted
		sentEntries.Write(t, &durablepb.Item{Key: item.Key, Deleted: true})
	}
	return sent.Entries
}

// sendEntry replaces old, which may be nil. Within one group that is atomic.
func sendEntry(t *Turn, old *durablepb.IndexEntry, e indexEntry) {
	send := func(group string, changes ...*durablepb.Item) {
		if group != "" {
			request := shardstate.Marshal(&durablepb.MapChange{Items: changes})
			t.post(&durablepb.Target{Kind: e.Index, Id: group, Method: updateGroupMethod}, &durablepb.Invocation{Request: request, Trace: t.Trace})
		}
	}
	remove, put := &durablepb.Item{Key: old.GetKey(), Deleted: true}, &durablepb.Item{Key: e.Key, Value: e.value}
	if old.GetGroup() != e.Group {
		send(old.GetGroup(), remove)
		send(e.Group, put)
	} else if !proto.Equal(old, e.IndexEntry) {
		send(e.Group, remove, put)
	}
}

func digest(data []byte) []byte {
	sum := sha256.Sum256(data)
	return sum[:16]
}

// Methods of [ShardKind] for operators. Their request is the Groups of an [Index].
const (
	// IndexProgressQuery returns an IndexProgress.
	IndexProgressQuery = "index-progress"
	// RefreshIndexMethod calls [Indexer.Refresh].
	RefreshIndexMethod = "refresh-index"
)

// IsBackfilled reports whether a shard has visited or skipped all its entities, and serves the index.
func IsBackfilled(p *durablepb.IndexProgress) bool {
	return p.Phase == durablepb.IndexProgress_READY && !p.Stale
}

// CountSkipped returns the number of entities that a shard has skipped.
func CountSkipped(p *durablepb.IndexProgress) uint64 { return uint64(len(p.Skipped)) + p.MoreSkipped }
