package ring

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/node/background"
	"github.com/pando-go/pando/clusterd/internal/operations/drain"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/seedjoin/member"
)

// serviceName is the name under which the services of all nodes find each other. Members
// show the name of their store under it.
const serviceName = "ring"

// service is one node's part of the ring: a goroutine around a [replica.Machine].
type service struct {
	background.Service
	cfg       Config
	store     string        // its name
	unstarted chan struct{} // holds a token for each call that the goroutine has yet to begin with
	status    atomic.Pointer[Status]
	drain     atomic.Pointer[drain.Status]
	disk      *disk // nil without a store

	queues  queues
	latency atomic.Int64 // of successful requests once they are admitted, in ns

	// What follows is owned by the goroutine.
	machine        *replica.Machine
	active         clusterd.ViewActive
	view           replica.View      // the ring's part of active
	addresses      map[string]string // of the members' stores
	lastID         uint64            // of a request
	pending        map[uint64]chan replica.Result
	nextTickAt     time.Time // when the machine wants a Tick; zero = not
	reachCheckedAt time.Time // when reachability was last checked
	publishedAt    time.Time // when status was made
	nextWarnAt     time.Time // when to log that the ring waits
	waitLoggedAt   time.Time // when it began to leave, or last logged for whom it waits
	oldFormat      bool      // the next write must give the store the current format
	leaving        bool
	shutdown       bool   // the whole cluster ends
	reportedID     uint64 // the identity that the node knows of

	yielded   bool     // Node.Yield has taken effect, and the ring has not gone on since
	givenUp   bool     // this ring was given up, and the cluster has another one
	otherRing []string // the stores of that other ring

	keepsData func(service, id string) error // tells the node of a ring
}

var (
	_ clusterd.Attached = (*service)(nil)
	_ clusterd.Starting = (*service)(nil)
	_ core.Resuming     = (*service)(nil)
)

func newService(n *clusterd.Node, cfg Config) (*service, error) {
	if err := n.ServiceHandle().RequireMessageSize(4 << 20); err != nil {
		return nil, err
	}
	s := &service{
		Service: background.New(n, serviceName), cfg: cfg, unstarted: make(chan struct{}, maxQueue),
		addresses: map[string]string{}, pending: map[uint64]chan replica.Result{}, keepsData: n.ServiceHandle().KeepsData,
		queues: queues{byID: map[queueID]*queue{}},
	}
	s.status.Store(&Status{})
	s.publishDrain(replica.Status{})
	conf := replica.Config{
		Self: replica.MemoryStoreName(n.System().Address(), newStoreName()), Copies: cfg.Replicas, Expect: cfg.Expect, ReplaceAfter: cfg.Rebuild,
		GCGrace: cfg.keep, Cache: cfg.Cache, Rand: newRand(), Volatile: cfg.Store == nil, OnDisk: cfg.Store != nil,
	}
	if cfg.Store != nil {
		name, err := openStore(cfg.Store)
		if err != nil {
			return nil, err
		}
		if s.oldFormat, err = hasOldFormat(cfg.Store); err != nil {
			return nil, err
		}
		conf.Self, s.disk = name, newDisk(n, cfg.Store, s.Log, s.Inbox)
	}
	s.store, s.machine = conf.Self, replica.New(conf)
	if cfg.Store != nil {
		if err := loadStore(cfg.Store, s.machine.Load); err != nil {
			return nil, fmt.Errorf("ring: cannot load store: %w", storeformat.NodeError(err))
		}
	}
	return s, nil
}

func newRand() *rand.Rand { return rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())) }

// reportIdentity gives the node the ring's ID, so that it joins no cluster with another ring.
func (s *service) reportIdentity() error {
	id := s.machine.StoredID()
	if id == s.reportedID || s.yielded {
		return nil
	}
	s.reportedID = id
	return s.keepsData(serviceName, strconv.FormatUint(id, 16))
}

// ViewActive passes a view on to the goroutine, which the first one starts.
func (s *service) ViewActive(v clusterd.ViewActive) {
	view, addresses := replica.View{Number: v.Number}, map[string]string{}
	for m, store := range s.Members(v) {
		addresses[store] = m.Address
		view.Members = append(view.Members, replica.Member{
			Store: store, Address: m.Address, Zone: m.Info.Zone, Reachable: true,
			HandsOff: m.Status != member.Up && replica.InMemory(store), Stopping: m.Status != member.Up,
		})
	}
	s.do(func(time.Time) {
		s.view, s.addresses, s.shutdown, s.reachCheckedAt, s.publishedAt = view, addresses, v.Shutdown, time.Time{}, time.Time{}
		s.active = v
		s.noteOtherRing(v)
		s.updateView()
	})
	if s.disk != nil {
		s.disk.start(s.Quit)
	}
	s.Run(s.turn)
}

// Leaving starts the hand-off of data in memory. Data on disk stays, and is rebuilt elsewhere if the
// node does not return. Such a node waits only until others no longer need it for a rebuild.
func (s *service) Leaving() { s.do(func(now time.Time) { s.leaving, s.waitLoggedAt = true, now }) }

// Stop ends the goroutine and closes the store.
func (s *service) Stop(ctx context.Context) {
	s.End()
	select {
	case <-s.Ended:
	case <-ctx.Done(): // the loop does not use the store
	}
	if s.cfg.Store == nil {
		return
	}
	if err := s.disk.close(ctx); err != nil {
		s.Log.Error("cannot close ring store", "error", err)
	}
}

const (
	// callTimeout limits every call, even if its context has a later deadline.
	callTimeout = 10 * time.Second
	// maxQueue bounds the calls that the goroutine has not started. Canceled calls stay in the queue.
	maxQueue = 1024
)

// do runs f on the service's goroutine.
func (s *service) do(f func(now time.Time)) { s.Inbox.Put(f, 0) }

// call has the machine carry out a request, and waits for its result. The reads ahead start in the
// same turn, at the same level, and are not waited for.
func (s *service) call(ctx context.Context, req replica.Request, ahead ...readAhead) (replica.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	id, cost := queueOfRequest(req)
	done, err := s.admit(ctx, id, cost+int64(len(ahead)))
	if err != nil {
		return replica.Result{}, err
	}
	defer done()
	return s.submit(ctx, req, ahead)
}

// submit is the rest of a call that is admitted.
func (s *service) submit(ctx context.Context, req replica.Request, ahead []readAhead) (replica.Result, error) {
	begun := time.Now()
	deadline, _ := ctx.Deadline()
	req.Deadline = s.Now().Add(deadline.Sub(begun))
	answer, taken := make(chan replica.Result, 1), &atomic.Bool{}
	select {
	case s.unstarted <- struct{}{}:
	case <-s.Quit:
		return replica.Result{}, clusterd.ErrStopped
	case <-ctx.Done():
		return replica.Result{}, s.contextError(ctx, ErrTooFew)
	}
	s.do(func(now time.Time) {
		<-s.unstarted
		taken.Store(true)                  // before ctx is looked at: a caller that has not seen this knows that nothing will be done
		if s.givenUp || ctx.Err() != nil { // a late call, with a stamp of now, would undo what was written since
			answer <- replica.Result{Err: ErrTooFew}
			return
		}
		s.lastID++
		req.ID = s.lastID
		s.pending[req.ID] = answer
		s.machine.Submit(now, req)
		for _, a := range ahead {
			s.lastID++
			s.pending[s.lastID] = a.result
			s.machine.Submit(now, replica.Request{ID: s.lastID, Level: req.Level, Deadline: req.Deadline, Read: a.read})
		}
	})
	select {
	case res := <-answer:
		if res.Err == nil {
			s.recordLatency(time.Since(begun))
		}
		return res, s.resultError(ctx, res)
	case <-s.Quit:
		return replica.Result{}, clusterd.ErrStopped
	case <-ctx.Done():
	}
	if !taken.Load() { // the node has yet to join, or the goroutine is busy
		return replica.Result{}, s.contextError(ctx, ErrTooFew)
	}
	s.do(func(now time.Time) { s.machine.Expire(now, req.ID) })
	select {
	case res := <-answer: // it knows whether anything was written
		if res.Err != nil {
			return res, s.contextError(ctx, errorOf(res))
		}
		return res, nil
	case <-s.Quit:
		return replica.Result{}, clusterd.ErrStopped
	case <-time.After(expireGrace):
	}
	if req.Write != nil {
		return replica.Result{}, s.contextError(ctx, ErrUnknownOutcome)
	}
	return replica.Result{}, s.contextError(ctx, ErrTooFew)
}

// resultError returns the error of a result, with that of the context if it has ended.
func (s *service) resultError(ctx context.Context, res replica.Result) error {
	if deadline, ok := ctx.Deadline(); res.Err != nil && (ctx.Err() != nil || ok && !time.Now().Before(deadline)) {
		<-ctx.Done() // the machine has the same deadline, and its timer may be first
		return s.contextError(ctx, errorOf(res))
	}
	return s.withReason(errorOf(res))
}

// withReason adds to an error that the ring is not formed yet, or that this node's store has failed.
func (s *service) withReason(err error) error {
	if !errors.Is(err, ErrTooFew) && !errors.Is(err, ErrUnknownOutcome) {
		return err
	}
	if why := s.Waiting(); why != "" {
		return fmt.Errorf("%w: %s", err, why)
	}
	if fault := s.disk.fault(); fault != "" {
		return fmt.Errorf("%w: this node cannot use its store: %s", err, fault)
	}
	return err
}

// contextError is the error of a call that has ended with its context.
func (s *service) contextError(ctx context.Context, err error) error {
	return fmt.Errorf("%w: %w", s.withReason(err), context.Cause(ctx))
}

// expireGrace is how long a call whose context has ended waits for its result. The loop may be
// busy, and a hint must be stored first.
const expireGrace = 100 * time.Millisecond
