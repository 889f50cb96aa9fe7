package replica

import (
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestRequestsWaitingForDiskAreBounded floods a store whose reads, or whose writes, never finish.
func TestRequestsWaitingForDiskAreBounded(t *testing.T) {
	for _, readsFinish := range []bool{false, true} {
		m, d, step := singleStore(t, 0)
		step(func() { m.Tick(began) })
		value := make([]byte, 1<<20)
		for i := range 200 {
			e := singleStoreRow(i)
			e.Value = value
			m.Submit(began, Request{ID: uint64(i + 1), Level: One, Write: e})
			rd := m.Ready()
			if results, _ := execute(rd.Reads, d); readsFinish && len(results) > 0 {
				m.ReportRead(began, results)
			}
			if len(rd.Results) > 0 {
				t.Fatalf("got %+v before anything was stored", rd.Results)
			}
		}
		q := &m.tasks
		if waiting := len(q.fresh) + len(q.blocked) + len(q.reading) + len(q.loaded); waiting == 0 || waiting > 64 || len(m.batches.records) > 8 {
			t.Errorf("reads finish: %t; got %d MiB waiting and %d in the open batch, want 1 to 64 and at most 8", readsFinish, waiting, len(m.batches.records))
		}
	}
}

// TestFetchLoadsFewSupersededValues: a small Fetch can name tombstones for gigabytes of values. The
// peer does not load all of these at once, and the pull still reaches the entry behind them.
func TestFetchLoadsFewSupersededValues(t *testing.T) {
	const rows = 40
	s, value := play(t, 3, time.Hour), make([]byte, 1<<20)
	for i := range rows + 1 {
		old, tombstone := s.row(i), s.row(i)
		old.Value, tombstone.Deleted, tombstone.Time = value, true, old.Time+1
		if s.a.disk.store(Record{Position: PositionOf(old), Entry: old}); i < rows {
			s.b.disk.store(Record{Position: PositionOf(old), Entry: tombstone})
		}
	}
	most := 0
	s.drop = func(from *proc, p *ringpb.Packet) bool {
		if p.GetFetchReply() != nil && from == s.a {
			most = max(most, -s.a.disk.reads)
		}
		s.a.disk.reads = 0 // it counts down
		return p.GetFetch() != nil && from != s.b
	}
	s.a.inMemory = false
	s.a.start()
	s.reboot(s.b)
	s.await("b has the last row", func() bool { return s.at(s.b).n == rows+1 })
	if most == 0 || most >= rows {
		t.Errorf("one Fetch loaded %d values, want fewer than %d", most, rows)
	}
}

func TestHintFailsWhenDiskStalls(t *testing.T) {
	s := play(t, 4, time.Hour)
	s.d.side = 1
	s.wait(time.Second)
	s.d.stalls = time.Minute
	if c := s.call(s.d, &call{key: s.key, value: "1", level: Any}); !errors.Is(c.err, ErrUnknownOutcome) {
		t.Errorf("got %v, want ErrUnknownOutcome", c.err)
	}
}

// TestPullOutlastsSlowLocalReads: the timeout of a pull covers the peer, not the store's own disk.
func TestPullOutlastsSlowLocalReads(t *testing.T) {
	s := checked(t, partition(10))
	s.d.inMemory = false
	s.reboot(s.d)
	s.d.readTime = 2 * time.Second
	s.fill()
}

// unordered is a disk that ignores the bounds of a read.
type unordered struct{ *disk }

func (d unordered) Range(_, _ string, back bool, f func(pos string, e *ringpb.Entry) bool) error {
	return d.disk.Range("", LastPosition, back, f)
}

func TestDiskReadSkipsEntriesOutsideItsBounds(t *testing.T) {
	m, d, _ := singleStore(t, 5)
	var got *ringpb.Entry
	want := PositionOf(singleStoreRow(3))
	if m.runNow(unordered{d.disk}, func() { got = m.ranges[0].rows.get(want) }); PositionOf(got) != want {
		t.Errorf("got %v, want row 3", got)
	}
}

// TestDropMarkerNeedsATable: the sweep for a marker without one would match all tables.
func TestDropMarkerNeedsATable(t *testing.T) {
	r := rangeInfo{rangeCount: Ranges}
	for table, want := range map[string]bool{"t": true, "": false} {
		e := DropMarkers(table, 1)[0]
		if e.Time = 1; r.valid(e) != want {
			t.Errorf("table %q: got valid %t, want %t", table, !want, want)
		}
	}
}
