package replica

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// list returns what a machine with one range lists for a read.
func list(m *Machine, d Disk, q *ringpb.Read, from, to string) (l *listing) {
	m.runNow(d, func() {
		l = &listing{q: q, ReadReply: &ringpb.ReadReply{}}
		l.fill(m.ranges[0].requested(q, from, to))
	})
	return l
}

// TestReverseReadIncludesPendingChanges: a partition is read from its end, page by page, with changes that are not on
// the disk yet, and no page reads more than it returns.
func TestReverseReadIncludesPendingChanges(t *testing.T) {
	const n = 300
	own := newDisk()
	d := &reader{disk: &own}
	from, to := PartitionBounds("t", "p", "", "")
	m := New(Config{Rand: rand.New(rand.NewPCG(1, 1)), OnDisk: true, ranges: 1})
	r := m.ranges[0]
	want := 0
	for i := range n {
		e := &ringpb.Entry{Table: "t", Partition: []byte("p"), Key: fmt.Appendf(nil, "%04d", i), Value: []byte("old"), Time: 1}
		if i%10 != 1 {
			own.store(Record{Position: PositionOf(e), Entry: e})
		}
		switch i % 10 {
		case 1, 2:
			r.rows.put(PositionOf(e), &ringpb.Entry{Table: e.Table, Partition: e.Partition, Key: e.Key, Value: []byte("new"), Time: 2}, 1)
		case 3:
			r.rows.put(PositionOf(e), nil, 1)
			continue
		}
		want++
	}
	got := 0
	for last := "9"; to != ""; {
		l := list(m, d, &ringpb.Read{Table: "t", Limit: 7, Reverse: true}, from, to)
		for _, e := range l.Entries {
			if key := string(e.Key); key >= last || (string(e.Value) == "new") != (key[3] == '1' || key[3] == '2') {
				t.Errorf("%s=%s came after %s", key, e.Value, last)
			}
			last = string(e.Key)
		}
		got += len(l.Entries)
		to = string(l.Next)
	}
	if got != want || d.n > 2*n {
		t.Errorf("got %d entries of %d, and %d were read", got, want, d.n)
	}
}

// TestRepeatedReadUsesCache: what was read recently is in memory, and read from the disk no more.
func TestRepeatedReadUsesCache(t *testing.T) {
	own := newDisk()
	d := &reader{disk: &own}
	e := &ringpb.Entry{Table: "t", Key: []byte("k"), Time: 1}
	own.store(Record{Position: PositionOf(e), Entry: e})
	m := New(Config{Rand: rand.New(rand.NewPCG(1, 1)), OnDisk: true, Cache: 1 << 20, ranges: 1})
	for range 3 {
		if l := list(m, d, &ringpb.Read{Table: "t", Limit: 1}, PositionOf(e), PositionOf(e)+"\x00"); len(l.Entries) != 1 || l.Next != nil {
			t.Errorf("got %v, want one entry", l.ReadReply)
		}
	}
	if d.n != 1 {
		t.Errorf("the disk was read %d times", d.n)
	}
}

// TestCacheBound: the cache takes about as much memory as it may, whatever is in it.
func TestCacheBound(t *testing.T) {
	const longKey = 1000
	for name, fresh := range map[string]func(i int) *ringpb.Entry{
		"values": func(int) *ringpb.Entry { return &ringpb.Entry{Value: make([]byte, 100)} },
		"long keys": func(int) *ringpb.Entry {
			return &ringpb.Entry{Partition: make([]byte, longKey), Key: make([]byte, longKey)}
		},
		"changes": func(i int) *ringpb.Entry {
			e := &ringpb.Entry{}
			for range maxHistory {
				e.History = append(e.History, &ringpb.Stamp{Time: int64(i)})
			}
			return e
		},
		"to be merged": func(int) *ringpb.Entry {
			e := &ringpb.Entry{Siblings: &ringpb.Siblings{}}
			for range maxVersions {
				e.Siblings.Versions = append(e.Siblings.Versions, &ringpb.Version{Value: make([]byte, 10), Includes: make([]uint64, 2)})
			}
			return e
		},
	} {
		const limit = 1 << 20
		c := cache{limit: limit}
		before := memoryUsed()
		for i := range 3000 {
			e := fresh(i)
			e.Table, e.Key = "t", append(e.Key, fmt.Sprint(i)...)
			c.put(PositionOf(e), e)
			c.evict()
		}
		if took := memoryUsed() - before; took > limit*5/4 {
			t.Errorf("%s: %d KiB are in use, want %d at most", name, took>>10, limit>>10)
		}
		runtime.KeepAlive(&c)
	}
}

// memoryUsed returns how many bytes are in use.
func memoryUsed() int {
	runtime.GC()
	runtime.GC() // empties the pools
	var now runtime.MemStats
	runtime.ReadMemStats(&now)
	return int(now.HeapAlloc)
}
