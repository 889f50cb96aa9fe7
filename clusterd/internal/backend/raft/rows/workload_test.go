package rows

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// Some names are prefixes of others, and some contain the bytes that keys escape.
var (
	typedKinds = []string{"typed:a", "typed:ab"}
	allKinds   = append([]string{"plain"}, typedKinds...)
	ids        = []string{"{x}", "{x}\x00", "{x}\x00\x01", "{x}y"}
	timerNames = []string{"", "t", "t\x00next", shardstate.TaskPrefix + "1", shardstate.TaskPrefix + "2"}
	keyNames   = []string{"k", "k\x00", "l"}
	itemKeys   = []string{"", "\x00", "a", "a\x00", "b", "\xff", "\xff\xff"}
)

// slot is that of all ids, because they share a hash tag.
var slot = slots.Of(ids[0])

const senders = 2

func entitiesOf(kinds []string) (all []shardstate.Key) {
	for _, kind := range kinds {
		for _, id := range ids {
			all = append(all, shardstate.Key{Kind: kind, ID: id})
		}
	}
	return all
}

// workload generates the commands of a primary, and applies them to a full state for comparison.
type workload struct {
	*rand.Rand
	full  *shardstate.State
	items map[string]map[string][]byte // by map id; a full state has none
	// loadHistory is nil until the shard is stored as rows.
	loadHistory func(shardstate.Key) *durablepb.History

	run, seq, sent, taken, number, trimmed uint64
	now                                    int64

	// The following fields describe the command that is being built.
	cmd       *durablepb.Command
	records   map[shardstate.Key]*shardstate.Record
	histories map[shardstate.Key]*durablepb.History
}

func newWorkload(seed uint64) *workload {
	return &workload{Rand: rand.New(rand.NewPCG(seed, 0)), full: shardstate.New(slot, 1), items: map[string]map[string][]byte{}, run: 1, now: 1e18}
}

func pick[T any](w *workload, list ...T) T { return list[w.IntN(len(list))] }

func (w *workload) oneIn(n int) bool { return w.IntN(n) == 0 }

func (w *workload) data(size int) []byte {
	return bytes.Repeat(binary.BigEndian.AppendUint64(nil, w.Uint64())[:7], size/7+1)[:size]
}

// command returns the encoded command that fill builds.
func (w *workload) command(fill func()) []byte {
	if w.seq++; w.oneIn(20) {
		w.run, w.seq = w.run+1, 1
	}
	w.now += w.Int64N(int64(2 * time.Second))
	w.cmd = &durablepb.Command{Run: w.run, Seq: w.seq, Ledger: &durablepb.LedgerChange{Time: w.now}, Feed: new(durablepb.FeedChange)}
	w.records, w.histories = map[shardstate.Key]*shardstate.Record{}, map[shardstate.Key]*durablepb.History{}
	fill()
	data := shardstate.Marshal(w.cmd)
	if _, _, ok, err := w.full.Apply(data); !ok {
		panic(fmt.Sprint("the full state has skipped a command: ", err))
	}
	return data
}

func (w *workload) random() {
	for range 1 + w.IntN(4) {
		w.turn(pick(w, entitiesOf(allKinds)...))
	}
	w.receipt(pick(w, entitiesOf(allKinds)...))
	if w.oneIn(5) {
		w.cmd.Ledger.Forget = w.now
	}
	if w.oneIn(2) {
		w.cmd.Confirmed = []*durablepb.Confirmed{{Kind: typedKinds[0], Id: pick(w, ids...), Number: w.sent - min(w.sent, w.Uint64N(3))}}
	}
	if w.oneIn(6) {
		w.trim(min(w.number, w.trimmed+w.Uint64N(2*(w.number-w.trimmed)+1)))
	}
}

func (w *workload) deleteEverything() {
	for _, k := range entitiesOf(allKinds) {
		w.add(k, w.deletion(k))
		w.cmd.Confirmed = append(w.cmd.Confirmed, &durablepb.Confirmed{Kind: k.Kind, Id: k.ID, Number: w.sent})
		w.events(k, true, 0, 0)
	}
	w.trim(w.number)
	w.now += int64(2 * time.Hour)
	w.cmd.Ledger.Time, w.cmd.Ledger.Forget = w.now, w.now
}

func (w *workload) trim(upTo uint64) {
	w.trimmed, w.cmd.Feed.State = upTo, &durablepb.FeedState{Last: w.number, Trimmed: upTo, Cursors: []*durablepb.Cursor{{Name: "p", Since: w.now}}}
}

func (w *workload) record(k shardstate.Key) *shardstate.Record {
	if _, ok := w.records[k]; !ok {
		w.records[k] = w.full.Get(k).Clone()
	}
	return w.records[k]
}

func (w *workload) add(k shardstate.Key, ch *durablepb.Change) {
	if ch.Kind, ch.Id = k.Kind, k.ID; w.loadHistory != nil && shardstate.IsTyped(k.Kind) {
		ch.Prior = w.record(k).Prior(ch)
	}
	w.records[k], w.cmd.Changes = w.record(k).ApplyInPlace(ch), append(w.cmd.Changes, ch)
}

func (w *workload) turn(k shardstate.Key) {
	var ch *durablepb.Change
	switch {
	case w.oneIn(10):
		ch = w.deletion(k)
	case shardstate.IsTyped(k.Kind):
		ch = w.typedChange(k)
	default:
		ch = w.plainChange(k)
	}
	for range pick(w, 0, 0, 1, 3) {
		due := pick(w, 0, w.now, w.now+w.Int64N(1e11), math.MaxInt64)
		ch.Timers = append(ch.Timers, &durablepb.Timer{Name: pick(w, timerNames...), Due: due, Run: w.run, Seq: pick(w, 0, w.seq), Type: pick(w, "m", "n"), Data: w.data(w.IntN(9))})
	}
	if w.oneIn(3) {
		w.sent++
		ch.Sends = []*durablepb.Send{{Number: w.sent, Kind: typedKinds[0], Id: pick(w, ids...), Type: "sent", Data: w.data(4)}}
	}
	if w.oneIn(3) {
		w.taken++
		ch.Taken = &durablepb.Taken{Shard: w.Uint32N(senders), Number: w.taken, Low: w.taken - min(w.taken, w.Uint64N(8))}
	}
	w.add(k, ch)
}

func (w *workload) deletion(k shardstate.Key) *durablepb.Change {
	ch := &durablepb.Change{Delete: true}
	if r := w.record(k); r != nil {
		for _, m := range r.Maps {
			ch.Maps = append(ch.Maps, &durablepb.MapChange{Map: &durablepb.MapInfo{Name: m.Name}, Dropped: m})
			delete(w.items, string(m.Id))
		}
	}
	return ch
}

func (w *workload) plainChange(k shardstate.Key) *durablepb.Change {
	ch, size := new(durablepb.Change), w.IntN(20)
	if w.oneIn(6) {
		size = pick(w, chunkSize-1, chunkSize, 2*chunkSize+5)
	}
	switch r := w.record(k); {
	case w.oneIn(4):
		ch.Replace, ch.State = true, w.data(size)
	case r != nil && w.oneIn(2):
		ch.Part, ch.First, ch.Folds = w.data(max(size, 1)), w.oneIn(3), pick(w, 0, uint32(w.IntN(len(r.Events)+2)))
	}
	for range pick(w, 0, 0, 2, 2*maxPointDeletions) {
		ch.Events = append(ch.Events, &durablepb.Event{Type: "event", Data: w.data(3)})
	}
	return ch
}

func (w *workload) typedChange(k shardstate.Key) *durablepb.Change {
	ch := &durablepb.Change{Replace: w.oneIn(2)}
	if ch.Replace && !w.oneIn(5) {
		ch.State = append([]byte{byte(1 + w.IntN(3))}, w.data(w.IntN(30))...)
	}
	if w.loadHistory != nil && w.oneIn(2) {
		ch.Maps = []*durablepb.MapChange{w.mapChange(k, pick(w, "left", "right"))}
	}
	w.events(k, w.oneIn(10), pick(w, 0, 0, 1, 1, 2, 20), pick[int64](w, 0, 1, 3, 30, shardstate.KeepAll, shardstate.KeepAll))
	return ch
}

func (w *workload) mapChange(k shardstate.Key, name string) *durablepb.MapChange {
	old := w.record(k).Map(name)
	ch := &durablepb.MapChange{Map: &durablepb.MapInfo{Name: name, Id: old.GetId()}}
	if old == nil || w.oneIn(5) {
		delete(w.items, string(old.GetId()))
		ch.Dropped, ch.Map.Id = old, append(w.data(shardstate.MapIDBytes-1), pick[byte](w, 0, 0xff))
		w.items[string(ch.Map.Id)] = map[string][]byte{}
	}
	items := w.items[string(ch.Map.Id)]
	for _, name := range itemKeys {
		switch w.IntN(4) {
		case 0:
			items[name] = w.data(w.IntN(3))
			ch.Items = append(ch.Items, &durablepb.Item{Key: []byte(name), Value: items[name]})
		case 1:
			delete(items, name)
			ch.Items = append(ch.Items, &durablepb.Item{Key: []byte(name), Deleted: true})
		}
		if value, ok := items[name]; ok {
			ch.Map.Count, ch.Map.Bytes = ch.Map.Count+1, ch.Map.Bytes+int64(len(name)+len(value))
		}
	}
	return ch
}

func (w *workload) events(k shardstate.Key, erases bool, count int, keep int64) {
	feed := w.cmd.Feed
	if erases {
		feed.Erasures = append(feed.Erasures, &durablepb.Erasure{Kind: k.Kind, Id: k.ID, Number: w.number})
	}
	var entries []*durablepb.FeedEntry
	for range count {
		w.number += pick[uint64](w, 1, 1, 1, 7)
		e := &durablepb.FeedEntry{Number: w.number, Kind: k.Kind, Id: k.ID, Time: w.now, Projected: !w.oneIn(4)}
		if entries = append(entries, e); keep != 0 || w.oneIn(2) {
			e.Name, e.Data, e.Keep = fmt.Sprint("event", w.IntN(20)), w.data(5), keep
		}
		e.Purged = e.Name == "" && e.Number%3 == 0
	}
	if feed.Entries = append(feed.Entries, entries...); w.loadHistory == nil {
		return
	}
	if _, ok := w.histories[k]; !ok {
		w.histories[k] = w.loadHistory(k)
	}
	w.histories[k] = shardstate.ChangeHistory(feed, k, w.histories[k], erases, entries)
}

func (w *workload) receipt(k shardstate.Key) {
	r := &durablepb.Receipt{Session: w.Uint64N(6), Number: w.seq, Expiry: w.now + int64(5*time.Second), Outcome: &durablepb.Outcome{Result: w.data(4)}}
	if name := pick(w, keyNames...); w.full.Receipt(k, name).GetKeyExpiry() <= w.now {
		r.Key, r.Target, r.KeyExpiry = name, &durablepb.Target{Kind: k.Kind, Id: k.ID}, w.now+int64(pick(w, 0, 3*time.Second, 20*time.Second, 20*time.Second, time.Hour))
	}
	w.cmd.Ledger.Receipts = append(w.cmd.Ledger.Receipts, r)
}
