package durable_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// probe creates, reads, lists and deletes notes in chosen shards during an [outage]. A note's text is its id.
type probe struct {
	load    *load
	callers sync.WaitGroup // of bursts
	spare   [][]string     // by shard: notes that can be deleted when no new one fits

	mu     sync.Mutex
	exists map[string]bool // by id: the result of the last change, if that was acknowledged
}

func newProbe(l *load, shards int) *probe {
	return &probe{load: l, spare: make([][]string, shards), exists: map[string]bool{}}
}

// stock creates n spare notes in each shard.
func (p *probe) stock(n int) {
	for shard := range p.spare {
		p.callers.Go(func() {
			for range n {
				id := p.newID(shard)
				if err := p.set(p.load.way(shard), id, id); err != nil {
					p.load.t.Errorf("creating a note in shard %d at rest: %v", shard, err)
				}
				p.spare[shard] = append(p.spare[shard], id)
			}
		})
	}
	p.callers.Wait()
}

func (p *probe) newID(shard int) string {
	for {
		if id := fmt.Sprint(p.load.noteSerial.Add(1)); int(slots.Of(id))*len(p.spare)/slots.Count == shard {
			return id
		}
	}
}

// set creates a note, or deletes it if the text is empty.
func (p *probe) set(n *clusterd.Node, id, text string) error {
	p.mu.Lock()
	delete(p.exists, id)
	p.mu.Unlock()
	_, err := p.ask(n, id, text)
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil || text != "" && errors.Is(err, durable.ErrNotDone) {
		p.exists[id] = err == nil && text != ""
	}
	return err
}

func (p *probe) ask(n *clusterd.Node, id, text string) (any, error) {
	return durable.Ask[any](p.load.t.Context(), durable.Ref(n, Note, id).With(wrapperspb.String(text)).Within(5*time.Second))
}

// call reads and deletes a spare note, and creates another. It returns an error if the shard does less than it must.
func (p *probe) call(n *clusterd.Node, shard int, must service) error {
	if must == servesNothing {
		return nil
	}
	id, way := p.spare[shard][0], n.System().Address()
	p.spare[shard] = p.spare[shard][1:]
	if got, err := p.ask(n, id, "?"); err != nil {
		return fmt.Errorf("reading by way of %s: %w", way, err)
	} else if text := got.(*wrapperspb.StringValue).Value; text != id {
		p.load.t.Errorf("note %s has the text %q", id, text)
	}
	if err := p.set(n, id, ""); err != nil {
		return fmt.Errorf("deleting by way of %s: %w", way, err)
	}
	id = p.newID(shard)
	if err := p.set(n, id, id); err != nil && (must == servesAll || !errors.Is(err, durable.ErrDiskFull)) {
		return fmt.Errorf("creating by way of %s: %w", way, err)
	}
	return nil
}

// burst starts callers that create notes in one shard, and list each right away. It returns while writes are in flight.
func (p *probe) burst(rnd *rand.Rand, n *clusterd.Node, shard int) {
	id, began := p.newID(shard), time.Now()
	var span time.Duration // about one write
	if p.set(n, id, id) == nil {
		span = time.Since(began)
	}
	const callers = 8
	for i := range callers {
		p.callers.Go(func() {
			time.Sleep(3 * span * time.Duration(i) / callers)
			if id := p.newID(shard); p.set(n, id, id) == nil {
				_ = p.list(n) // it may fail during a failover
			}
		})
	}
	time.Sleep(time.Duration(rnd.Int64N(int64(2*span) + 1)))
}

// list requires that a listing, if it succeeds, shows each change that was acknowledged before it.
func (p *probe) list(n *clusterd.Node) error {
	p.mu.Lock()
	before := maps.Clone(p.exists)
	p.mu.Unlock()
	ctx, cancel := context.WithTimeout(p.load.t.Context(), 2*time.Second)
	defer cancel()
	listed := map[string]bool{}
	for e, err := range durable.Entities(ctx, n, Note.Name) {
		if err != nil {
			return err
		}
		listed[e.ID] = true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, want := range before {
		if now, known := p.exists[id]; known && now == want && listed[id] != want {
			p.load.t.Errorf("%s note %s is listed: %t, want %t", time.Now().Format("04:05.000"), id, listed[id], want)
		}
	}
	return nil
}
