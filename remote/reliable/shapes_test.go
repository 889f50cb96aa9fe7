package reliable_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
	"github.com/pando-go/pando/remote/reliable"
)

var (
	first = flag.Uint64("first", 1, "the first seed of TestRandomizedScenarios")
	seeds = flag.Uint64("seeds", 2, "how many seeds TestRandomizedScenarios runs")
)

// TestRandomizedScenarios has two producers, each single or a pool, send to consumers on three nodes, with
// options drawn from a seed. Handlers and queues fail, actors and nodes start again, and links
// break. It checks the promises of the package, and that all is confirmed in the end.
//
//	go test ./remote/reliable -v -run TestRandomizedScenarios -seeds 500
func TestRandomizedScenarios(t *testing.T) {
	for s := *first; s < *first+*seeds; s++ {
		t.Run(fmt.Sprint(s), func(t *testing.T) {
			bubble(t, func(t *testing.T, n *memnet.Network) {
				(&world{t: t, net: n, r: rand.New(rand.NewPCG(s, 7)), done: map[int64]bool{}}).play()
			})
		})
	}
}

type world struct {
	t   *testing.T
	net *memnet.Network
	cfg reliable.ConsumerConfig
	wg  sync.WaitGroup

	mu    sync.Mutex
	r     *rand.Rand
	nodes [3]*node       // the producers are on the first
	done  map[int64]bool // the messages that a handler has confirmed
	calm  bool           // nothing fails any more
}

func (w *world) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *world) draw(n int) (i int) {
	w.locked(func() { i = w.r.IntN(n) })
	return i
}

// fails is true once in n times, until it is calm.
func (w *world) fails(n int) (yes bool) {
	w.locked(func() { yes = !w.calm && w.r.IntN(n) == 0 })
	return yes
}

func oneOf[T any](w *world, list ...T) T { return list[w.draw(len(list))] }

func (w *world) span(ms int) time.Duration { return time.Duration(w.draw(ms)) * time.Millisecond }

func (w *world) node(i int) (n *node) {
	w.locked(func() { n = w.nodes[i] })
	return n
}

func address(i int) string { return fmt.Sprint("n", i, ":1") }

func (w *world) start(i int, uid uint64) {
	n := startNode(w.t, w.net, address(i), uid)
	w.locked(func() { w.nodes[i] = n })
	w.spawn(n)
}

func (w *world) spawn(on *node) {
	decision := oneOf(w, actor.Resume(), actor.Restart(0), actor.Restart(2*time.Second))
	_, err := actor.Spawn(on.System, "worker", reliable.Consumer(func() reliable.Handler[number] {
		return &clerk{w: w, last: map[string]int64{}, held: map[string]int{}}
	}, w.cfg),
		actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return decision })),
		actor.WithMailbox(oneOf(w, mailbox.Unbounded(), mailbox.Bounded(2, mailbox.DropNewest), mailbox.Bounded(2, mailbox.DropOldest))))
	if err != nil {
		w.t.Error(err)
	}
}

type number = *wrapperspb.Int64Value

// clerk is the handler of one incarnation of a consumer. The world's lock guards it.
type clerk struct {
	w    *world
	last map[string]int64 // by producer
	held map[string]int
}

func (b *clerk) Handle(c *reliable.Context, m number) error {
	w, id := b.w, c.Producer()
	if w.fails(20) {
		return errors.New("the handler fails")
	}
	w.locked(func() {
		// A pool keeps no order, a forgotten producer may repeat, and one without a queue has a window anew.
		if b.held[id]++; id[0] == 's' && w.cfg.Producers != 1 && (m.Value <= b.last[id] || id[1] == 'q' && b.held[id] > w.cfg.Window) {
			w.t.Errorf("%s: got %d after %d, with %d in hand", id, m.Value, b.last[id], b.held[id])
		}
		b.last[id] = m.Value
	})
	done := func() { w.locked(func() { w.done[m.Value] = true; b.held[id]-- }) }
	if w.draw(3) > 0 {
		done()
		return nil
	}
	h := c.Hold()
	time.AfterFunc(w.span(oneOf(w, 10, 10_000)), func() { done(); h.Confirm() })
	return nil
}

// flaky is a queue that fails now and then. A panic restarts the producer.
type flaky struct {
	reliable.Queue
	w *world
}

func (q flaky) Append(seq uint64, m []byte) error {
	return q.try(func() error { return q.Queue.Append(seq, m) })
}

func (q flaky) Confirm(seq uint64) error { return q.try(func() error { return q.Queue.Confirm(seq) }) }

func (q flaky) try(f func() error) error {
	if q.w.fails(30) {
		return errors.New("the queue fails")
	}
	if q.w.fails(40) {
		panic("the queue panics")
	}
	return f()
}

// shop is the user of one producer after the other with one id.
type shop struct {
	*world
	id     string // begins with s for single or p for pool, then q if it has a queue
	config reliable.Config
	to     int // the node of a single one's consumer
	p      *reliable.Producer[number]
	owed   []int64 // what Send has taken
}

func (s *shop) worker(i int) actor.Ref[any] {
	return parse(s.t, s.node(0), "pando://test@"+address(i)+"/worker")
}

// open starts the next producer. What the last one had without a queue is lost.
func (s *shop) open() {
	if s.config.Queue == nil {
		s.owed = nil
	}
	var err error
	if s.id[0] == 's' {
		s.p, err = reliable.NewProducer[number](s.node(0).System, s.id, s.worker(s.to), s.config)
	} else if s.p, err = reliable.NewPool[number](s.node(0).System, s.id, s.config); err == nil {
		p := s.p
		s.wg.Go(func() { s.staff(p) })
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// staff adds the workers again and again, until the pool is closed.
func (s *shop) staff(p *reliable.Producer[number]) {
	for err := error(nil); !errors.Is(err, reliable.ErrClosed); time.Sleep(s.span(3000)) {
		i := s.draw(3)
		if s.fails(10) {
			err = p.RemoveWorker(context.Background(), s.worker(i))
		} else {
			ref := s.worker(i).String() + oneOf(s.world, "", fmt.Sprintf("#%x", s.node(i).UID()))
			err = p.AddWorker(context.Background(), parse(s.t, s.node(0), ref))
		}
	}
}

// step sends the message n, and now and then flushes or goes on with another producer.
func (s *shop) step(n int64) {
	ctx, cancel := context.WithTimeout(context.Background(), s.span(20_000))
	defer cancel()
	if s.draw(5) == 0 {
		s.p.TrySend(wrapperspb.Int64(n)) // it promises nothing
	} else if s.p.Send(ctx, wrapperspb.Int64(n)) == nil {
		s.owed = append(s.owed, n)
	}
	switch s.draw(30) {
	case 0:
		if err := s.p.Close(context.Background()); err != nil {
			s.t.Error(err)
		}
		s.open()
	case 1, 2:
		s.flush(ctx)
	}
}

func (s *shop) flush(ctx context.Context) error {
	if err := s.p.Flush(ctx); err != nil {
		return err
	}
	s.locked(func() {
		for _, n := range s.owed {
			if !s.done[n] {
				s.t.Errorf("%s: Flush has returned, and %d is not done", s.id, n)
			}
		}
	})
	return nil
}

func (w *world) shop(k int) *shop {
	s := &shop{world: w, to: w.draw(3), config: reliable.Config{
		Buffer: oneOf(w, 1, 5, 0), Resend: oneOf(w, 50*time.Millisecond, 0), ResendMax: oneOf(w, time.Second, 0),
	}}
	kept := "-"
	if w.draw(3) > 0 {
		file := &reliable.FileQueue{Path: filepath.Join(w.t.TempDir(), "queue")}
		kept, s.config.Queue = "q", flaky{oneOf[reliable.Queue](w, file, reliable.NewMemoryQueue(), reliable.NewMemoryQueue()), w}
	}
	s.id = fmt.Sprint(oneOf(w, "s", "p"), kept, k)
	s.open()
	return s
}

// disturb breaks links, and ends consumers and their nodes.
func (w *world) disturb() {
	for range 6 {
		time.Sleep(w.span(10_000))
		i := 1 + w.draw(2)
		switch w.draw(5) {
		case 0:
			w.net.Slow(address(i), address(0), w.span(500))
			w.net.Reset(address(0), address(i))
		case 1:
			w.restart(i)
		case 2:
			n := w.node(w.draw(3))
			if err := actor.Stop(context.Background(), parse(w.t, n, "pando://test@"+n.Address()+"/worker")); err != nil {
				w.t.Error(err)
			}
			time.Sleep(w.span(oneOf(w, 1, 5000)))
			w.spawn(n)
		default:
			oneOf(w, w.net.Cut, w.net.CutOneWay)(address(i), address(0))
			time.AfterFunc(w.span(30_000), func() { w.net.Heal(address(0), address(i)) })
		}
	}
}

// restart kills a node and starts another. The others hear of it late.
func (w *world) restart(i int) {
	old := w.node(i)
	old.kill(w.t)
	w.start(i, old.UID()+10)
	time.AfterFunc(w.span(20_000), func() {
		for k := range 3 {
			if k != i {
				w.node(k).r.Removed(remote.Node{Address: address(i), UID: old.UID()})
				w.node(k).r.Known(remote.Node{Address: address(i), UID: old.UID() + 10})
			}
		}
	})
}

func (w *world) play() {
	w.cfg = reliable.ConsumerConfig{Window: oneOf(w, 1, 3, 128)}
	if w.draw(4) == 0 {
		w.cfg.Producers, w.cfg.Forget = 1, 2*time.Second
	}
	for i := range w.nodes {
		w.start(i, uint64(i+1))
	}
	shops := []*shop{w.shop(0), w.shop(1)}
	for round := range 2 {
		var wg sync.WaitGroup
		for k, s := range shops {
			wg.Go(func() {
				for n := range 50 {
					s.step(int64(1 + 1000*k + 100*round + n))
					time.Sleep(w.span(oneOf(w, 1, 1, 2000)))
				}
			})
		}
		w.disturb()
		if wg.Wait(); round == 0 && w.draw(2) == 0 {
			w.restart(0)
			for _, s := range shops {
				s.open()
			}
		}
	}
	w.locked(func() { w.calm = true })
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Minute)
	defer cancel()
	for _, s := range shops {
		if err := s.flush(ctx); err != nil || s.p.Unconfirmed() != 0 {
			w.t.Errorf("%s: got %v and %d unconfirmed in the end", s.id, err, s.p.Unconfirmed())
		}
	}
	time.Sleep(time.Minute)
	for i := range w.nodes {
		w.node(i).kill(w.t)
	}
	w.wg.Wait()
}
