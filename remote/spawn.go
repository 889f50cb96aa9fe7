package remote

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// These are the values of Spawned.Code.
const (
	spawnUnknownKind = "unknown-kind"
	spawnNameTaken   = "name-taken"
	spawnNotExposed  = "not-exposed"
	spawnBadName     = "bad-name"
	spawnFailure     = "failure"
)

var spawnErrors = map[string]error{
	spawnUnknownKind: actor.ErrUnknownKind,
	spawnNameTaken:   actor.ErrNameTaken,
	spawnNotExposed:  actor.ErrNotExposed,
	spawnBadName:     actor.ErrBadName,
}

// These are the codes of the [actor.Failure] for a failed spawn.
const (
	failureBusy    = "busy"    // the node is already starting too many actors
	failurePanic   = "panic"   // starting the actor panicked
	failureSpawn   = "spawn"   // starting the actor failed
	failureTimeout = "timeout" // starting the actor timed out; it is stopped if it starts later
)

// busyText tells a node's own "busy" from a constructor's.
const busyText = "too many actors are being started"

// maxSpawnPause is the longest pause before a request to a busy node is repeated.
const maxSpawnPause = 50 * time.Millisecond

// Spawn starts an actor of kind k on the node at address, which must have registered the kind. The
// kind's constructor gets id. name must be exposed there, or be "" for an anonymous actor. Errors
// match actor.ErrUnknownKind, actor.ErrNameTaken, actor.ErrNotExposed, actor.ErrBadName, ctx's
// error, or a delivery error as in [Service].Failed. An *actor.Failure has the constructor's code
// or "busy", "panic", "spawn" or "timeout". After ErrLost or ctx's error the actor may have started.
//
// Concurrent calls wait for their turn. They fail with "busy" only if the node has accepted none of this node's
// requests for Config.SpawnTimeout.
func Spawn[M any](ctx context.Context, r *Remote, address string, k actor.Kind[M], id, name string) (actor.Ref[M], error) {
	pid, err := r.spawn(ctx, address, k.Name, id, name)
	if err != nil {
		return actor.Ref[M]{}, err
	}
	return actor.RefOf[M](r.sys.(systemAdapter).System, pid), nil
}

func (r *Remote) spawn(ctx context.Context, address, kind, id, name string) (*pa.PID, error) {
	if address == r.self.Address {
		return parseSpawned(r.spawnLocal(&remotepb.Spawn{Kind: kind, ActorId: id, Name: name}), address, kind, name)
	}
	p := r.ensureValidPeer(address)
	if p == nil {
		return nil, fmt.Errorf("remote: spawn %s: invalid address %q", kind, address)
	}
	if max(len(kind), len(id), len(name)) > wire.MaxText {
		return nil, fmt.Errorf("remote: spawn %s: %w", kind, ErrTooLarge)
	}
	answer, at, err := p.spawnInTurn(ctx, &remotepb.Spawn{Kind: kind, ActorId: id, Name: name})
	switch {
	case err == errPeerForgotten:
		return r.spawn(ctx, address, kind, id, name)
	case err != nil:
		return nil, fmt.Errorf("remote: spawn %s at %s: %w", kind, address, err)
	}
	return parseSpawned(answer, at, kind, name)
}

var errPeerForgotten = errors.New("remote: the peer was forgotten a moment ago")

// spawnQueue keeps this node's spawn requests to a peer within the peer's limit.
type spawnQueue struct {
	slots      chan struct{} // a semaphore
	acceptedAt atomic.Int64  // of the last answer other than busy, in nanoseconds since Remote.startedAt
}

// spawnInTurn waits for a slot, and repeats the request while the peer is busy, since that has started nothing.
func (p *peer) spawnInTurn(ctx context.Context, m *remotepb.Spawn) (answer *remotepb.Spawned, address string, err error) {
	q, now := &p.ownSpawns, func() int64 { return int64(time.Since(p.r.startedAt)) }
	began := now()
	select {
	case q.slots <- struct{}{}:
		defer func() { <-q.slots }()
	case <-ctx.Done():
		return nil, "", ctx.Err()
	}
	for pause := time.Millisecond; ; pause = min(2*pause, maxSpawnPause) {
		if answer, address, err = p.requestSpawn(ctx, m); err != nil {
			return nil, "", err
		}
		if answer.Failure != failureBusy || answer.Text != busyText {
			q.acceptedAt.Store(now())
			return answer, address, nil
		}
		if time.Duration(now()-max(began, q.acceptedAt.Load())) >= p.r.cfg.SpawnTimeout {
			return answer, address, nil
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return nil, "", ctx.Err()
		}
	}
}

// requestSpawn sends one request, and returns the answer with the address of its node.
func (p *peer) requestSpawn(ctx context.Context, m *remotepb.Spawn) (*remotepb.Spawned, string, error) {
	number, done := p.control.newCall()
	defer p.control.endCall(number, nil)
	m.Id = number
	frame, err := wire.AppendFrame(nil, wire.KindSpawn, m)
	if err != nil {
		return nil, "", err
	}
	if !p.control.push(&post{frame: frame, call: number}) {
		return nil, "", errPeerForgotten
	}
	select {
	case a := <-done:
		return a.answer, a.address, a.err
	case <-ctx.Done():
		return nil, "", ctx.Err()
	}
}

// parseSpawned converts the reply to a spawn request into a PID or an error.
func parseSpawned(a *remotepb.Spawned, address, kind, name string) (*pa.PID, error) {
	switch a.Code {
	case "":
		if !checkID(a.Actor) {
			return nil, fmt.Errorf("remote: spawn %s at %s: reply has no id", kind, address)
		}
		return &pa.PID{Address: address, Id: a.Actor}, nil
	case spawnUnknownKind:
		name = kind
	}
	if err := spawnErrors[a.Code]; err != nil {
		return nil, fmt.Errorf("%w: %s at %s", err, name, address)
	}
	return nil, fmt.Errorf("remote: spawn %s at %s: %w", kind, address, &actor.Failure{Code: a.Failure, Text: a.Text})
}

// handleSpawn handles another node's spawn request. It uses a new goroutine, because the user's constructor
// may be slow.
func (c *inbound) handleSpawn(body []byte) error {
	m, err := wire.Unmarshal[remotepb.Spawn](wire.KindSpawn, body)
	if err != nil {
		return err
	}
	if n := max(len(m.Kind), len(m.ActorId), len(m.Name)); n > wire.MaxText {
		return wire.Malformed("spawn: text of %d bytes, limit %d", n, wire.MaxText)
	}
	c.ack.countPost()
	if a := c.r.checkSpawnName(m.Name); a != nil {
		c.r.count.notExposed.Add(1)
		c.r.warn(a.Code, "spawn refused", "from", c.p.address, "kind", m.Kind, "name", m.Name,
			"remedy", "use a valid name that this node lists in Expose")
		return c.sendSpawned(m.Id, a)
	}
	if !c.p.acquireSpawnToken() {
		return c.sendSpawned(m.Id, &remotepb.Spawned{Code: spawnFailure, Failure: failureBusy, Text: busyText})
	}
	if !c.r.startGoroutine(func() { c.runSpawn(m) }) {
		c.p.releaseSpawnToken()
		return ErrClosed
	}
	return nil
}

// checkSpawnName refuses a name that is not exposed, so that another node cannot take a name that a local
// service needs.
func (r *Remote) checkSpawnName(name string) *remotepb.Spawned {
	if name == "" {
		return nil
	}
	switch err := r.checkExposed(name); {
	case strings.ContainsRune(name, '#') || r.sys.Reach(name) != actor.ReachNamed:
		return &remotepb.Spawned{Code: spawnBadName}
	case err != nil:
		return &remotepb.Spawned{Code: spawnNotExposed}
	}
	return nil
}

// acquireSpawnToken reserves a spawn under both maxSpawns and maxPeerSpawns. The limit per peer is lower,
// so that constructors that hang for one peer do not block the others.
func (p *peer) acquireSpawnToken() bool {
	if p.spawns.Add(1) > maxPeerSpawns {
		p.spawns.Add(-1)
		return false
	}
	select {
	case p.r.spawns <- struct{}{}:
		return true
	default:
		p.spawns.Add(-1)
		return false
	}
}

func (p *peer) releaseSpawnToken() {
	p.spawns.Add(-1)
	<-p.r.spawns
}

// runSpawn starts an actor and answers within SpawnTimeout. The constructor cannot be cancelled, and keeps
// its token while it runs. An actor that starts after the timeout is stopped, since the caller never gets
// its PID.
func (c *inbound) runSpawn(m *remotepb.Spawn) {
	made := make(chan *remotepb.Spawned, 1)
	go func() {
		defer c.p.releaseSpawnToken()
		made <- c.r.spawnLocal(m)
	}()
	select {
	case a := <-made:
		c.sendSpawned(m.Id, a) // a failure means that the connection is broken, which the peer notices
		return
	case <-time.After(c.r.cfg.SpawnTimeout):
		c.r.warn(failureTimeout, "remote spawn timed out", "from", c.p.address, "kind", m.Kind,
			"remedy", "move slow work from the constructor to the first message")
		c.sendSpawned(m.Id, &remotepb.Spawned{Code: spawnFailure, Failure: failureTimeout, Text: "starting the actor took too long"})
	case <-c.r.closeStarted: // the peer notices that the connection closes
	}
	go func() { // Close does not wait for it
		if a := <-made; a.Code == "" {
			c.r.sendLocalSystem(a.Actor, &pa.Stop{})
		}
	}()
}

func (c *inbound) sendSpawned(id uint64, a *remotepb.Spawned) error {
	a.Id = id
	frame, err := wire.AppendFrame(nil, wire.KindSpawned, a)
	if err != nil {
		return err
	}
	return c.send(frame)
}

func (r *Remote) spawnLocal(m *remotepb.Spawn) (a *remotepb.Spawned) {
	defer func() {
		if v := recover(); v != nil {
			r.count.panics.Add(1)
			r.log.Error("panic while starting an actor", "kind", m.Kind, "panic", v, "stack", string(debug.Stack()))
			a = &remotepb.Spawned{Code: spawnFailure, Failure: failurePanic, Text: proclimit.Shorten(fmt.Sprint(v))}
		}
	}()
	pid, err := r.sys.SpawnKind(m.Kind, m.ActorId, m.Name)
	if err == nil {
		return &remotepb.Spawned{Actor: pid.Id}
	}
	for code, known := range spawnErrors { // order: at most one matches
		if errors.Is(err, known) {
			return &remotepb.Spawned{Code: code}
		}
	}
	if failure, ok := errors.AsType[*actor.Failure](err); ok {
		return &remotepb.Spawned{Code: spawnFailure, Failure: proclimit.Shorten(failure.Code), Text: proclimit.Shorten(failure.Text)}
	}
	return &remotepb.Spawned{Code: spawnFailure, Failure: failureSpawn, Text: proclimit.Shorten(err.Error())}
}
