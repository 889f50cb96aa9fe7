package tables

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// pair is two machines and all that goes between them.
type pair struct {
	now      time.Time
	view     gossipstore.View
	machines [2]*gossipstore.Machine
	packets  int
	bytes    int
}

func newPair(tb testing.TB, entries int) *pair {
	p := &pair{now: time.Unix(1_800_000_000, 0), view: gossipstore.View{Number: 1}}
	for i := range p.machines {
		self := member.Node{Address: "n" + strconv.Itoa(i), UID: uint64(i + 1)}
		p.view.Members = append(p.view.Members, self)
		p.machines[i] = gossipstore.New(gossipstore.Config{Self: self, Rand: rand.New(rand.NewPCG(1, 2))})
	}
	p.machines[0].SetView(p.now, gossipstore.View{Number: 1, Members: p.view.Members[:1]})
	for i := range entries {
		if err := p.machines[0].Write(p.now, gossipstore.Write{Table: "t", Key: strconv.Itoa(i), Value: "12345678"}); err != nil {
			tb.Fatal(err)
		}
	}
	p.machines[0].Tick(p.now)
	p.view.Number = 2
	for _, m := range p.machines {
		m.SetView(p.now, p.view)
	}
	return p
}

// run has time pass and brings every message, except for those that lose says.
func (p *pair) run(tb testing.TB, d time.Duration, lose func(*spreadpb.Packet) bool) {
	for end := p.now.Add(d); p.now.Before(end); p.now = p.now.Add(10 * time.Millisecond) {
		for i, m := range p.machines {
			m.Tick(p.now)
			p.deliver(tb, i, lose)
		}
	}
}

func (p *pair) deliver(tb testing.TB, from int, lose func(*spreadpb.Packet) bool) {
	for _, packet := range p.machines[from].Ready().Packets {
		lost := lose != nil && lose(packet.Message)
		b, err := proto.Marshal(packet.Message)
		if err != nil {
			tb.Fatal(err)
		}
		p.packets++
		p.bytes += len(b)
		if lost {
			continue
		}
		msg := &spreadpb.Packet{}
		if err := proto.Unmarshal(b, msg); err != nil {
			tb.Fatal(err)
		}
		if err := p.machines[1-from].Receive(p.now, msg); err != nil {
			tb.Fatal(err)
		}
		p.deliver(tb, 1-from, lose)
	}
}

// TestRepairOfOneEntrySendsFewBytes: among many entries one that the other node lacks costs some KiB.
func TestRepairOfOneEntrySendsFewBytes(t *testing.T) {
	p := newPair(t, 50_000)
	p.run(t, time.Second, nil)
	if _, ok := p.machines[1].Get("t", "49999"); !ok {
		t.Fatal("the second node has not got the table")
	}
	p.run(t, 2*time.Second, nil)
	if err := p.machines[0].Write(p.now, gossipstore.Write{Table: "t", Key: "x", Value: "y"}); err != nil {
		t.Fatal(err)
	}
	p.packets, p.bytes = 0, 0
	p.run(t, 1500*time.Millisecond, func(m *spreadpb.Packet) bool { return m.GetPush() != nil })
	if _, ok := p.machines[1].Get("t", "x"); !ok {
		t.Error("the difference was not found")
	}
	if p.bytes > 5<<10 {
		t.Errorf("%d bytes in %d messages, want 5 KiB at most", p.bytes, p.packets)
	}
}

// BenchmarkMillion tells what a million entries cost: memory, a fresh node, a difference.
func BenchmarkMillion(b *testing.B) {
	for b.Loop() {
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		p := newPair(b, 1_000_000)
		runtime.GC()
		runtime.ReadMemStats(&after)
		b.ReportMetric(float64(after.HeapAlloc-before.HeapAlloc)/1e6, "B/entry")
		began := time.Now()
		p.run(b, time.Second, nil)
		b.ReportMetric(time.Since(began).Seconds(), "s/copy")
		b.ReportMetric(float64(p.bytes)/1e6, "copied-B/entry")
		p.run(b, 2*time.Second, nil)
		p.bytes = 0
		p.run(b, 10*time.Second, nil)
		b.ReportMetric(float64(p.bytes)/10, "rest-B/s")
		_ = p.machines[0].Write(p.now, gossipstore.Write{Table: "t", Key: "x", Value: "y"})
		p.bytes = 0
		p.run(b, 1500*time.Millisecond, func(m *spreadpb.Packet) bool { return m.GetPush() != nil })
		if _, ok := p.machines[1].Get("t", "x"); !ok {
			b.Fatal("the difference was not found")
		}
		b.ReportMetric(float64(p.bytes), "B/difference")
	}
}

// BenchmarkCancel is one of many watchers of a table that ends, and another that begins. Both hold
// the lock of all tables.
func BenchmarkCancel(b *testing.B) {
	for _, watchers := range []int{3000, 30_000} {
		b.Run(strconv.Itoa(watchers), func(b *testing.B) {
			t := &Tables{machine: newPair(b, 0).machines[0], watchers: map[string][]*Watcher{}}
			cancel := make([]func(), watchers)
			for i := range cancel {
				cancel[i] = t.Watch("map/m", &Watcher{})
			}
			for i := 0; b.Loop(); i = (i + 7) % watchers {
				cancel[i]()
				cancel[i] = t.Watch("map/m", &Watcher{})
			}
		})
	}
}

// TestCancelingWatcherKeepsOthers: in whatever order watchers end, the others stay.
func TestCancelingWatcherKeepsOthers(t *testing.T) {
	all, heard := &Tables{machine: newPair(t, 0).machines[0], watchers: map[string][]*Watcher{}}, map[int]int{}
	var cancel []func()
	for i := range 20 {
		cancel = append(cancel, all.Watch("map/m", &Watcher{Changed: func(_, _ *gossipstore.Entry) { heard[i]++ }}))
	}
	for changes, i := range rand.New(rand.NewPCG(1, 2)).Perm(len(cancel)) {
		cancel[i]()
		all.handleEvent(gossipstore.Changed{New: &gossipstore.Entry{Table: "map/m"}})
		if heard[i] != changes {
			t.Errorf("watcher %d has heard of %d changes, want %d", i, heard[i], changes)
		}
	}
	if len(all.watchers) > 0 {
		t.Errorf("left: %v", all.watchers)
	}
}

// BenchmarkWaits is many reads at a level at a time, which are answered, the youngest first, or
// given up. Each costs the same however many there are.
func BenchmarkWaits(b *testing.B) {
	for _, end := range []string{"answered", "forgotten"} {
		for _, reads := range []uint64{5000, 50_000} {
			b.Run(end+"/"+strconv.Itoa(int(reads)), func(b *testing.B) {
				p := newPair(b, 1)
				p.run(b, time.Second, nil)
				m, other := p.machines[0], p.machines[1]
				for b.Loop() {
					for id := range reads {
						m.Fetch(p.now, id, "t", "0", gossipstore.All)
					}
					for id, question := range slices.Backward(m.Ready().Packets) {
						if end == "forgotten" {
							m.CancelWait(uint64(id))
						} else if err := other.Receive(p.now, question.Message); err != nil {
							b.Fatal(err)
						}
					}
					p.deliver(b, 1, nil)
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(reads), "ns/read")
			})
		}
	}
}

// TestLateAnswerEndsARead: the answer to the first question counts after it was repeated. Else
// reads that queue for longer than the pause would never end, and their repetitions fill the queue.
func TestLateAnswerEndsARead(t *testing.T) {
	p := newPair(t, 1)
	p.run(t, time.Second, nil)
	m, other := p.machines[0], p.machines[1]
	m.Fetch(p.now, 7, "t", "0", gossipstore.All)
	first := m.Ready().Packets[0]
	p.run(t, 5*time.Second, func(m *spreadpb.Packet) bool { return m.GetPull() != nil })
	if err := other.Receive(p.now, first.Message); err != nil {
		t.Fatal(err)
	}
	if err := m.Receive(p.now, other.Ready().Packets[0].Message); err != nil {
		t.Fatal(err)
	}
	if events := m.Ready().Events; !slices.Contains(events, gossipstore.Event(gossipstore.LevelReached{ID: 7})) {
		t.Errorf("got %v, want the end of the read", events)
	}
}
