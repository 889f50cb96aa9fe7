package projection

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// recordError is a failure that one record has caused. An operator may skip that record.
type recordError struct {
	record *durablepb.RecordName
	covers uint64   // see feedItem
	end    position // see feedItem
	cause  error
}

// failed blames the item for an error.
func (i feedItem) failed(cause error) error { return &recordError{i.name(), i.covers, i.end, cause} }

func (e *recordError) Error() string { return describeRecord(e.record) + ": " + e.cause.Error() }
func (e *recordError) Unwrap() error { return e.cause }

// skip stores the skip in the cursor, so that it holds on any primary and whatever offset a sink has.
func (f *Feed) skip(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	if failure := f.checkHosted(r.Name); failure != nil {
		return failure
	}
	w, failing := f.stoppedWorker(r.Name)
	switch {
	case failing == nil:
		return typed.BadCall(errors.New("the projection has not stopped at a record in this entity's shard"))
	case failing.record.Kind != r.Skip.GetKind() || failing.record.Id != r.Skip.GetId() || failing.record.Number != r.Skip.GetNumber():
		return typed.BadCall(fmt.Errorf("the projection has stopped at another record: %s", describeRecord(failing.record)))
	}
	record := failing.record
	t.EditCursors = func(feed *durablepb.FeedState) {
		if c := shardstate.CursorOf(feed, r.Name); c.Offset.GetBuild() == w.cursor.Offset.GetBuild() { // a rebuild may have come first
			shardstate.AddSkip(c, &durablepb.RecordName{Kind: record.Kind, Id: record.Id, Event: record.Event, Number: failing.covers})
			c.Coverage.HasSkipped = true
			f.restartWorker(c)
		}
	}
	t.AfterCommit = append(t.AfterCommit, func() {
		w.forgive(failing)
		f.host.cfg.Log.Warn("projection skips a record at an operator's request", "projection", r.Name, "shard", w.shard, "record", describeRecord(record))
	})
	return typed.OK(nil)
}

func (f *Feed) retry(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	if failure := f.checkHosted(r.Name); failure != nil {
		return failure
	}
	w, failing := f.stoppedWorker(r.Name)
	if w == nil {
		return typed.OK(nil)
	}
	w.forgive(failing)
	t.EditCursors = func(feed *durablepb.FeedState) { f.restartWorker(shardstate.CursorOf(feed, r.Name)) }
	return typed.OK([]byte(r.Name))
}

// stoppedWorker returns a projection's worker if its last step has failed, and the failing record, if any.
func (f *Feed) stoppedWorker(name string) (*projector, *recordError) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if w := f.workers[name]; w != nil && w.failure != "" {
		return w, w.failing
	}
	return nil, nil
}

// restartWorker cancels a cursor's worker. Once the pending state is proposed, a successor continues from the same
// offset. Only the actor calls it.
func (f *Feed) restartWorker(c *durablepb.Cursor) {
	f.mu.Lock()
	defer f.mu.Unlock()
	w := f.workers[c.Name]
	w.cancel()
	shardstate.SetOffset(c, w.offset)
}
