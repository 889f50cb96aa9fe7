package pgimport

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Report counts what was copied and verified, and what was left behind.
type Report struct {
	// AlreadyCopied is true if the schema had exactly this data before.
	AlreadyCopied bool `json:"already_copied"`
	Shards        int  `json:"shards"`
	// UncertainShards may lack acknowledged writes; see Config.AcceptLoss.
	UncertainShards int `json:"uncertain_shards,omitempty"`

	States      int      `json:"states"`
	Items       int      `json:"map_items"`
	Timers      int      `json:"timers"`
	Tasks       int      `json:"tasks"`
	Sends       int      `json:"sends"`
	Parked      int      `json:"parked_sends"`
	Keys        int      `json:"idempotency_keys"`
	RequestIDs  int      `json:"request_ids"`
	History     int      `json:"history_events"`
	Feed        int      `json:"feed_records"`
	Projections []string `json:"projections,omitempty"`

	// MissingOffsets has, for each projection with a sink, the number of shards whose offsets are not in the
	// target schema. They are lost, unless the sink uses another schema or database.
	MissingOffsets map[string]int `json:"missing_sink_offsets,omitempty"`

	// LeftKinds has the number of entities of each kind of package durable.
	LeftKinds map[string]int `json:"kinds_left_behind,omitempty"`
	// LeftSends is the number of their undelivered sends.
	LeftSends int `json:"sends_left_behind,omitempty"`
	// LeftStores names the stores of other services.
	LeftStores []string `json:"stores_left_behind,omitempty"`
}

// removeUntyped removes the data of package durable from a shard, and counts it.
func (r *Report) removeUntyped(s *durablepb.Shard) {
	s.Kinds = slices.DeleteFunc(s.Kinds, func(k *durablepb.Kind) bool {
		untyped := !shardstate.IsTyped(k.Name)
		if untyped && len(k.Entities) > 0 {
			r.LeftKinds[k.Name] += len(k.Entities)
		}
		return untyped
	})
	all := len(s.Sends)
	s.Sends = slices.DeleteFunc(s.Sends, func(m *durablepb.Send) bool { return !shardstate.IsTyped(m.Kind) && !isParked(m) })
	r.LeftSends += all - len(s.Sends)
	for _, from := range s.Received {
		from.Last = slices.DeleteFunc(from.Last, func(c *durablepb.Confirmed) bool { return !shardstate.IsTyped(c.Kind) })
	}
	if l := s.Ledger; l != nil {
		l.Keys = slices.DeleteFunc(l.Keys, func(k *durablepb.Receipt) bool { return !shardstate.IsTyped(k.Target.GetKind()) })
	}
}

func isParked(m *durablepb.Send) bool { return shardstate.Key{Kind: m.Kind, ID: m.Id}.IsParked() }

func (r *Report) countTasks(kinds []*durablepb.Kind) {
	for _, kind := range kinds {
		for _, e := range kind.Entities {
			r.Tasks += countFunc(e.Timers, func(t *durablepb.Timer) bool { return strings.HasPrefix(t.Name, shardstate.TaskPrefix) })
		}
	}
}

// setTotals takes the rows of all shards so far, which include the tasks and parked sends.
func (r *Report) setTotals(total pgstore.RowCounts) {
	r.States, r.Items, r.Timers, r.Sends = total.Entities, total.Items, total.Timers-r.Tasks, total.Outbox-r.Parked
	r.Keys, r.RequestIDs, r.History, r.Feed = total.Keys, total.Calls, total.History, total.Feed
}

func (r *Report) countResident(s *durablepb.Shard) {
	r.countTasks(s.Kinds)
	r.Parked += countFunc(s.Sends, isParked)
	for _, cursor := range s.FeedState.GetCursors() {
		if i, found := slices.BinarySearch(r.Projections, cursor.Name); !found && cursor.Mode != durablepb.Cursor_DROPPED {
			r.Projections = slices.Insert(r.Projections, i, cursor.Name)
		}
	}
}

func countFunc[T any](list []T, matches func(T) bool) (n int) {
	for _, v := range list {
		if matches(v) {
			n++
		}
	}
	return n
}
