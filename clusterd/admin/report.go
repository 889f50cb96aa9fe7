package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/seedjoin/member"
)

func (h *Handler) ownReport() adminapi.Report {
	r := h.monitor.report()
	if h.cfg.LogLevel != nil {
		r.LogLevel = h.cfg.LogLevel.Level().String()
	}
	return r
}

func (m *monitor) report() adminapi.Report {
	n := m.node
	self := n.Self()
	data, _ := replicated.StatsOf(n) // zero without the service
	r := adminapi.Report{
		Address: self.Address, Kinds: kindsOf(n), WaitingMessages: sharding.Stats(n).Waiting,
		Moves: movesOf(n), DeadLetters: deadLettersByReason(m.deadLetters()), Traffic: trafficOf(n), Store: storeOf(n),
		Database: databaseOf(n), Ring: ringOf(n), ReplicatedFault: data.StoreFault, Release: release(), Memory: memoryOf(n), Heap: heapOf(n),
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
	err := n.Healthy()
	r.Healthy, r.Reason = err == nil, reason(err)
	if waiting, ok := errors.AsType[*core.ServiceWaitingError](err); ok {
		r.Starting = waiting.Starting
	}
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

func kindsOf(n *clusterd.Node) []adminapi.Kind {
	list := []adminapi.Kind{}
	for _, k := range sharding.Stats(n).Kinds {
		list = append(list, adminapi.Kind{Kind: k.Kind, Entities: k.Entities, Slots: k.Slots})
	}
	for _, name := range storedKinds(n) {
		total, err := durable.Total(n, name, false)
		if err != nil { // the kind is in an external database
			total = entities.Of(n.System()).CachedEntities(name)
		}
		list = append(list, adminapi.Kind{Kind: name, Durable: true, Entities: total})
	}
	slices.SortFunc(list, func(a, b adminapi.Kind) int { return cmp.Compare(a.Kind, b.Kind) })
	return list
}

// movesOf returns the hand-offs in progress.
func movesOf(n *clusterd.Node) (all []adminapi.Move) {
	now, cancel := context.WithCancel(context.Background())
	cancel() // get the current progress, without waiting for later events
	for p := range sharding.Events(now, n) {
		if p.Left > 0 {
			all = append(all, adminapi.Move{Kind: p.Kind, Slots: p.Total, SlotsLeft: p.Left, Bytes: p.Bytes, ETA: p.ETA.Seconds()})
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

func storeOf(n *clusterd.Node) *adminapi.Store {
	s, err := durable.StatusOf(n)
	if err != nil {
		return nil
	}
	r := &adminapi.Store{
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
