package rows

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// chunkSize bounds the rows of a resident state, which may be much larger than a command.
const chunkSize = 64 << 10

// encoder is the [shardstate.Journal] that turns changes into rows.
type encoder struct {
	rows    *overlay
	margins *marginTable
	// firstEvent holds the ordinal of the oldest event of each resident record that has events.
	firstEvent map[shardstate.Key]uint64
	// nextEvent exceeds all ordinals so far. A record without events continues there, above its garbage.
	nextEvent uint64
	// sessions holds the receipts that are not in rows yet. A busy session replaces its receipt many times
	// between two checkpoints, and only those and snapshots need its row.
	sessions map[uint64]*durablepb.Receipt
	// counts is up to date only for the tables that rowCounts.with does not set.
	counts rowCounts
}

func (e *encoder) Session(id uint64, r *durablepb.Receipt) {
	if r == nil {
		delete(e.sessions, id)
		e.rows.remove(sessionTable.number(id))
		return
	}
	if e.sessions == nil {
		e.sessions = map[uint64]*durablepb.Receipt{}
	}
	e.sessions[id] = r
}

// flushSessions completes the rows.
func (e *encoder) flushSessions() {
	for id, r := range e.sessions { // order: each has its own row
		e.rows.putMessage(sessionTable.number(id), r)
	}
	e.sessions = nil
}

func (e *encoder) ResidentKey(entity shardstate.Key, name string, r *durablepb.Receipt) {
	e.receipt(recordKeyTable.entity(entity)+key(name), r)
}

func (e *encoder) BucketKey(bucket int64, entity shardstate.Key, r *durablepb.Receipt) {
	e.receipt(receiptKey(bucket, entity, r.Key), r)
}

func receiptKey(bucket int64, entity shardstate.Key, name string) key {
	return keyTable.time(bucket).entity(entity) + key(name)
}

func (e *encoder) receipt(k key, r *durablepb.Receipt) {
	if r == nil {
		e.rows.remove(k)
	} else {
		e.rows.putMessage(k, r)
	}
}

func (e *encoder) DropBucket(bucket int64) { e.rows.discard(prefixed(keyTable.time(bucket))) }

func (e *encoder) Send(s *durablepb.Send) { e.rows.putMessage(sendTable.number(s.Number), s) }

func (e *encoder) DropSend(s *durablepb.Send) { e.rows.removeUnique(sendTable.number(s.Number)) }

func (e *encoder) ReceivedLow(shard uint32, low uint64) {
	e.rows.put(receivedTable.number(uint64(shard)), binary.AppendUvarint(nil, low))
}

func (e *encoder) Received(shard uint32, receiver shardstate.Key, number uint64) {
	if k := receivedTable.number(uint64(shard)).entity(receiver); number == 0 {
		e.rows.remove(k)
	} else {
		e.rows.put(k, binary.AppendUvarint(nil, number))
	}
}

func (e *encoder) Record(ch *durablepb.Change, before, after *shardstate.Record) {
	var absent shardstate.Record
	before, after = cmp.Or(before, &absent), cmp.Or(after, &absent)
	e.counts.addRecord(before, -1)
	e.counts.addRecord(after, 1)
	entity := shardstate.Key{Kind: ch.Kind, ID: ch.Id}
	prefix := recordTable.entity(entity)
	folded := len(after.Events) < len(before.Events)+len(ch.Events)
	replaced := ch.Delete || ch.Replace || folded
	if replaced {
		e.chunks(prefix+statePart, stateParts(before), stateParts(after), 0)
	}
	if replaced || ch.First {
		e.chunks(prefix+stagedPart, before.Staged(), after.Staged(), 0)
	} else if len(ch.Part) > 0 {
		e.chunks(prefix+stagedPart, before.Staged(), after.Staged(), totalSize(before.Staged()))
	}
	if folded || len(ch.Events) > 0 {
		e.events(entity, prefix+eventPart, len(before.Events), ch.Events, len(after.Events))
	}
	for _, t := range before.ReplacedTimers(ch) {
		e.rows.remove(prefix + timerPart + key(t.Name))
	}
	for _, t := range shardstate.SetTimers(ch) {
		e.rows.putMessage(prefix+timerPart+key(t.Name), t)
	}
}

func stateParts(r *shardstate.Record) [][]byte {
	if r.State == nil {
		return nil
	}
	return [][]byte{r.State}
}

// chunks replaces a value that is the concatenation of parts, and whose first bytes may be unchanged. The
// last chunk is always short, so that its loss is noticed.
func (e *encoder) chunks(prefix key, before, after [][]byte, unchanged int) {
	count := chunkCount(after)
	for i := unchanged / chunkSize; i < count; i++ {
		e.rows.put(prefix.number(uint64(i)), chunkAt(after, i*chunkSize))
	}
	for i := chunkCount(before) - 1; i >= count; i-- {
		e.rows.remove(prefix.number(uint64(i)))
	}
}

func chunkCount(parts [][]byte) int {
	if len(parts) == 0 {
		return 0
	}
	return totalSize(parts)/chunkSize + 1
}

func totalSize(parts [][]byte) (size int) {
	for _, part := range parts {
		size += len(part)
	}
	return size
}

// chunkAt copies only a chunk that spans several parts.
func chunkAt(parts [][]byte, offset int) (chunk []byte) {
	for _, part := range parts {
		skipped := min(offset, len(part))
		part, offset = part[skipped:], offset-skipped
		part = part[:min(len(part), chunkSize-len(chunk))]
		if len(chunk) == 0 {
			chunk = slices.Clip(part)
		} else {
			chunk = append(chunk, part...)
		}
	}
	return chunk
}

// events appends to the stored events of a record, and keeps the newest ones.
func (e *encoder) events(entity shardstate.Key, prefix key, stored int, added []*durablepb.Event, keep int) {
	first := e.nextEvent
	if stored > 0 {
		first = e.firstEvent[entity]
	}
	next := first + uint64(stored)
	for _, event := range added {
		e.rows.putMessage(prefix.number(next), event)
		next++
	}
	e.nextEvent = max(e.nextEvent, next)
	e.rows.removeNumbered(prefix, first, next-uint64(keep))
	e.firstEvent[entity] = next - uint64(keep)
	if keep == 0 {
		delete(e.firstEvent, entity)
	}
}

func (e *encoder) Entity(ch *durablepb.Change, directory *durablepb.Directory) {
	entity := shardstate.Key{Kind: ch.Kind, ID: ch.Id}
	state, prefix := stateKey(entity)
	if hadState := ch.Prior.GetHasState(); ch.Delete {
		e.rows.remove(state)
		if hadState {
			e.counts.add(entityTable, -1)
		}
	} else if ch.Replace {
		e.rows.put(state, ch.State)
		if !hadState {
			e.counts.add(entityTable, 1)
		}
	}
	e.counts.addDirectory(ch.Prior.GetDirectory(), -1)
	e.counts.addDirectory(directory, 1)
	switch before := ch.Prior.GetDirectory(); {
	case directory == before:
	case directory == nil:
		e.rows.remove(prefix + directoryPart)
	case before == nil:
		e.rows.create(prefix+directoryPart, shardstate.Marshal(directory))
	default:
		e.rows.putMessage(prefix+directoryPart, directory)
	}
	for _, t := range ch.Prior.GetTimers() {
		e.rows.remove(prefix + timerPart + key(t.Name))
		e.rows.remove(dueTable.time(t.Due).entity(entity) + key(t.Name))
	}
	for _, t := range shardstate.SetTimers(ch) {
		e.rows.create(prefix+timerPart+key(t.Name), shardstate.Marshal(t))
		e.rows.create(dueTable.time(t.Due).entity(entity)+key(t.Name), nil)
	}
	for _, m := range ch.Maps {
		e.items(m)
	}
}

func (e *encoder) items(ch *durablepb.MapChange) {
	prefix := itemTable + key(ch.Map.GetId())
	for _, item := range ch.Items {
		if k := prefix + key(item.Key); item.Deleted {
			e.rows.remove(k)
		} else {
			e.rows.put(k, item.Value)
			e.margins.notePut(prefix, k)
		}
	}
	if ch.Dropped != nil {
		e.rows.discard(prefixed(itemTable + key(ch.Dropped.Id)))
	}
}

func (e *encoder) FeedEntry(entry *durablepb.FeedEntry) {
	e.rows.putMessage(feedTable.number(entry.Number), entry)
}

func (e *encoder) TrimFeed(after, upTo uint64) {
	e.rows.discard(span{from: feedTable.number(after + 1), to: feedTable.number(upTo + 1)})
}

func (e *encoder) History(ch *durablepb.HistoryChange, added []*durablepb.FeedEntry) {
	entity := shardstate.Key{Kind: ch.Kind, ID: ch.Id}
	prefix := historyTable.entity(entity)
	e.counts.addHistory(ch.Before, -1)
	e.counts.addHistory(ch.After, 1)
	if ch.After == nil {
		e.rows.remove(boundsTable.entity(entity))
		e.rows.removeNumbered(prefix, ch.Before.GetFirst(), ch.Before.GetNext())
		return
	}
	e.rows.putMessage(boundsTable.entity(entity), ch.After)
	e.rows.removeNumbered(prefix, ch.Before.GetFirst(), min(ch.Before.GetNext(), ch.After.First))
	for i, next := len(added), ch.After.Next; i > 0 && next > ch.After.First; i, next = i-1, next-1 {
		e.rows.putMessage(prefix.number(next-1), added[i-1])
	}
}
