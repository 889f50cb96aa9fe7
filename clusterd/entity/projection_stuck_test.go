package entity_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// projectAfter returns a program whose projection records each event once before has succeeded for it.
func (m *memorySink) projectAfter(j journal, exactlyOnce bool, before func(context.Context, string) error) []entity.Handler {
	if exactlyOnce {
		return j.with(entity.ProjectInto(m, report, entity.OnEvent(j.wrote, func(tx *memoryTx, e entity.Record[string]) error {
			tx.texts = append(tx.texts, e.Value)
			return before(tx, e.Value)
		})))
	}
	return j.with(report.Handle(entity.OnEvent(j.wrote, func(a *entity.Attempt, e entity.Record[string]) error {
		if err := before(a, e.Value); err != nil {
			return err
		}
		return m.add(e.Value)
	})))
}

func TestHungProjectionHandlerIsAbandoned(t *testing.T) {
	for _, remedy := range []string{"wait", "retry", "skip", "rebuild"} {
		for _, exactlyOnce := range []bool{false, true} {
			t.Run(fmt.Sprint(remedy, ",sink=", exactlyOnce), func(t *testing.T) {
				j, sink := newJournal(entity.KeepFullHistory()), new(memorySink)
				onJournal(t, j.with(), func(s *shard, u *user) {
					var hung atomic.Bool
					stuck, release := context.WithCancel(s.Context())
					defer release()
					s.restart(0, sink.projectAfter(j, exactlyOnce, func(_ context.Context, text string) error {
						if text == "bad" && !hung.Swap(true) {
							<-stuck.Done()
							return errBroken
						}
						return nil
					})...)
					j.write(u, "ada", "a", "bad", "c")
					advance(2 * time.Minute)
					u.wantStopped("ignored its deadline")
					u.wantAlert(health.HandlersAbandoned, "1 of projection report")
					o, want := reportOperator{u}, "a bad c"
					switch remedy {
					case "wait":
						advance(time.Hour)
					case "retry":
						o.retry(1)
					case "skip":
						o.expect(o.skip(o.failing()), "")
						want = "a c"
					case "rebuild":
						s.must(report.Rebuild(s.soon(), s, entity.RebuildOptions{Clear: sink.clear}))
					}
					sink.want(u, want)
					release()
					u.wantFindings("")
				})
			})
		}
	}
}

func TestSlowProjectionHandlerRunsOnce(t *testing.T) {
	for exactlyOnce, needs := range map[bool]time.Duration{false: 20 * time.Minute, true: 50 * time.Second} {
		j, sink := newJournal(), new(memorySink)
		onJournal(t, sink.projectAfter(j, exactlyOnce, func(context.Context, string) error { time.Sleep(needs); return nil }), func(_ *shard, u *user) {
			j.write(u, "ada", "a", "b", "c")
			advance(5 * needs)
			sink.want(u, "a b c")
			u.wantFindings("")
		})
	}
}

func TestFatalEventStopsItsProjection(t *testing.T) {
	for _, remedy := range []string{"retry", "skip"} {
		for _, exactlyOnce := range []bool{false, true} {
			t.Run(fmt.Sprint(remedy, ",sink=", exactlyOnce), func(t *testing.T) {
				j, sink := newJournal(), new(memorySink)
				onJournal(t, j.with(), func(s *shard, u *user) {
					var crashing, fixed atomic.Bool
					handlers := sink.projectAfter(j, exactlyOnce, func(ctx context.Context, text string) error {
						if text == "bad" && !fixed.Load() {
							crashing.Store(true)
							<-ctx.Done()
						}
						return ctx.Err()
					})
					s.restart(0, handlers...)
					j.write(u, "ada", append(numbers(600), "bad", "last")...) // beyond the first batches
					crashes := 0
					for range 400 {
						if advance(300 * time.Millisecond); crashing.Swap(false) && crashes < 12 { // before the offset is stored
							crashes++
							s.restart(0, handlers...)
						}
					}
					equal(s, "crashes", crashes, 5)
					advance(2 * time.Hour)
					s.restart(0, handlers...)
					j.write(u, "bob") // the shard keeps serving
					o, want := reportOperator{u}, append(numbers(600), "last")
					record := o.failing()
					equal(s, "stopped without another crash", record.Crashed && !crashing.Load(), true)
					u.wantAlert(health.WorkFatal, "has stopped at 1 record whose handler crashed")
					if remedy == "skip" {
						o.expect(o.skip(record), "")
					} else {
						fixed.Store(true)
						o.retry(1)
						want = append(want, "bad")
					}
					s.must(report.WaitAll(s.soon(), s))
					got := slices.Sorted(strings.FieldsSeq(sink.String()))
					if slices.Sort(want); !exactlyOnce {
						got = slices.Compact(got)
					}
					equal(s, "results", fmt.Sprint(got), fmt.Sprint(want))
					u.wantFindings("")
				})
			})
		}
	}
}

func TestMovesDoNotStopAProjection(t *testing.T) {
	j, sink := newJournal(), new(memorySink)
	onJournal(t, sink.projectAfter(j, true, func(ctx context.Context, _ string) error { return takeTime(ctx, 30*time.Second) }), func(s *shard, u *user) {
		j.write(u, "ada", "a")
		for range 12 {
			advance(20 * time.Second)
			s.move()
		}
		sink.want(u, "a")
	})
}
