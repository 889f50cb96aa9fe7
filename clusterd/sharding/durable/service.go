package durable

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/remote/throttle"
)

// serviceName is the name under which the services of all nodes find each other.
const serviceName = "durable"

// node is what this package needs of a *clusterd.Node.
type node interface {
	System() *actor.System
	Host(kind string) error
	Attach(name string, s clusterd.Attached) error
	Attachment(name string) clusterd.Attached
	Publish(key, value string) error
	Compare(key, value string) error
	KeepsData(service, id string) error
	RequireProtocol(version uint32) error
	Post(to member.Node, service string, payload []byte)
	Poke(service string)
	Drained(service string)
	MayAct() bool
	View() clusterd.View
	Timing() engine.Timing
}

// service is the node's side of durable entities. The methods of
// clusterd.Attached are called on the node's goroutine.
type service struct {
	node    node
	cfg     Config
	sys     *actor.System
	log     *slog.Logger
	address string
	timing  engine.Timing
	kinds   map[string]*kind // fixed before traffic
	groups  *router.Groups
	shell   *shell

	cost    atomic.Int64 // what the homes use of nodeBudget
	windows nodeWindows
	// createdMs is that of the store identity. It begins each sharding.Term, since Raft's terms start
	// anew with empty stores, and go back in a restore.
	createdMs atomic.Uint64

	started       bool      // the shell runs; owned by the node's goroutine
	leaveDeadline time.Time // owned by the node's goroutine
}

var (
	_ clusterd.Attached = (*service)(nil)
	_ clusterd.Starting = (*service)(nil)
	_ core.TimedLeaver  = (*service)(nil)
	_ core.Resuming     = (*service)(nil)
)

// Host is a service for clusterd.Config.Services: this node keeps shards, and runs
// entities of these kinds. All nodes that host have the same kinds.
func Host(cfg Config, kinds ...AnyKind) clusterd.Service { return &installer{cfg, kinds, true} }

// Proxy is a service for nodes that keep no shards: refs of entities of these
// kinds work there. It needs only cfg.Shards.
func Proxy(cfg Config, kinds ...AnyKind) clusterd.Service { return &installer{cfg, kinds, false} }

type installer struct {
	cfg   Config
	kinds []AnyKind
	host  bool
}

// Install is called by clusterd.Start.
func (in *installer) Install(n *clusterd.Node) error {
	if err := in.install(n); err != nil {
		return fmt.Errorf("durable: %w", err)
	}
	return nil
}

func (in *installer) install(n node) error {
	cfg := in.cfg.withDefaults()
	kinds, err := kindsOf(in.kinds)
	if err := errors.Join(cfg.validate(), err); err != nil {
		return err
	}
	s, err := newService(n, cfg, kinds, in.host)
	if err != nil {
		return err
	}
	if err := n.Attach(serviceName, s); err != nil {
		return err
	}
	return s.declareSettings(in.host)
}

// kindsOf returns kinds by their names, or all their faults.
func kindsOf(list []AnyKind) (map[string]*kind, error) {
	kinds := map[string]*kind{}
	var faults []error
	for _, k := range list {
		made, err := k.kind()
		if err == nil && kinds[made.name] != nil {
			err = fmt.Errorf("kind %q is there twice", made.name)
		}
		if err != nil {
			faults = append(faults, err)
			continue
		}
		kinds[made.name] = made
	}
	return kinds, errors.Join(faults...)
}

// declareSettings tells what nodes must agree on: with other shards messages go astray, with
// fewer replicas or another level a change is acknowledged that may be lost.
func (s *service) declareSettings(host bool) error {
	terms := map[string]string{"durable.shards": strconv.Itoa(s.cfg.Shards)}
	if host {
		terms["durable.replicas"] = strconv.Itoa(s.cfg.Replicas)
		for name, k := range s.kinds { // order: into a map
			terms["kind."+name] = k.level.String()
		}
	}
	for _, key := range slices.Sorted(maps.Keys(terms)) {
		if err := s.node.Compare(key, terms[key]); err != nil {
			return err
		}
	}
	return nil
}

// newService takes its place in the actor system. It runs before traffic.
func newService(n node, cfg Config, kinds map[string]*kind, host bool) (*service, error) {
	sys := n.System()
	s := &service{node: n, cfg: cfg, sys: sys, log: throttle.Logger(sys.Log()), address: sys.Address(), timing: n.Timing(), kinds: kinds}
	var err error
	if s.groups, err = s.newGroups(); err != nil {
		return nil, err
	}
	if s.shell, err = newShell(s, host); err != nil {
		return nil, err
	}
	if err := newLister(s); err != nil {
		return nil, err
	}
	sys.HandlePrefix(groupPrefix, inlet{s.shell.receiveGroupPacket})
	if host {
		if ch := s.shell.bootstrap.identity; ch.GetOpen() {
			if err := n.KeepsData(serviceName, formatID(ch.GetId())); err != nil {
				return nil, err
			}
		}
		if err := n.Publish(serviceName, formatID(s.shell.self)); err != nil {
			return nil, err
		}
		if cfg.Standby {
			if err := n.Publish(standbyKey, "yes"); err != nil {
				return nil, err
			}
		}
	}
	return s, nil
}

func serviceOf(n node) (*service, error) {
	if s, ok := n.Attachment(serviceName).(*service); ok {
		return s, nil
	}
	return nil, ErrNotInstalled
}

// ErrNotInstalled is returned by calls on a node without a service of this
// package: add [Host] or [Proxy] to clusterd.Config.Services.
var ErrNotInstalled = router.WithReason(router.ErrNotInstalled, errors.New("durable: not installed on this node: add durable.Host or Proxy to Services"))

func (s *service) shardOf(slot uint16) int { return int(slot) / (slots.Count / s.cfg.Shards) }

// mayServe reports whether this node may answer for a shard that it is the primary
// of, at this moment.
func (s *service) mayServe(shard int) bool { return s.node.MayAct() && s.shell.mayServe(shard) }

// answer sends an answer to an asker.
func (s *service) answer(to *pa.PID, answer any) {
	if s.shell.alone != nil && !isPortable(answer) {
		s.refuse(to, fmt.Errorf("%w: this answer, a %T, could not be sent to another node", ErrUnknownOutcome, answer))
		return
	}
	s.sys.Proto().Root.Send(to, answer)
}

// refuse tells an asker, if there is one, why there is no answer.
func (s *service) refuse(to *pa.PID, err error) {
	if to == nil {
		return
	}
	var f *actor.Failure
	if !errors.As(err, &f) {
		err = failure(err)
	}
	s.sys.Fail(to, err)
}

// newGroups lets the node's router have the kinds.
func (s *service) newGroups() (*router.Groups, error) {
	return router.NewGroups(router.GroupsConfig{
		System: s.sys, Shards: s.cfg.Shards, Wait: s.cfg.MaxWait,
		HasKind: func(kind string) bool { return s.kinds[kind] != nil },
		Poke:    func() { s.node.Poke(serviceName) },
		Refuse:  s.undeliverable,
	})
}

// undeliverable fails a message that found no primary. Its asker gets the error; without one it is a dead
// letter.
func (s *service) undeliverable(kind, id string, msg any, reason error) {
	for _, c := range codes {
		if errors.Is(c.err, reason) {
			reason = c.err
			break
		}
	}
	if k := s.kinds[kind]; k != nil && reason == ErrFull {
		k.shed.refused.Add(1)
	}
	if why := s.Waiting(); why != "" && errors.Is(reason, ErrNoPrimary) {
		reason = fmt.Errorf("%w: %s", reason, why)
	}
	_, m, from := pa.UnwrapEnvelope(msg)
	if from != nil {
		s.refuse(from, reason)
		return
	}
	s.sys.DeadLetter(entityPID(kind, id), nil, m, reason)
}

// ViewActive passes each view on. Before the first one there is nothing to do.
func (s *service) ViewActive(v clusterd.ViewActive) {
	// Queue the view first. Shards that start before it is known must be stopped for good if it shows
	// this node's former member with the same store.
	s.shell.put(viewChanged{v, epochOf(s.node.View().ClusterID, v.Number)})
	if !s.started {
		s.started = true
		s.shell.start()
	}
}

// epochOf numbers views over all clusters that a store lives in: after a restart of
// all nodes views count from 1 again, under a ClusterID whose first 48 bits are the
// time of its bootstrap in milliseconds.
func epochOf(cluster string, view uint64) uint64 {
	b, err := hex.DecodeString(cluster)
	if err != nil || len(b) < 6 {
		return view
	}
	var ms uint64
	for _, x := range b[:6] {
		ms = ms<<8 | uint64(x)
	}
	const viewBits = 26
	return ms>>10<<viewBits | view&(1<<viewBits-1)
}

// Waiting implements clusterd.Starting.
func (s *service) Waiting() string {
	s.shell.mu.Lock()
	defer s.shell.mu.Unlock()
	if s.shell.status.Waiting == "" && !s.shell.startupDone.Load() {
		return "this node has just started, and knows no primary of some shards yet"
	}
	return s.shell.status.Waiting
}

// Receive takes a packet of another node's service.
func (s *service) Receive(from member.Node, payload []byte) {
	s.shell.put(controlPacket{from, payload})
}

// SendFailed needs no answer: what matters is sent again.
func (s *service) SendFailed(member.Node, []byte, error) {}

// SetLeaveDeadline implements core.TimedLeaver.
func (s *service) SetLeaveDeadline(deadline time.Time) { s.leaveDeadline = deadline }

// Leaving hands the shards over.
func (s *service) Leaving() { s.shell.put(leaving{s.leaveDeadline}) }

// Fenced does nothing: the lease is checked for each message, so there is nothing to pause.
func (s *service) Fenced(bool) {}

// Tick looks after the messages that wait.
func (s *service) Tick(now time.Time) time.Time { return s.groups.Sweep(now) }

// Removed ends nothing: a shard's group decides who is its primary, and without a
// lease this node answers for none.
func (s *service) Removed(context.Context) error {
	s.shell.put(removed{})
	return nil
}

// Stop ends the service.
func (s *service) Stop(ctx context.Context) {
	s.groups.Stop()
	if err := s.shell.stop(ctx, s.started); err != nil {
		s.log.Error("store did not close", "error", err)
	}
}
