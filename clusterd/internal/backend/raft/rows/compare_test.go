package rows

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

func check(t testing.TB, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}

// inventory counts the pieces of a shard by their encoding, so that their order does not matter.
type inventory map[string]int

func add[M proto.Message](in inventory, label string, list ...M) error {
	for _, m := range list {
		in[label+" "+string(shardstate.Marshal(m))]++
	}
	return nil
}

// addShard omits the received marks, which replicas prune at different times.
func (in inventory) addShard(s *durablepb.Shard) error {
	in[fmt.Sprint("meta ", s.Run, s.Seq, s.Sent, s.Ledger.GetTime(), s.Ledger.GetFloor())]++
	for _, kind := range s.Kinds {
		for _, e := range kind.Entities {
			in.addEntity(kind.Name, e)
		}
	}
	for _, r := range s.Ledger.GetKeys() {
		if r.KeyExpiry > s.Ledger.Time || !shardstate.IsTyped(r.Target.Kind) {
			add(in, "key", r)
		}
	}
	add(in, "session", s.Ledger.GetSessions()...)
	add(in, "send", s.Sends...)
	add(in, "feed", s.Feed...)
	add(in, "history", s.History...)
	return add(in, "cursors", s.FeedState)
}

func (in inventory) addEntity(kind string, e *durablepb.Entity) error {
	e.Staged, e.History = [][]byte{bytes.Join(e.Staged, nil)}, nil
	return add(in, kind, e)
}

func (in inventory) visitor() Visitor {
	return Visitor{
		Resident: in.addShard, Entity: in.addEntity,
		Key:     func(r *durablepb.Receipt) error { return add(in, "key", r) },
		Feed:    func(e *durablepb.FeedEntry) error { return add(in, "feed", e) },
		History: func(e *durablepb.FeedEntry) error { return add(in, "history", e) },
		Item:    func(id []byte, item *durablepb.Item) error { return add(in, "item "+string(id), item) },
	}
}

func (in inventory) mustEqual(t testing.TB, want inventory) {
	t.Helper()
	for _, side := range []inventory{in, want} {
		for piece := range side {
			if in[piece] != want[piece] {
				t.Fatalf("got %d of %.200q, want %d", in[piece], piece, want[piece])
			}
		}
	}
}

func (w *workload) inventory() inventory {
	in := inventory{}
	in.addShard(w.full.Freeze().Message())
	for id, items := range w.items {
		for name, value := range items {
			add(in, "item "+id, &durablepb.Item{Key: []byte(name), Value: value})
		}
	}
	return in
}

// compare checks every read of a shard against the workload's full state.
func compare(t testing.TB, s *Shard, w *workload) {
	readAll(t, s).mustEqual(t, w.inventory())
	compareTotals(t, s.State(), w.full)
	compareTimers(t, s, w)
	comparePages(t, s, w)
	compareItems(t, s, w)
	compareIDs(t, s, w)
}

// readAll collects a shard through its state and its reads, without a snapshot.
func readAll(t testing.TB, s *Shard) inventory {
	in, resident := inventory{}, s.State().Freeze().Message()
	in.addShard(resident)
	pages := func(label string, read func(after uint64) (shardstate.FeedPage, error)) {
		for after, more := uint64(0), true; more; {
			page, err := read(after)
			check(t, err)
			for _, e := range page.Entries {
				if after = e.Number; e.Name == "" {
					e.Data, e.Projected = nil, true // as a mark is stored
				}
			}
			add(in, label, page.Entries...)
			more = page.More
		}
	}
	pages("feed", func(after uint64) (shardstate.FeedPage, error) { return s.Entries(t.Context(), after, math.MaxUint64) })
	for _, k := range entitiesOf(typedKinds) {
		e, err := s.LoadEntity(k)
		if check(t, err); e.GetState() != nil || len(e.GetTimers())+len(e.GetMaps()) > 0 {
			in.addEntity(k.Kind, e)
		}
		for _, m := range e.GetMaps() {
			items, err := s.Items(shardstate.ItemRange{Map: m.Id, Limit: math.MaxInt, MaxBytes: math.MaxInt})
			check(t, err)
			add(in, "item "+string(m.Id), items...)
		}
		for _, name := range keyNames {
			r, err := s.LoadKey(k, name)
			if check(t, err); r.GetKeyExpiry() > resident.Ledger.GetTime() {
				add(in, "key", r)
			}
		}
		pages("history", func(after uint64) (shardstate.FeedPage, error) {
			return s.History(t.Context(), k.ID, &durablepb.HistoryRequest{Kind: k.Kind, After: after})
		})
	}
	return in
}

func compareTotals(t testing.TB, got, want *shardstate.State) {
	describe := func(st *shardstate.State) inventory {
		in := inventory{"timers": st.TimerCount(), "tasks": st.Usage().Tasks, "session bytes": st.Usage().SessionBytes, "feed is used": min(st.FeedBytes(), 1)}
		for _, name := range st.Names() {
			in[fmt.Sprintf("%+v", name)] = 1
		}
		for _, kind := range st.UnhostedKinds(func(string) bool { return false }) {
			in["entities of "+kind] = st.Total(kind)
		}
		for _, k := range entitiesOf(allKinds) {
			for shard := range uint32(senders) {
				in[fmt.Sprint("taken", k, shard)] = int(st.LastTaken(shard, k))
			}
		}
		return in
	}
	if describe(got).mustEqual(t, describe(want)); got.FeedBytes() < want.FeedBytes() {
		t.Fatalf("got a feed of %d bytes, want at least %d", got.FeedBytes(), want.FeedBytes())
	}
}

func compareTimers(t testing.TB, s *Shard, w *workload) {
	var got, want []shardstate.TimerPosition
	r := shardstate.TimerRange{Until: pick(w, 0, w.now, math.MaxInt64), Limit: 1 + w.IntN(5)}
	for {
		page, err := s.NextTimers(r)
		check(t, err)
		if got = append(got, page.Positions...); len(page.Positions) < r.Limit {
			r.Until = max(r.Until, page.End)
			break
		}
		r.After = got[len(got)-1]
	}
	for _, timer := range w.full.Timers() {
		if shardstate.IsTyped(timer.Key.Kind) && timer.Due <= r.Until {
			want = append(want, shardstate.TimerPosition{Due: timer.Due, Entity: timer.Key})
		}
	}
	slices.SortFunc(want, func(a, b shardstate.TimerPosition) int {
		return cmp.Or(cmp.Compare(a.Due, b.Due), cmp.Compare(a.Entity.Kind, b.Entity.Kind), cmp.Compare(a.Entity.ID, b.Entity.ID))
	})
	if want = slices.Compact(want); !slices.Equal(got, want) {
		t.Fatalf("got the timers %v, want %v", got, want)
	}
}

func equalLists[M proto.Message](a, b []M) bool {
	return slices.EqualFunc(a, b, func(a, b M) bool { return proto.Equal(a, b) })
}

func comparePages(t testing.TB, s *Shard, w *workload) {
	number := func() uint64 {
		return pick(w, 0, w.Uint64N(w.number+2), w.number-min(w.number, w.Uint64N(100)), math.MaxUint64)
	}
	ctx, kind, id, after, upTo := t.Context(), pick(w, typedKinds...), pick(w, append([]string{""}, ids...)...), number(), number()
	read := func(r shardstate.FeedReader) (pages []shardstate.FeedPage) {
		keep := func(page shardstate.FeedPage, err error) { check(t, err); pages = append(pages, page) }
		keep(r.Entries(ctx, after, upTo))
		keep(r.States(ctx, kind, id))
		keep(r.History(ctx, id, &durablepb.HistoryRequest{Kind: kind, After: after}))
		keep(r.History(ctx, id, &durablepb.HistoryRequest{Kind: kind, After: after, NewestFirst: true}))
		keep(r.Histories(ctx, kind, &durablepb.Backfill{Id: id, Number: after}, upTo))
		return pages
	}
	got := read(s.State().FeedReader())
	for i, want := range read(w.full.FeedReader()) {
		if got[i].More != want.More || !equalLists(got[i].Entries, want.Entries) {
			t.Fatalf("read %d of %s %q after %d up to %d: got %v, want %v", i, kind, id, after, upTo, got[i], want)
		}
	}
}

func compareIDs(t testing.TB, s *Shard, w *workload) {
	for _, after := range append([]string{""}, ids...) {
		for i, prefix := range append([]string{"", "{"}, ids...) {
			r := &durablepb.IDRange{Kind: typedKinds[w.seq%2], Prefix: prefix, After: after, Limit: 1 + (uint32(w.seq)+uint32(i))%4}
			got, err := s.IDs(t.Context(), r)
			if want, _ := w.full.FeedReader().IDs(t.Context(), r); err != nil || !proto.Equal(got, want) {
				t.Fatalf("%v: got %v and %v, want %v", r, got, err, want)
			}
		}
	}
}

func compareItems(t testing.TB, s *Shard, w *workload) {
	for _, id := range slices.Sorted(maps.Keys(w.items)) {
		r := shardstate.ItemRange{Map: []byte(id), From: []byte(pick(w, "", pick(w, itemKeys...))), Reverse: w.oneIn(2), Limit: 1 + w.IntN(5), MaxBytes: math.MaxInt}
		r.To = pick(w, nil, shardstate.KeyAfter(r.From), []byte(pick(w, itemKeys...)))
		var want []*durablepb.Item
		for _, name := range itemKeys {
			if value, ok := w.items[id][name]; ok && name >= string(r.From) && (r.To == nil || name < string(r.To)) {
				want = append(want, &durablepb.Item{Key: []byte(name), Value: value})
			}
		}
		if r.Reverse {
			slices.Reverse(want)
		}
		got, err := s.Items(r)
		if want = want[:min(len(want), r.Limit)]; err != nil || !equalLists(got, want) {
			t.Fatalf("%+v: got %v and %v, want %v", r, got, err, want)
		}
	}
}
