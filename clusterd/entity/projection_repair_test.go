package entity_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/store"
)

// reportOperator repairs the projection report.
type reportOperator struct{ *user }

func (o reportOperator) caller() *caller.Caller { return caller.Of(o.System()) }

// expect checks that a failure contains a text, or that there is none if the text is empty.
func (o reportOperator) expect(failure *durablepb.Outcome, text string) {
	o.Helper()
	if (failure == nil) != (text == "") || !strings.Contains(failure.GetText(), text) {
		o.Fatalf("got the failure %v, want %q", failure, text)
	}
}

// failing returns the only failing record, once the projection has had time to reach it.
func (o reportOperator) failing() typed.FailingRecord {
	o.Helper()
	advance(10 * time.Second)
	all, failure := o.caller().Projections(o.Context())
	if o.expect(failure, ""); len(all) != 1 || len(all[0].Failing) != 1 {
		o.Fatalf("got %+v, want one failing record", all)
	}
	return all[0].Failing[0]
}

func (o reportOperator) skip(r typed.FailingRecord) *durablepb.Outcome {
	return o.caller().SkipRecord(o.Context(), "report", r.Kind, r.ID, r.Number)
}

func (o reportOperator) retry(wantShards int) {
	o.Helper()
	shards, failure := o.caller().RetryProjection(o.Context(), "report")
	o.expect(failure, "")
	equal(o, "retried shards", shards, wantShards)
}

func TestOperatorSkipsOnlyTheFailingEvent(t *testing.T) {
	for _, name := range []string{"feed", "history", "feed with sink", "history with sink"} {
		t.Run(name, func(t *testing.T) {
			j, sink := newJournal(entity.KeepFullHistory()), new(memorySink)
			sink.broken.Store(true)
			handlers := j.with(report.Handle(sink.events(j)))
			if strings.HasSuffix(name, "sink") {
				handlers = sink.project(j)
			}
			onJournal(t, j.with(), func(s *shard, u *user) {
				if strings.HasPrefix(name, "feed") {
					s.restart(0, handlers...)
				}
				j.write(u, "ada", "a", "bad", "b", "bad", "c")
				advance(10 * time.Second)
				s.restart(0, handlers...)
				o := reportOperator{u}
				first := o.failing()
				equal(s, "record", first.Kind+" "+first.ID+" "+first.Event, "journal ada wrote")
				o.expect(o.skip(typed.FailingRecord{Kind: "journal", ID: "ada", Number: first.Number + 1}), "another record")
				o.expect(o.skip(typed.FailingRecord{Kind: "journal", ID: "bob", Number: first.Number}), "another record")
				o.expect(o.skip(typed.FailingRecord{Kind: "account", ID: "ada", Number: first.Number}), "another record")
				o.expect(o.skip(typed.FailingRecord{Kind: "journal"}), "entity id")
				o.expect(o.skip(first), "")
				second := o.failing()
				o.expect(o.skip(first), "another record")
				o.expect(o.skip(second), "")
				sink.want(u, "a b c")
				o.expect(o.skip(second), "has not stopped")
				advance(2 * time.Second)
				u.wantFindings("")
				equal(s, "stored skips", len(s.state.Feed().Cursors[0].Skips), 0)
			})
		})
	}
}

func TestSkipSurvivesARestartButNotARebuild(t *testing.T) {
	j, sink := newJournal(entity.KeepFullHistory()), new(memorySink)
	sink.broken.Store(true)
	onJournal(t, sink.project(j), func(s *shard, u *user) {
		o := reportOperator{u}
		j.write(u, "ada", "a", "bad")
		o.expect(o.skip(o.failing()), "")
		s.restart(0, sink.project(j)...) // before the offset is stored
		sink.want(u, "a")
		sink.broken.Store(false)
		s.must(report.Rebuild(s.soon(), s, entity.RebuildOptions{Clear: sink.clear}))
		sink.want(u, "a bad")
	})
}

func TestSkippedStateReturnsWithItsNextChange(t *testing.T) {
	for _, building := range []bool{false, true} {
		j, sink := newJournal(), new(memorySink)
		handlers := j.with(entity.ProjectInto(sink, report, entity.OnState(j.kind, func(tx *memoryTx, e entity.Record[*account]) error {
			if e.Value.Balance < 5 {
				return errBroken
			}
			tx.texts = append(tx.texts, fmt.Sprint(e.ID, "=", e.Value.Balance))
			return nil
		})))
		onJournal(t, j.with(), func(s *shard, u *user) {
			if !building {
				s.restart(0, handlers...)
			}
			j.write(u, "ada")
			s.restart(0, handlers...)
			o := reportOperator{u}
			ada := o.failing()
			for range 3 {
				j.write(u, "bob")
				j.write(u, "ada")
			}
			advance(time.Minute)
			o.expect(o.skip(ada), "") // the changes have not renamed the record
			o.expect(o.skip(o.failing()), "")
			sink.want(u, "")
			j.write(u, "ada")
			sink.want(u, "ada=5")
		})
	}
}

func TestOperatorRetriesStoppedProjection(t *testing.T) {
	j, r := newJournal(), new(recorder)
	r.broken.Store(true)
	onJournal(t, j.with(report.Handle(r.events(j))), func(s *shard, u *user) {
		o := reportOperator{u}
		j.write(u, "ada", "a", "bad")
		advance(0)
		r.broken.Store(false)
		o.retry(1)
		advance(0)
		equal(s, "results", r.String(), "a bad")
		o.retry(0)
		_, failure := o.caller().RetryProjection(s.Context(), "typo")
		o.expect(failure, "no projection of this name")
	})
}

func TestOperatorRebuildsInTwoSteps(t *testing.T) {
	j, r := newJournal(entity.KeepHistory(5)), new(recorder)
	onCluster(t, 1, func(int) clusterd.Config { return hostOn(new(store.Memory), j.with(report.Handle(r.events(j)))) }, func(c *cluster) {
		o, ctx := reportOperator{&c.user}, c.Context()
		j.write(o.user, "ada", "a")
		r.want(o.user, "a")
		o.expect(o.caller().StartRebuild(ctx, "report"), "no rebuild has paused")
		o.expect(o.caller().PauseForRebuild(ctx, "report", false), "does not keep all its events")

		interrupted := shardstate.Marshal(&durablepb.ProjectionRequest{Name: "report", Build: 1, AcceptPartial: true})
		outcome := o.caller().Call(ctx, caller.Request{Kind: typed.ShardKind, ID: typed.ShardEntity(0, 2), Method: typed.ResetMethod, Data: interrupted})
		equal(o, "status", outcome.Status, durablepb.Outcome_OK)
		o.expect(o.caller().StartRebuild(ctx, "report"), "only some shards")

		o.expect(o.caller().PauseForRebuild(ctx, "report", true), "")
		j.write(o.user, "ada", "b")
		advance(time.Second)
		equal(o, "results during the pause", r.String(), "a")
		o.must(r.clear(ctx))
		o.expect(o.caller().StartRebuild(ctx, "report"), "")
		r.want(o.user, "a b")
	})
}
