package rows

import (
	"encoding/binary"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/store"
)

// tombstoneStore keeps deleted keys with empty values, and counts those that scans visit.
type tombstoneStore struct {
	store.Memory
	visited    int
	beforeRead func() // called once; may be nil
}

func (s *tombstoneStore) skipping(f func(key, value []byte) error) func(key, value []byte) error {
	if hook := s.beforeRead; hook != nil {
		s.beforeRead = nil
		hook()
	}
	return func(key, value []byte) error {
		if len(value) > 0 {
			return f(key, value)
		}
		s.visited++
		return nil
	}
}

func (s *tombstoneStore) Range(from, to []byte, f func(key, value []byte) error) error {
	return s.Memory.Range(from, to, s.skipping(f))
}

func (s *tombstoneStore) RangeBack(from, to []byte, f func(key, value []byte) error) error {
	return store.RangeBack(&s.Memory, from, to, s.skipping(f))
}

// numberMap is a shard with one map, whose keys are numbers.
type numberMap struct {
	*testing.T
	store tombstoneStore
	shard *Shard
	seq   uint64
	live  map[int]bool
}

var numberMapID = make([]byte, shardstate.MapIDBytes)

func numberKey(n int) []byte { return binary.BigEndian.AppendUint16(nil, uint16(n)) }

func newNumberMap(t *testing.T) *numberMap {
	m := &numberMap{T: t, live: map[int]bool{}}
	m.shard = New(Config{Store: &m.store, FirstSlot: slot, Slots: 1})
	return m
}

func (m *numberMap) set(n int, live bool) {
	m.seq, m.live[n] = m.seq+1, live
	ch := &durablepb.MapChange{Map: &durablepb.MapInfo{Name: "m", Id: numberMapID}, Items: []*durablepb.Item{{Key: numberKey(n), Deleted: !live}}}
	_, err := m.shard.Commit(&durablepb.Command{Run: 1, Seq: m.seq, Changes: []*durablepb.Change{
		{Kind: someEntity.Kind, Id: someEntity.ID, Prior: new(durablepb.Prior), Maps: []*durablepb.MapChange{ch}},
	}})
	check(m, err)
}

func (m *numberMap) checkpoint() {
	b := m.shard.Checkpoint()
	for _, op := range b.Ops {
		check(m, m.store.Apply([]store.Op{store.Put(op.Key, op.Value)}, true))
	}
	b.Done()
}

// checkPage compares a page with the items that the map had before the read.
func (m *numberMap) checkPage(from, to, limit int, reverse bool) {
	m.Helper()
	want := slices.DeleteFunc(slices.Sorted(maps.Keys(m.live)), func(n int) bool { return !m.live[n] || n < from || n >= to })
	if reverse {
		slices.Reverse(want)
	}
	want = want[:min(len(want), limit)]
	page, err := m.shard.Items(shardstate.ItemRange{Map: numberMapID, From: numberKey(from), To: numberKey(to), Reverse: reverse, Limit: limit, MaxBytes: math.MaxInt})
	check(m, err)
	var got []int
	for _, item := range page {
		got = append(got, int(binary.BigEndian.Uint16(item.Key)))
	}
	if !slices.Equal(got, want) {
		m.Fatalf("after %d changes, from %d to %d: got %v, want %v", m.seq, from, to, got, want)
	}
}

func TestPagesOfAQueueVisitEachTombstoneOnce(t *testing.T) {
	const rounds, length, middle = 200, 10, 1000
	for _, step := range []int{1, -1} {
		for _, limit := range []int{1, 2 * length} {
			for _, reverse := range []bool{false, true} {
				m := newNumberMap(t)
				for i := range rounds {
					m.set(middle+step*i, true)
					m.set(middle+step*(i-length), false)
					m.checkpoint()
					m.checkPage(0, 2*middle, limit, reverse)
					m.checkPage(middle+step*i, middle+step*i+1, limit, reverse) // an inner page displaces no margin
				}
				if m.store.visited > rounds {
					t.Errorf("step %d, limit %d, reverse %v: visited %d tombstones, want at most %d", step, limit, reverse, m.store.visited, rounds)
				}
			}
		}
	}
}

func TestMarginsHideNoItem(t *testing.T) {
	const keys = 12
	m, random := newNumberMap(t), rand.New(rand.NewPCG(1, 0))
	change := func() { m.set(random.IntN(keys), random.IntN(4) == 0) }
	read := func() {
		m.checkPage(max(random.IntN(2*keys)-keys, 0), random.IntN(2*keys), 1+random.IntN(4), random.IntN(2) == 0)
	}
	interleave := func() { m.store.beforeRead = func() { change(); read(); change() } }
	steps := []func(){change, read, read, interleave, m.checkpoint}
	for range 10_000 {
		steps[random.IntN(len(steps))]()
	}
}
