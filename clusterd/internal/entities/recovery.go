package entities

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// This file connects the runtime to package contain.

func (rt *Runtime) initContainment() {
	rt.process = contain.NewProcess(rt.sys)
	cfg := contain.Config{Processes: rt.process, Log: rt.log, Now: rt.caller.Now, Stopping: rt.attempts.isClosed}
	if rt.host.hosted {
		cfg.MaxCrashes = rt.host.maxCrashes
	}
	rt.containment = contain.NewNode(cfg)
	health.Register(rt.sys, rt.fatalWorkFindings)
	health.Register(rt.sys, rt.abandonedFindings)
}

func newRecovery(r *run, n *notes, posted *workQueue) *contain.Recovery {
	created := time.UnixMilli(int64(r.rt.backend.Generation())).UnixNano()
	return r.rt.containment.NewRecovery(r.ctx, contain.Shard{Created: created, Update: n.update, Writable: n.writable, IsParked: r.shard.isParked, After: posted.after})
}

func (s *shard) isParked(id string) (parked bool) {
	if state := s.rt.backend.State(s.index); state != nil && id != "" {
		_, _, parked = state.NextSends(shardstate.Key{ID: id}, 0, 1, 0)
	}
	return parked
}

func (rt *Runtime) abandonedFindings() []health.Finding {
	var list []string
	for handler, n := range rt.containment.Abandoned() { // order: firstFew sorts
		list = append(list, fmt.Sprintf("%d of %s", n, handler))
	}
	if list == nil {
		return nil
	}
	return []health.Finding{{
		Condition: health.HandlersAbandoned, Text: "calls have ignored their deadline and are still running: " + firstFew(list),
		Remedy: "make the handler pass its context to whatever it waits for, and deploy it; a restart of the node ends these calls",
	}}
}

// fatalWorkFindings names the stopped work of the shards that this node serves.
func (rt *Runtime) fatalWorkFindings() (findings []health.Finding) {
	var ended, parked []string
	for r := range rt.recoveries {
		e, p := r.Stopped()
		ended, parked = append(ended, e...), append(parked, p...)
	}
	add := func(work []string, result, remedy string) {
		if len(work) > 0 {
			findings = append(findings, health.Finding{
				Condition: health.WorkFatal, Text: "work that crashed its process each time it ran " + result + ": " + firstFew(withoutIDs(work)),
				Remedy: "find the entity in the log and the cause in the last output of the crashed processes, deploy a fix, and " + remedy,
			})
		}
	}
	add(ended, "has ended with an unknown outcome", "start the task again if it is still needed; this problem is listed for an hour")
	add(parked, "is parked", "run pandoctl retry ID with the ID that pandoctl parked shows; or drop the work with pandoctl discard ID")
	return findings
}

// withoutIDs cuts the IDs off texts of describeWork, which shards also store.
func withoutIDs(texts []string) (cut []string) {
	for _, text := range texts {
		before, _, _ := strings.Cut(text, ` of "`)
		cut = append(cut, before)
	}
	return cut
}

// recoveries yields the recovery of each run that has not ended.
func (rt *Runtime) recoveries(yield func(*contain.Recovery) bool) {
	for s := range rt.spawnedShards {
		if r := s.recovery.Load(); r != nil && !r.Ended() && !yield(r) {
			return
		}
	}
}

// firstFew sorts a list, and returns a text of bounded length for it.
func firstFew(list []string) string {
	const few = 5
	slices.Sort(list)
	if len(list) > few {
		return fmt.Sprintf("%s and %d more", strings.Join(list[:few], ", "), len(list)-few)
	}
	return strings.Join(list, ", ")
}
