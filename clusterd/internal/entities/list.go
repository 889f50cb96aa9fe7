package entities

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// List yields all entities of a kind in the cluster, shard by shard. An error ends the sequence.
func (rt *Runtime) List(ctx context.Context, kind string, yield func(shardstate.Entry, error) bool) {
	if rt.kinds[kind] == nil {
		yield(shardstate.Entry{}, errNoKind(kind))
		return
	}
	for shard := range rt.cfg.Shards {
		r := reader{rt: rt, request: &durablepb.List{Shard: uint32(shard), Kind: kind}}
		finished, err := r.read(ctx, yield)
		if err != nil {
			yield(shardstate.Entry{}, err)
		}
		if !finished {
			return
		}
	}
}

// reader reads the pages of a shard.
type reader struct {
	rt      *Runtime
	request *durablepb.List
	open    string // the address of the node that may keep further pages, "" if there is none
}

// read yields the entities of the shard; false if it has not come to their end.
func (r *reader) read(ctx context.Context, yield func(shardstate.Entry, error) bool) (bool, error) {
	defer r.close()
	for {
		page, err := r.next(ctx)
		if err != nil {
			return false, err
		}
		for _, e := range page.GetEntities() {
			if err := ctx.Err(); err != nil {
				return false, err
			}
			if !yield(shardstate.Entry{ID: e.GetId(), State: e.GetState(), Sourced: len(e.GetEvents()) > 0}, nil) {
				return false, nil
			}
		}
		if !page.GetMore() {
			return true, nil
		}
	}
}

// close gives up a listing that was not read to its end, since a node keeps only a few.
func (r *reader) close() {
	if r.open != "" {
		r.lister(r.open).Tell(r.request)
	}
}

func (r *reader) lister(address string) actor.Ref[proto.Message] {
	return actor.RefOf[proto.Message](r.rt.sys, &pa.PID{Address: address, Id: listID})
}

const (
	pageTimeout = 5 * time.Second // for an answer, before the request is repeated
	pageRetry   = 50 * time.Millisecond
)

// next returns the next page, from whoever is the primary by now.
func (r *reader) next(ctx context.Context) (*durablepb.Page, error) {
	err, timeout := ErrNoPrimary, pageTimeout
	for end := time.Now().Add(r.rt.cfg.MaxWait); time.Now().Before(end); {
		if at := r.rt.groups.Primary(int(r.request.GetShard())); at != "" {
			if at != r.open { // the reader draws the id, so it can give up a listing before the first answer
				r.request.Listing, r.open = rand.Uint64()|1, at
				timeout = pageTimeout
			}
			var page *durablepb.Page
			if page, err = actor.Ask[*durablepb.Page](ctx, r.lister(at).With(proto.CloneOf(r.request)).Within(timeout)); err == nil {
				if n := len(page.GetEntities()); n > 0 {
					r.request.After = page.GetEntities()[n-1].GetId()
				}
				r.request.Listing = page.GetListing()
				if !page.GetMore() {
					r.open = ""
				}
				return page, nil
			}
			if errors.Is(err, actor.ErrTimeout) {
				timeout *= 2 // a large page on a slow link would never be in time
			}
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-r.rt.ctx.Done():
			return nil, ErrStopped
		case <-time.After(pageRetry):
		}
	}
	return nil, fmt.Errorf("durable: entities of shard %d: %w", r.request.GetShard(), err)
}

// listID is the id under which a node answers.
const listID = "$durable.list"

const (
	pageEntities = 1000
	pageBytes    = 256 << 10
	maxListings  = 64 // on one node
	listingTTL   = time.Minute
)

// lister answers readers. It is an actor: to sort a large shard takes a while.
type lister struct {
	rt       *Runtime
	listings map[uint64]*listing
	sweep    actor.Timer // ends the listings, if no request does before
}

// listing is what a reader reads: one kind of a shard at one moment.
type listing struct {
	all  []shardstate.Entry // by their ids
	used time.Time
}

// listCall is a request and its caller. Without a caller it ends its listing.
type listCall struct {
	*durablepb.List
	from *pa.PID
}

var _ actor.WrappedMessage = listCall{}

// UnwrapMessage implements actor.WrappedMessage, so a lister that has stopped refuses its caller.
func (m listCall) UnwrapMessage() (to, from *pa.PID, msg any) {
	return &pa.PID{Id: listID}, m.from, m.List
}

// newLister takes its place in the actor system. It runs before traffic.
func newLister(rt *Runtime) error {
	l, err := actor.Spawn(rt.sys, "", func() actor.Behavior[any] {
		return &lister{rt: rt, listings: map[uint64]*listing{}}
	})
	if err != nil {
		return err
	}
	in := router.ProcessFunc(func(_ string, msg any) {
		_, m, from := pa.UnwrapEnvelope(msg)
		if ask, ok := m.(*durablepb.List); ok {
			l.Tell(listCall{ask, from})
		}
	})
	rt.sys.ServiceHandle().HandlePrefix(listID, in) // for other nodes
	rt.sys.Proto().ProcessRegistry.Add(in, listID)
	return nil
}

// Receive answers with a page, or forgets listings that nobody reads any more.
func (l *lister) Receive(c *actor.Context[any], m any) error {
	now := time.Now()
	for id, old := range l.listings { // order: each is for itself
		if now.Sub(old.used) >= listingTTL {
			delete(l.listings, id)
		}
	}
	if ask, ok := m.(listCall); ok && ask.from == nil {
		delete(l.listings, ask.GetListing())
	} else if ok {
		page, err := l.page(ask, now)
		if err != nil {
			l.rt.refuse(ask.from, err)
			return nil
		}
		l.rt.answer(ask.from, page)
		l.sweep.Stop()
		l.sweep = c.After(listingTTL, sweep{})
	}
	return nil
}

func (l *lister) page(ask listCall, now time.Time) (*durablepb.Page, error) {
	shard := int(ask.GetShard())
	if shard >= l.rt.cfg.Shards || l.lagging(shard) || !l.rt.backend.MayServe(shard) {
		return nil, ErrNoPrimary
	}
	id, at := ask.GetListing(), l.listings[ask.GetListing()]
	if at == nil || l.rt.cfg.without.moment {
		st := l.rt.backend.State(shard)
		if st == nil {
			return nil, ErrNoPrimary
		}
		if len(l.listings) >= maxListings {
			return nil, ErrFull
		}
		id, at = cmp.Or(id, rand.Uint64()|1), &listing{all: st.List(ask.GetKind())}
		l.listings[id] = at
	}
	at.used = now
	page := at.page(ask.GetAfter())
	page.Listing = id
	if !page.GetMore() {
		delete(l.listings, id)
	}
	return page, nil
}

// lagging is commitlog.Log.Lagging for another goroutine. It forgets a run that has ended, so the lease must
// be checked afterwards.
func (l *lister) lagging(shard int) bool {
	s := l.rt.shards[shard].Load()
	if s == nil {
		return false
	}
	p := s.peek().progress
	return p.Applied < p.Quorum
}

// page returns what follows an id.
func (l *listing) page(after string) *durablepb.Page {
	i, found := slices.BinarySearchFunc(l.all, after, func(e shardstate.Entry, id string) int { return strings.Compare(e.ID, id) })
	if found {
		i++
	}
	page, size := new(durablepb.Page), 0
	for _, e := range l.all[i:] {
		size += len(e.ID) + len(e.State)
		if n := len(page.GetEntities()); n >= pageEntities || n > 0 && size > pageBytes {
			page.More = true
			break
		}
		out := &durablepb.Entity{Id: e.ID, State: e.State}
		if e.Sourced {
			out.State, out.Events = nil, []*durablepb.Event{{}} // that there are some
		}
		page.Entities = append(page.Entities, out)
	}
	return page
}
