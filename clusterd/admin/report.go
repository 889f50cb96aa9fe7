package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/seedjoin/member"
)

// Report is the response to GET /node: a node's own state.
type Report struct {
	Address         string            `json:"address"`
	Status          string            `json:"status"`              // "" before it has joined
	Healthy         bool              `json:"healthy"`             // it accepts work; it may still have problems
	Reason          string            `json:"reason,omitempty"`    // why it is unhealthy
	NoAdmin         bool              `json:"no_admin,omitempty"`  // it has no admin service, so its health is not known
	LogLevel        string            `json:"log_level,omitempty"` // "" if it cannot be changed
	Kinds           []Kind            `json:"kinds"`
	Moves           []Move            `json:"moves,omitempty"`
	WaitingMessages int               `json:"waiting_messages"` // messages buffered until their entity has a hosting node
	QueuedMessages  int               `json:"queued_messages"`  // messages that wait for busy entities of this node
	DeadLetters     map[string]uint64 `json:"dead_letters"`     // by reason, since the node started; without admin requests to removed members
	Traffic         Traffic           `json:"traffic"`
	Store           *Store            `json:"store,omitempty"`
	Ring            *Ring             `json:"ring,omitempty"`
	// ReplicatedFault is the error that prevents replicated data from being stored, if any.
	ReplicatedFault string `json:"replicated_fault,omitempty"`
	// OtherCluster describes a separate cluster of the same name, and what will happen.
	OtherCluster string `json:"other_cluster,omitempty"`

	Release string `json:"release,omitempty"` // version of Pando's module
	Memory  Memory `json:"memory"`
	// Database is set if the node stores typed entities in an external database. Kinds then counts only
	// the cached ones.
	Database *Database `json:"database,omitempty"`
	// Findings lists the problems that do not follow from other fields. [Overview] lists all problems.
	Findings []Problem `json:"findings,omitempty"`
}

// Kind counts a node's entities and slots of one kind.
type Kind struct {
	Kind     string `json:"kind"`
	Durable  bool   `json:"durable"`
	Entities int    `json:"entities"`
	Slots    int    `json:"slots"` // 0 if durable: see /shards
}

// Move is the progress of a hand-off of one kind's slots to or from a node.
type Move struct {
	Kind      string  `json:"kind"`
	Slots     int     `json:"slots"`
	SlotsLeft int     `json:"slots_left"`
	Bytes     uint64  `json:"bytes"`       // entity state sent so far
	ETA       float64 `json:"eta_seconds"` // 0 if not known yet
}

// Store is the state of a node's durable entities: see durable.Status.
type Store struct {
	Ready        bool    `json:"ready"`
	WaitingFor   string  `json:"waiting_for,omitempty"` // set while it is not ready
	Fault        string  `json:"fault,omitempty"`
	Unused       bool    `json:"unused,omitempty"` // the store belongs to another cluster or node
	Used         int64   `json:"used_bytes"`
	Free         int64   `json:"free_bytes"`
	Full         bool    `json:"full"`
	MemoryFull   bool    `json:"memory_full,omitempty"`   // the node is at durable.Config.MemoryLimit
	WriteTime    float64 `json:"write_seconds"`           // recent write latency, including the sync
	SlowWrites   string  `json:"slow_writes,omitempty"`   // the write latency as text, if it is unusually high
	Lag          uint64  `json:"lag"`                     // largest number of changes by which a replica trails a primary on this node
	Recovering   int     `json:"recovering"`              // replicas that are catching up
	FailedShards []int   `json:"failed_shards,omitempty"` // shards whose replica here has stopped

	Undelivered int `json:"undelivered,omitempty"` // messages sent by durable entities that were never handled

	NearlyFull   bool           `json:"nearly_full,omitempty"`
	Replicas     int            `json:"replicas,omitempty"`      // replication factor; 0 on a proxy
	NodesMissing int            `json:"nodes_missing,omitempty"` // hosts that the cluster is short of Replicas
	Behind       map[string]int `json:"behind,omitempty"`        // replicas that trail a primary on this node, by address
}

func (h *Handler) ownReport() Report {
	r := h.monitor.report()
	if h.cfg.LogLevel != nil {
		r.LogLevel = h.cfg.LogLevel.Level().String()
	}
	return r
}

func (m *monitor) report() Report {
	n := m.node
	self := n.Self()
	data, _ := replicated.StatsOf(n) // zero without the service
	r := Report{
		Address: self.Address, Kinds: kindsOf(n), WaitingMessages: sharding.Stats(n).Waiting,
		Moves: movesOf(n), DeadLetters: deadLettersByReason(m.deadLetters()), Traffic: trafficOf(n), Store: storeOf(n),
		Database: databaseOf(n), Ring: ringOf(n), ReplicatedFault: data.StoreFault, Release: release(), Memory: memoryOf(n),
	}
	r.QueuedMessages = backlogOf(n).Queued
	if e, ok := otherCluster(n); ok {
		r.OtherCluster = fmt.Sprintf("another cluster of the same name is running: %d members, one of them at %s; %s", e.Size, e.By, e.Plan)
	}
	for _, m := range n.View().Members {
		if m.Node == self.Node && (m.Status == member.Leaving || m.Status == member.Exiting) {
			self = m // even after its removal, since the status "removed" signals an involuntary one
		}
	}
	if self.Status != 0 {
		r.Status = self.Status.String()
	}
	r.Reason = reason(n.Healthy())
	r.Healthy = r.Reason == ""
	r.Findings = m.findings(&r)
	return r
}

// otherCluster is Node.OtherCluster without reports that name a reachable member of this cluster.
// A joining node makes such a report if it hears of a recovery before it is part of it.
func otherCluster(n *clusterd.Node) (clusterd.SeparateClusterDetected, bool) {
	e, ok := n.OtherCluster()
	isReporter := func(m clusterd.Member) bool { return m.Reachable && m.Address == e.By }
	return e, ok && !slices.ContainsFunc(n.View().Members, isReporter)
}

// keepsNothing reports whether a node has answered, and has no part in durable shards or the ring.
func (r *Report) keepsNothing() bool {
	return r.Kinds != nil && (r.Store == nil || !r.Store.Ready) && !r.hostsRing()
}

func (r *Report) hostsShards() bool { return r.Store != nil && r.Store.Ready && !r.Store.Unused }

func (r *Report) hostsRing() bool { return r.Ring != nil && r.Ring.ID != "" }

func kindsOf(n *clusterd.Node) []Kind {
	list := []Kind{}
	for _, k := range sharding.Stats(n).Kinds {
		list = append(list, Kind{Kind: k.Kind, Entities: k.Entities, Slots: k.Slots})
	}
	for _, name := range storedKinds(n) {
		total, err := durable.Total(n, name, false)
		if err != nil { // the kind is in an external database
			total = entities.Of(n.System()).CachedEntities(name)
		}
		list = append(list, Kind{Kind: name, Durable: true, Entities: total})
	}
	slices.SortFunc(list, func(a, b Kind) int { return cmp.Compare(a.Kind, b.Kind) })
	return list
}

// movesOf returns the hand-offs in progress.
func movesOf(n *clusterd.Node) (all []Move) {
	now, cancel := context.WithCancel(context.Background())
	cancel() // get the current progress, without waiting for later events
	for p := range sharding.Events(now, n) {
		if p.Left > 0 {
			all = append(all, Move{p.Kind, p.Total, p.Left, p.Bytes, p.ETA.Seconds()})
		}
	}
	return all
}

// deadLettersByReason names the counts of dead letters as the errors of package actor do.
func deadLettersByReason(c actor.DeadLetterCounts) map[string]uint64 {
	return map[string]uint64{
		"no_actor": c.NoActor, "stopped": c.Stopped, "mailbox_full": c.MailboxFull, "node_removed": c.NodeRemoved,
		"message_type": c.MessageType, "not_portable": c.NotPortable, "no_asker": c.NoAsker, "not_exposed": c.NotExposed,
		"other": c.Other,
	}
}

func storeOf(n *clusterd.Node) *Store {
	s, err := durable.StatusOf(n)
	if err != nil {
		return nil
	}
	r := &Store{
		Ready: s.Founded, WaitingFor: s.Waiting, Used: s.Space.Used, Free: s.Space.Free, Full: s.Full, MemoryFull: s.MemoryFull,
		WriteTime: s.WriteTime.Seconds(), Lag: s.Lag, Recovering: s.Recovering, FailedShards: s.Failed, Undelivered: s.Undelivered,
		NearlyFull: s.NearlyFull, Replicas: s.Replicas, NodesMissing: s.NodesMissing, Behind: s.Behind,
	}
	if fault := cmp.Or(s.Fault, s.StoreFault); fault != nil {
		r.Fault, r.Unused = fault.Error(), s.Fault != nil
	}
	if s.SlowWrites > 0 {
		r.SlowWrites = s.SlowWrites.String()
	}
	return r
}
