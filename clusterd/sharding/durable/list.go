package durable

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// Entry is an entity that has a state.
type Entry struct {
	ID      string
	state   []byte
	sourced bool
}

// State reads the state of a [Stateful]. For a [Sourced], ask the entity.
func (e Entry) State(into proto.Message) error {
	if e.sourced {
		return errSourced
	}
	return proto.Unmarshal(e.state, into)
}

// Entities yields all entities of a kind in the cluster that have a state or a timer, shard by
// shard, by their ids in each. Any node of the cluster may ask: the primaries answer, in pages, so
// that neither they nor the reader hold more than a page of states beyond what there is.
//
// The entities of a shard are as they were at one moment, with all that was acknowledged
// before; what was at [Async] may be missing until a majority has it. Where its primary
// changes meanwhile, or the loop takes over a minute for a page of up to 1000, the rest is as of a
// later moment. Each entity that is there all the time comes once.
//
// An error is the last thing that it yields: ctx's, [ErrNotInstalled], one if Host and Proxy
// were not given the kind, or why a shard could not be read for Config.MaxWait. That is
// actor.ErrNoActor if its primary runs the first release, which cannot list.
func Entities(ctx context.Context, n *clusterd.Node, kind string) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		s, err := serviceOf(n)
		if err == nil && s.kinds[kind] == nil {
			err = errNoKind(kind)
		}
		for shard := 0; err == nil && shard < s.cfg.Shards; shard++ {
			r := reader{s: s, request: &durablepb.List{Shard: uint32(shard), Kind: kind}}
			var on bool
			if on, err = r.read(ctx, yield); !on && err == nil {
				return
			}
		}
		if err != nil {
			yield(Entry{}, err)
		}
	}
}

// reader reads the pages of a shard.
type reader struct {
	s       *service
	request *durablepb.List
	open    string // the address of the node that may keep further pages, "" if there is none
}

// read yields the entities of the shard; false if it has not come to their end.
func (r *reader) read(ctx context.Context, yield func(Entry, error) bool) (bool, error) {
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
			if !yield(Entry{e.GetId(), e.GetState(), len(e.GetEvents()) > 0}, nil) {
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
	return actor.RefOf[proto.Message](r.s.sys, &pa.PID{Address: address, Id: listID})
}

const (
	pageTimeout = 5 * time.Second // for an answer, before the request is repeated
	pageRetry   = 50 * time.Millisecond
)

// next returns the next page, from whoever is the primary by now.
func (r *reader) next(ctx context.Context) (*durablepb.Page, error) {
	err, timeout := ErrNoPrimary, pageTimeout
	for end := time.Now().Add(r.s.cfg.MaxWait); time.Now().Before(end); {
		if at := r.s.groups.Primary(int(r.request.GetShard())); at != "" {
			if at != r.open { // the reader draws the id, so it can give up a listing before the first answer
				r.request.Listing, r.open = randomID(), at
				timeout = pageTimeout
			}
			var page *durablepb.Page
			if page, err = actor.Ask[*durablepb.Page](ctx, r.lister(at).With(proto.CloneOf(r.request)).Within(timeout)); err == nil {
				if n := len(page.GetEntities()); n > 0 {
					r.request.After = page.GetEntities()[n-1].GetId()
				}
				if r.request.Listing = page.GetListing(); !page.GetMore() {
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
		case <-r.s.shell.quit:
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
	s        *service
	listings map[uint64]*listing
	sweep    actor.Timer // ends the listings, if no request does before
}

// listing is what a reader reads: one kind of a shard at one moment.
type listing struct {
	all  []Entry // by their ids
	used time.Time
}

// listCall is a request and its asker. Without an asker it ends its listing.
type listCall struct {
	*durablepb.List
	from *pa.PID
}

// UnwrapMessage implements actor.WrappedMessage, so a lister that has stopped refuses its asker.
func (m listCall) UnwrapMessage() (to, from *pa.PID, msg any) {
	return &pa.PID{Id: listID}, m.from, m.List
}

// newLister takes its place in the actor system. It runs before traffic.
func newLister(s *service) error {
	l, err := actor.Spawn(s.sys, "", func() actor.Behavior[any] {
		return &lister{s: s, listings: map[uint64]*listing{}}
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
	s.sys.HandlePrefix(listID, in) // for other nodes
	s.sys.Proto().ProcessRegistry.Add(in, listID)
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
			l.s.refuse(ask.from, err)
			return nil
		}
		l.s.answer(ask.from, page)
		l.sweep.Stop()
		l.sweep = c.After(listingTTL, sweep{})
	}
	return nil
}

func (l *lister) page(ask listCall, now time.Time) (*durablepb.Page, error) {
	shard := int(ask.GetShard())
	if shard >= l.s.cfg.Shards || !l.s.mayServe(shard) {
		return nil, ErrNoPrimary
	}
	id, at := ask.GetListing(), l.listings[ask.GetListing()]
	if at == nil || l.s.cfg.without.moment {
		r := l.s.shell.replica(shard)
		if r == nil {
			return nil, ErrNoPrimary
		}
		if len(l.listings) >= maxListings {
			return nil, ErrFull
		}
		id, at = cmp.Or(id, randomID()), r.list(ask.GetKind())
		l.listings[id] = at
	}
	at.used = now
	page := at.page(ask.GetAfter())
	if page.Listing = id; !page.GetMore() {
		delete(l.listings, id)
	}
	return page, nil
}

// list takes the entities of a kind as they are.
func (r *replica) list(kind string) *listing {
	l := new(listing)
	r.mu.RLock()
	if t := r.kinds[kind]; t != nil {
		for _, m := range t.slots {
			for id, rec := range m { // order: sorted below
				l.all = append(l.all, Entry{id, rec.state, rec.sourced()})
			}
		}
	}
	r.mu.RUnlock() // all shards of the node wait while one commit waits for it
	slices.SortFunc(l.all, func(a, b Entry) int { return strings.Compare(a.ID, b.ID) })
	return l
}

// page returns what follows an id.
func (l *listing) page(after string) *durablepb.Page {
	i, found := slices.BinarySearchFunc(l.all, after, func(e Entry, id string) int { return strings.Compare(e.ID, id) })
	if found {
		i++
	}
	page, size := new(durablepb.Page), 0
	for _, e := range l.all[i:] {
		size += len(e.ID) + len(e.state)
		if n := len(page.GetEntities()); n >= pageEntities || n > 0 && size > pageBytes {
			page.More = true
			break
		}
		out := &durablepb.Entity{Id: e.ID, State: e.state}
		if e.sourced {
			out.State, out.Events = nil, []*durablepb.Event{{}} // that there are some
		}
		page.Entities = append(page.Entities, out)
	}
	return page
}
