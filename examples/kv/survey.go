package main

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// With -proxy, keyspace commands cover all nodes. Each node has an actor that lists the slots that
// may have keys, including replicas and slots that have just migrated. The asker then queries each
// slot wherever it is by then, so a migrating slot is not missed.

// surveyName is the actor's name on each node.
const surveyName = "kv.survey"

// surveyTimeout bounds the wait for one node.
const surveyTimeout = 2 * time.Second

// startSurveyActor starts the actor of this node. It ends with the node.
func startSurveyActor(n *clusterd.Node, b backend) error {
	_, err := actor.Spawn(n.System(), surveyName, actor.Func(func(c *actor.Context[*kvpb.Survey], m *kvpb.Survey) error {
		seen := &kvpb.Surveyed{}
		for slot := m.GetFirst(); slot < slots.Count && len(seen.Slots) < int(m.GetMost()); slot++ {
			if b.mayHave(uint16(slot)) {
				seen.Slots = append(seen.Slots, slot)
			}
		}
		if m.GetMost() == 0 {
			for _, f := range b.keyCounts() {
				seen.Keys += f.keys
				seen.Partial = seen.Partial || f.unknown
			}
		}
		c.Reply(seen)
		return nil
	}))
	n.Expose(surveyName)
	return err
}

// surveyRetryPause is the pause between two tries to ask all nodes.
const surveyRetryPause = 10 * time.Millisecond

// surveyAll asks all nodes. While a node with slots does not answer, it retries for up to
// clientWait, since the slots may be moving.
func (s *server) surveyAll(m *kvpb.Survey) (all []*kvpb.Surveyed, fault string) {
	for end := time.Now().Add(clientWait); ; time.Sleep(surveyRetryPause) {
		all, fault = s.surveyOnce(m)
		if fault == "" || !time.Now().Before(end) {
			return all, fault
		}
	}
}

// surveyOnce asks all nodes once. It fails if the result would be incomplete: a slot has no primary
// or cannot be counted, or a node with slots does not answer.
func (s *server) surveyOnce(m *kvpb.Survey) (all []*kvpb.Surveyed, fault string) {
	t := s.backend.table()
	if t.covered < slots.Count {
		return nil, errNotCovered
	}
	var mu sync.Mutex
	var wait sync.WaitGroup
	for _, p := range t.nodes {
		wait.Go(func() {
			to := actor.RefOf[*kvpb.Survey](s.sys, &pa.PID{Address: p.address, Id: surveyName})
			seen, err := actor.Ask[*kvpb.Surveyed](context.Background(), to.With(m).Within(surveyTimeout))
			mu.Lock()
			defer mu.Unlock()
			switch {
			case seen.GetPartial():
				fault = errNotCovered
			case err == nil:
				all = append(all, seen)
			case len(p.spans) > 0:
				fault = errNotCovered
			}
		})
	}
	wait.Wait()
	return all, fault
}

// keyCounts lists this node's non-empty slots from first on. With -proxy it lists up to limit slots
// of the whole cluster, without counts, and some may be empty.
func (s *server) keyCounts(first uint16, limit int) (list []keyCount, fault string) {
	if !s.proxy {
		list = s.backend.keyCounts()
		at, _ := slices.BinarySearchFunc(list, first, func(f keyCount, slot uint16) int { return int(f.slot) - int(slot) })
		return list[at:], ""
	}
	limit = min(limit, slots.Count)
	all, fault := s.surveyAll(&kvpb.Survey{First: uint32(first), Most: uint32(limit)})
	found := map[uint32]bool{}
	for _, seen := range all {
		for _, slot := range seen.GetSlots() {
			found[slot] = true
		}
	}
	for _, slot := range slices.Sorted(maps.Keys(found)) {
		if len(list) < limit && slot < slots.Count {
			list = append(list, keyCount{slot: uint16(slot)})
		}
	}
	return list, fault
}

// count is how many keys this node has, or, with -proxy, all nodes.
func (s *server) count() (n int64, fault string) {
	if !s.proxy {
		for _, f := range s.backend.keyCounts() {
			if f.unknown {
				return 0, errNotCovered
			}
			n += f.keys
		}
		return n, ""
	}
	all, fault := s.surveyAll(&kvpb.Survey{})
	for _, seen := range all {
		n += seen.GetKeys()
	}
	return n, fault
}
