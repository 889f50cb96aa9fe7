package replica

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// backup returns a machine that has loaded a copy of the disk.
func (p *proc) backup() *Machine {
	d := &disk{identity: p.disk.identity, states: maps.Clone(p.disk.states), entries: &memoryRows{}, flipped: maps.Clone(p.disk.flipped)}
	for pos, e := range p.disk.entries.between("", LastPosition, false) {
		d.entries.set(pos, e)
	}
	m := New(Config{Self: p.name, Rand: rand.New(rand.NewPCG(0, 0)), OnDisk: true, ranges: simRanges})
	if err := d.load(m); err != nil {
		p.w.fail("%s: backup: %v", p.name, err)
	}
	for pos := range d.flipped {
		d.entries.set(pos, nil)
	}
	for _, r := range m.ranges {
		r.rows = d.entries // for restored
	}
	return m
}

// restored returns what a new ring would have for a key, and whether the backup vouches for that.
func (b *Backup) restored(key string) (e *ringpb.Entry, certain bool) {
	at := keyPosition(key)
	var entries []*ringpb.Entry
	for _, m := range b.stores {
		entries = append(entries, m.rangeOf(at).rows.get(at))
	}
	return b.Merge(at, entries), b.hasQuorumWrites(b.stores[0].rangeOf(at).id)
}

// backups copies some of the disks each second, each at another moment. A range that is called
// certain must be as good as a read at Quorum from before the first copy. rng leaves the scenario as it is.
func (w *world) backups(rng *rand.Rand) {
	w.after(time.Second, func() { w.backups(rng) })
	begun, log, takes := w.now, w.log, 30*time.Second>>rng.IntN(10)
	var stores []*Machine
	for _, p := range w.procs {
		if rng.IntN(3) > 0 {
			w.after(time.Duration(rng.Int64N(int64(takes))), func() { stores = append(stores, p.backup()) })
		}
	}
	w.after(takes, func() {
		b, err := NewBackup(stores)
		if err != nil {
			return // none of them knew of the ring
		}
		if e, certain := b.restored(logKey); certain && !strings.HasSuffix(string(e.GetValue()), log) {
			w.fail("a backup begun at %v has %q after %q", begun, e.GetValue(), log)
		}
		for _, key := range slices.Sorted(maps.Keys(w.history)) {
			switch e, certain := b.restored(key); {
			case !certain:
			case key != mergedKey:
				w.check(&call{key: key, begun: begun}, string(e.GetValue()))
			default:
				for _, c := range w.history[key] {
					if c.strong() && c.ended < begun && !slices.ContainsFunc(e.GetSiblings().GetVersions(), func(v *ringpb.Version) bool { return string(v.Value) == c.value }) {
						w.fail("a backup begun at %v lacks %q to be merged", begun, c.value)
					}
				}
			}
		}
	})
}

// TestBackupOfDifferentAges: an old copy brings no value back whose tombstone is gone, and a new one
// that has lost a value to its disk does not have that taken for deleted.
func TestBackupOfDifferentAges(t *testing.T) {
	s := newStage(3, 5*time.Second, rules{})
	check := func(want string, wantCertain bool, stores ...*Machine) {
		t.Helper()
		b, err := NewBackup(stores)
		if err != nil || s.err != nil {
			t.Fatal(err, s.err)
		}
		if e, certain := b.restored(s.key); string(e.GetValue()) != want || certain != wantCertain {
			t.Errorf("got %q, certain: %t; want %q, %t", e.GetValue(), certain, want, wantCertain)
		}
	}
	s.put(s.a, All, "1")
	old := s.c.backup()
	check("1", false, old, s.c.backup()) // two copies of one store are one
	s.put(s.a, All, "")
	s.await("the tombstone is gone", func() bool { return s.leftTombstones() == nil })
	check("", true, old, s.a.backup())

	damaged := s.a.backup()
	damaged.setDamaged(damaged.rangeOf(keyPosition(s.key)))
	check("1", false, old, damaged)
}

// TestBackupWithALateDamagedCopy: of two early copies one has missed the deletion of a merged value. That a
// damaged one has dropped the tombstone since does not undo the deletion, nor does that take a later value.
func TestBackupWithALateDamagedCopy(t *testing.T) {
	b := &Backup{}
	for _, state := range []*ringpb.State{{LowWatermark: 3, Damaged: true}, {}, {}} {
		m := New(Config{Rand: rand.New(rand.NewPCG(0, 0)), ranges: 1})
		m.ranges[0].state = state
		b.stores = append(b.stores, m)
	}
	value := func(at int64) *ringpb.Entry {
		return &ringpb.Entry{Time: at, Siblings: &ringpb.Siblings{Versions: []*ringpb.Version{{Id: uint64(at)}}}}
	}
	tombstone := &ringpb.Entry{Time: 2, Deleted: true}
	for _, later := range []*ringpb.Entry{nil, value(4)} {
		if got, want := b.Merge(keyPosition(mergedKey), []*ringpb.Entry{later, value(1), tombstone}), cmp.Or(later, tombstone); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

// TestGapsWhileARangeMoves: random scenarios seldom copy a store at these moments.
func TestGapsWhileARangeMoves(t *testing.T) {
	copies := func(epoch uint64, before, stores string) *ringpb.Copies {
		return &ringpb.Copies{Phase: epoch, Previous: strings.Fields(before), Stores: strings.Fields(stores)}
	}
	shrunk, pair := copies(2, "a b c", "a b"), copies(1, "", "a b")
	for _, tt := range []struct {
		name            string
		state           *ringpb.State // of a, the only store that was copied
		lost, uncertain int
	}{
		{"one of two has each write", &ringpb.State{Copies: shrunk, FilledPhase: 2}, 0, 0},
		{"but not yet those of b and c", &ringpb.State{Copies: shrunk, FilledPhase: 1}, 0, 1},
		{"b and c may have gone on", &ringpb.State{Copies: pair, FilledPhase: 1, Proposal: copies(2, "a b", "a b c")}, 0, 1},
		{"a new copy has nothing", &ringpb.State{Copies: copies(2, "b", "a b")}, 1, 0},
		{"a former one may have deleted it", &ringpb.State{Copies: copies(2, "a", "b"), FilledPhase: 1}, 1, 0},
	} {
		m := New(Config{Self: "a", Rand: rand.New(rand.NewPCG(0, 0)), ranges: 1})
		m.ranges[0].state = tt.state
		if lost, uncertain := (&Backup{[]*Machine{m}}).Gaps(); lost != tt.lost || uncertain != tt.uncertain {
			t.Errorf("%s: got %d lost and %d uncertain, want %d and %d", tt.name, lost, uncertain, tt.lost, tt.uncertain)
		}
	}
}
