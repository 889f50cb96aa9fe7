package typed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Projection is the handlers of a projection.
type Projection struct {
	Sources []string // sorted; see shardstate.Source
	Inputs  []Input
	// Wants reports whether an entry must be passed to Handle.
	Wants func(*durablepb.FeedEntry) bool
	// Handle handles an entry. With a sink, ctx is the one that Sink.CommitAll has passed to Apply.
	Handle func(ctx context.Context, sys *actor.System, build uint64, e *durablepb.FeedEntry) error
	// Sink is nil if delivery is at least once.
	Sink Sink
}

// Input is a type of event, or the states of a kind, for which a projection has a handler.
type Input struct {
	Kind    string
	Names   []string // the event's name and its aliases; for states, one empty name
	Version int      // of the states; 0 for an event
}

// IsState reports whether the input is the states of its kind.
func (in Input) IsState() bool { return in.Names[0] == "" }

// Sink stores the results of projections together with their offsets. It is safe for concurrent use.
type Sink interface {
	// Check returns an error if the sink's settings are invalid. It does no I/O.
	Check() error
	// Pool describes the sink's connection pool. Sinks that share one return equal identities.
	Pool() (identity any, connections int)
	// Offsets returns the offsets that are durably stored for some shards.
	Offsets(ctx context.Context, projection string, shards []int) (map[int]StoredOffset, error)
	// CommitAll makes the changes in one transaction, in order. It omits one, without calling its Apply, if
	// the stored offset is being changed or has another build or count of commits than From. It frees its
	// connection when ctx ends, even if Apply has not returned, and when Apply panics.
	CommitAll(ctx context.Context, projection string, changes []OffsetChange) error
}

// StoredOffset is a sink's offset for one shard. Both fields are nil if it has none.
type StoredOffset struct {
	Offset *durablepb.Offset
	Damage error // why it is unreadable
}

// OffsetChange replaces the offset of one shard, and writes the results of the records in between.
type OffsetChange struct {
	Shard int
	// StoreEpoch is the shardstate.State.Epoch in which the records were read.
	StoreEpoch int64
	From, To   *durablepb.Offset // From may be nil
	// Context is the parent of the context that Apply gets.
	Context context.Context
	Apply   func(tx context.Context) error
}

// SinkOf is a sink whose transactions have the type Tx.
type SinkOf[Tx context.Context] interface {
	Sink
	// Transaction converts the argument of OffsetChange.Apply.
	Transaction(context.Context) Tx
	SingleShardSink
}

// SingleShardSink has the released methods of entity.Sink that the runtime does not use.
type SingleShardSink interface {
	// Offset returns a stored offset, or nil.
	Offset(ctx context.Context, projection string, shard int) (*durablepb.Offset, error)
	// Commit is like CommitAll for one change. It returns [ErrConflict] if that is omitted.
	Commit(ctx context.Context, projection string, shard int, from, to *durablepb.Offset, apply func(tx context.Context) error) error
}

var (
	// ErrConflict means that no record has made a transaction fail, and that its offsets must be read again.
	ErrConflict = errors.New("the transaction conflicts with another")
	// ErrDeadlock is a conflict that smaller transactions make less likely.
	ErrDeadlock = fmt.Errorf("%w: deadlock", ErrConflict)
)

// ProjectionStatus describes a projection in several shards. entity.ProjectionStatus describes most fields.
type ProjectionStatus struct {
	Name                       string
	Behind                     uint64
	Lag                        time.Duration
	Building, Stopped, Dropped int
	Error                      string
	// Paused counts the shards that wait for the start of a rebuild. They also count as building or stopped.
	Paused int
	// Failing holds at most one record per shard, sorted by kind and id.
	Failing []FailingRecord
	// Missed describes what the results may lack. MissedRecently means that a recent deployment is the cause.
	Missed         []string
	MissedRecently bool
}

// FailingRecord is an event or a state at which a projection has stopped.
type FailingRecord struct {
	Kind, ID string // the kind's name is the declared one
	Event    string // empty for a state
	Number   uint64
	Crashed  bool   // it is not retried, because its process crashed each time
	Error    string // it may quote the record
}

// ProjectionTotals sums up the statuses of shards, by projection.
type ProjectionTotals map[string]ProjectionStatus

// Add adds the status of one shard.
func (t ProjectionTotals) Add(name string, shard *durablepb.ProjectionStatus) {
	s := t[name]
	s.Name, s.Behind, s.Lag, s.Error = name, s.Behind+shard.Behind, max(s.Lag, time.Duration(shard.Lag)), cmp.Or(s.Error, shard.Error)
	switch {
	case shard.Dropped:
		s.Dropped++
	case shard.Error != "":
		s.Stopped++
	case shard.Building:
		s.Building++
	}
	s.Missed = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Missed, shard.Missed))))
	s.MissedRecently = s.MissedRecently || shard.MissedRecently
	if shard.Paused {
		s.Paused++
	}
	if r := shard.Failing; r != nil {
		record := FailingRecord{DeclaredName(r.Kind), r.Id, r.Event, r.Number, shard.Crashed, shard.Error}
		i, _ := slices.BinarySearchFunc(s.Failing, record, func(a, b FailingRecord) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.ID, b.ID)) })
		s.Failing = slices.Insert(s.Failing, i, record)
	}
	t[name] = s
}

// Sorted returns the totals, sorted by name.
func (t ProjectionTotals) Sorted() []ProjectionStatus {
	return slices.SortedFunc(maps.Values(t), func(a, b ProjectionStatus) int { return cmp.Compare(a.Name, b.Name) })
}

// Methods of [ShardKind] that concern projections. All take a ProjectionRequest.
const (
	// ProjectionsQuery returns a Page with the name and the ProjectionStatus of each projection.
	ProjectionsQuery = "projections"
	// AwaitQuery returns a ProjectionProgress after at most caller.AwaitTime. It waits until the projection has
	// handled a number or, if a build is given, until the workers that preceded it can no longer write.
	AwaitQuery = "await"
	// ResetMethod begins a build, which is paused.
	ResetMethod = "reset"
	// ResumeMethod lets a paused build run.
	ResumeMethod = "resume"
	// DropMethod drops a projection. Its result is empty unless the shard knows that projection.
	DropMethod = "drop"
	// SkipMethod skips the failing record.
	SkipMethod = "skip-record"
	// RestartMethod restarts a stopped worker. Its result is empty unless there was one.
	RestartMethod = "restart-projection"
)
