package rows

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

func TestStagerTakesOnlyTheNextIntactPart(t *testing.T) {
	r, _ := storedReplica(t, 10)
	snapshot, stager := r.Snapshot(), NewStager(r.at)
	defer snapshot.Close()
	for previous := []byte(nil); !stager.Position().Done; {
		if _, err := stager.Shard(); err == nil {
			t.Fatal("got a shard before the last part")
		}
		part, next, err := snapshot.Read(stager.Position(), 200)
		check(t, err)
		following, _, err := snapshot.Read(next, 200)
		check(t, err)
		corrupted, final := bytes.Clone(part), bytes.Clone(part)
		corrupted[r.w.IntN(len(part))] ^= 4
		final[len(part)-trailerSize] ^= 1
		for name, bad := range map[string][]byte{"repeated": previous, "early": following, "corrupted": corrupted, "falsely final": final, "truncated": part[:len(part)-1]} {
			if !bytes.Equal(bad, part) { // the last part may have no rows
				_, err := stager.Add(bad)
				wantError(t, name, err, storeformat.ErrDamaged)
			}
		}
		wantError(t, "another shard", NewDecoder(r.at.Shard+1, Visitor{}).Add(part), storeformat.ErrDamaged)
		_, err = stager.Add(part)
		check(t, err)
		previous = part
	}
}

// FuzzRows gives arbitrary rows valid checksums. Decoding and reading them may fail only as damage.
func FuzzRows(f *testing.F) {
	for _, commands := range []int{1, 3, 8} {
		r, _ := storedReplica(f, commands)
		part, _, err := r.Snapshot().Read(Position{}, math.MaxInt)
		check(f, err)
		f.Add(part[:len(part)-trailerSize])
	}
	f.Fuzz(func(t *testing.T, rows []byte) {
		ok := func(_ any, err error) bool {
			if err != nil {
				wantError(t, "read", err, storeformat.ErrDamaged)
			}
			return err == nil
		}
		end := Position{Done: true}
		end.addBytes(rows)
		ok(nil, splitRows(rows, func(key, []byte) error { end.Rows++; return nil }))
		part := slices.Concat(rows, end.trailer(0))
		ok(nil, NewDecoder(0, Visitor{}).Add(rows))
		ok(nil, NewDecoder(0, Visitor{}).Add(part))

		cfg := Config{Store: new(store.Memory), FirstSlot: slot, Slots: 1}
		ops, err := NewStager(cfg).Add(part)
		ok(nil, err)
		check(t, cfg.Store.Apply(ops, true))
		s, err := Open(cfg)
		if !ok(s, err) {
			return
		}
		ok(s.NextTimers(shardstate.TimerRange{Until: math.MaxInt64, Limit: 100}))
		ok(s.Entries(t.Context(), 0, math.MaxUint64))
		for _, k := range entitiesOf(typedKinds) {
			ok(s.LoadEntity(k))
			ok(s.LoadKey(k, keyNames[0]))
			ok(s.States(t.Context(), k.Kind, ""))
			ok(s.History(t.Context(), k.ID, &durablepb.HistoryRequest{Kind: k.Kind, After: 20, NewestFirst: true}))
			ok(s.Histories(t.Context(), k.Kind, new(durablepb.Backfill), 30))
		}
	})
}

func FuzzKeyOrder(f *testing.F) {
	f.Add(int64(-1), "a", "", int64(0), "", "a")
	f.Add(int64(1), "a\x00", "\x01", int64(1), "a", "\xff\x00\xff")
	f.Fuzz(func(t *testing.T, dueA int64, kindA, idA string, dueB int64, kindB, idB string) {
		entity := shardstate.Key{Kind: kindA, ID: idA}
		a, b := dueTable.time(dueA).entity(entity), dueTable.time(dueB).entity(shardstate.Key{Kind: kindB, ID: idB})
		want := cmp.Or(cmp.Compare(dueA, dueB), cmp.Compare(kindA, kindB), cmp.Compare(idA, idB))
		if got := cmp.Compare(a, b); got != want || a < b && b < a.end() {
			t.Errorf("%q and %q: got the order %d, want %d and no common rows", a, b, got, want)
		}
		if p := a.parse(); p.time() != dueA || p.entity() != entity || p.rest != "" || p.err() != nil {
			t.Errorf("%q does not parse to its fields", a)
		}
	})
}
