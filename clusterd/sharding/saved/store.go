package saved

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/rawstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// This file is the typed entity that keeps a copy. Its names and types are stored or cross nodes, so they follow
// the rules of entity.Define. The package's documentation describes the stored form.

const (
	recordMap   = "saved.record"
	recordKey   = "record"
	readMethod  = "saved.read"
	claimMethod = "saved.claim"
	writeMethod = "saved.write"
	wakeMethod  = typed.WakeMethod // also the name of its timer
)

// A wake is repeated after a quarter of the time for which it has gone unanswered, within these bounds.
const minWakePause, maxWakePause = time.Second, time.Minute

var errFenced = entity.NewError("saved.fenced")

// record is the only item of a map, so that the typed entity's state is exactly the user's.
type record struct {
	Token  uint64 `json:"token"`            // of the only instance that may write
	Seq    uint64 `json:"seq"`              // of its last write; 0 after a claim
	Timers []byte `json:"timers,omitempty"` // a pando.actor.v1.Timers
}

type readResult struct {
	Token   uint64          `json:"token"`
	Seq     uint64          `json:"seq"`
	Version int             `json:"version"`
	State   json.RawMessage `json:"state,omitempty"`
	Timers  []byte          `json:"timers,omitempty"`
}

// claimRequest has the arguments of router.Copy.Claim.
type claimRequest struct {
	Token    uint64        `json:"token"`
	OldToken uint64        `json:"oldToken"`
	OldSeq   uint64        `json:"oldSeq"`
	Kind     string        `json:"kind"`
	WakeIn   time.Duration `json:"wakeIn"`
}

// writeRequest is a router.Write.
type writeRequest struct {
	Token    uint64          `json:"token"`
	Seq      uint64          `json:"seq"`
	Replaces []uint64        `json:"replaces,omitempty"`
	Version  int             `json:"version"`
	State    json.RawMessage `json:"state,omitempty"`
	Timers   []byte          `json:"timers,omitempty"`
	Kind     string          `json:"kind"`
	WakeIn   time.Duration   `json:"wakeIn"`
	Last     bool            `json:"last,omitempty"`
	Delete   bool            `json:"delete,omitempty"`
}

type wakeRequest struct {
	Kind   string        `json:"kind"`   // of the in-memory entity
	Waited time.Duration `json:"waited"` // since the first attempt
}

// methods are what this package adds to a typed kind.
type methods[S any] struct {
	records entity.Map[string, record, S]
	read    entity.Query[entity.None, readResult, S]
	claim   entity.Command[claimRequest, S]
	write   entity.Command[writeRequest, S]
	wake    entity.Command[wakeRequest, S]
}

// declared holds a func() *methods for each *entity.Kind, because several nodes of a process may share one.
var declared sync.Map

func methodsOf[S any](k *entity.Kind[S]) *methods[S] {
	declare, found := declared.Load(k)
	if !found {
		declare, _ = declared.LoadOrStore(k, sync.OnceValue(func() *methods[S] {
			rawstate.Declare(k)
			return &methods[S]{
				records: entity.NewMap[string, record](k, recordMap),
				read:    entity.NewQuery[entity.None, readResult](k, readMethod),
				claim:   entity.NewCommand[claimRequest](k, claimMethod),
				write:   entity.NewCommand[writeRequest](k, writeMethod),
				wake:    entity.NewCommand[wakeRequest](k, wakeMethod),
			}
		}))
	}
	return declare.(func() *methods[S])()
}

func (m *methods[S]) handlers() []entity.Handler {
	return []entity.Handler{m.read.HandleView(m.onRead), m.claim.Handle(m.onClaim), m.write.Handle(m.onWrite), m.wake.Handle(m.onWake)}
}

func (m *methods[S]) callRead(ctx context.Context, via entity.Caller, id string) (readResult, error) {
	return m.read.Call(ctx, via, id, entity.None{})
}

func (m *methods[S]) callClaim(ctx context.Context, via entity.Caller, id string, r claimRequest) error {
	return m.claim.Call(ctx, via, id, r)
}

func (m *methods[S]) callWrite(ctx context.Context, via entity.Caller, id string, r writeRequest) error {
	return m.write.Call(ctx, via, id, r)
}

func (m *methods[S]) onRead(v *entity.View[S], _ entity.None) (readResult, error) {
	r, _ := m.records.Get(v, recordKey)
	version, state := rawstate.Get(v)
	return readResult{Token: r.Token, Seq: r.Seq, Version: version, State: state, Timers: r.Timers}, nil
}

func (m *methods[S]) onClaim(c *entity.Context[S], req claimRequest) error {
	old, _ := m.records.Get(c, recordKey)
	if old.Token != req.OldToken || old.Seq != req.OldSeq {
		return errFenced
	}
	m.put(c, record{Token: req.Token, Timers: old.Timers}, req.Kind, req.WakeIn)
	return nil
}

func (m *methods[S]) onWrite(c *entity.Context[S], req writeRequest) error {
	old, found := m.records.Get(c, recordKey)
	switch _, stored := rawstate.Get(c); {
	case req.Delete && !found, old.Token == req.Token && old.Seq >= req.Seq: // a repeated or overtaken write
	case old.Token != req.Token && !slices.Contains(req.Replaces, old.Token):
		return errFenced
	case req.Delete:
		c.Delete()
	case req.Last && len(stored)+len(req.State)+len(req.Timers) == 0:
		m.records.Delete(c, recordKey)
		c.Cancel(wakeMethod)
	default:
		if req.State != nil {
			rawstate.Set(c, req.Version, req.State)
		}
		m.put(c, record{Token: req.Token, Seq: req.Seq, Timers: req.Timers}, req.Kind, req.WakeIn)
	}
	return nil
}

// put stores a record, and sets the wake if it has timers.
func (m *methods[S]) put(c *entity.Context[S], r record, kind string, wakeIn time.Duration) {
	m.records.Put(c, recordKey, r)
	if len(r.Timers) > 0 {
		m.wake.After(c, wakeMethod, wakeIn, wakeRequest{Kind: kind})
	} else if c.Pending(wakeMethod) {
		c.Cancel(wakeMethod)
	}
}

// onWake starts an entity whose timer is overdue, and repeats that until a claim or write sets the next wake.
// A superfluous wake does no harm, so it need not wait for the commit.
func (m *methods[S]) onWake(c *entity.Context[S], req wakeRequest) error {
	router.Wake(rawstate.System(c), req.Kind, c.ID)
	pause := min(max(req.Waited/4, minWakePause), maxWakePause)
	m.wake.After(c, wakeMethod, pause, wakeRequest{req.Kind, req.Waited + pause})
	return nil
}
