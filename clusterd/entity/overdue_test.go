package entity_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// wantOverdue checks the overdue work, oldest first, against one pattern each, and the warning.
func (u *user) wantOverdue(patterns ...string) {
	u.Helper()
	var lines []string
	for _, w := range entities.Of(u.System()).Overdue().Oldest {
		lines = append(lines, fmt.Sprintf("%s %s: %s", w.Name(), w.Describe(), w.Reason))
	}
	if !slices.EqualFunc(lines, patterns, func(line, p string) bool { return regexp.MustCompile(p).MatchString(line) }) {
		u.Fatalf("at %v: got the overdue work %q, want %q", time.Now().Format(time.TimeOnly), lines, patterns)
	}
	warnings := slices.DeleteFunc(health.Findings(u.System()), func(f health.Finding) bool { return f.Condition != health.WorkOverdue })
	equal(u, "warnings", len(warnings), min(len(patterns), 1))
}

// wantNoneOverdueFor lets time pass, during which no work may be overdue.
func (u *user) wantNoneOverdueFor(d time.Duration) {
	u.Helper()
	const step = 10 * time.Second
	for range d / step {
		advance(step)
		u.wantOverdue()
	}
}

// wantLookup matches the JSON of an account's contents.
func (s *shard) wantLookup(id, pattern string) {
	s.Helper()
	advance(0)
	e, _ := s.rt.Lookup(s.Context(), shardstate.Key{Kind: "typed:account", ID: id}, true)
	text, err := json.Marshal(e.Contents)
	if err != nil || !regexp.MustCompile(pattern).Match(text) {
		s.Errorf("lookup of %s: got %s, %v; want %s", id, text, err, pattern)
	}
}

// outage is a system that fails until it is repaired.
type outage struct{ repaired atomic.Bool }

func (o *outage) call() error {
	if o.repaired.Load() {
		return nil
	}
	return errBroken
}

func (o *outage) task() int {
	return attempts(func(*entity.Attempt) (string, error) { return "", o.call() })
}

func (o *outage) job(schedule string, opts ...entity.TaskOption) []entity.Handler {
	return append(program(), entity.Job("report", schedule, "UTC", func(*entity.Attempt, time.Time) error { return o.call() }, opts...))
}

// An earlier parser accepted values out of range, so a store may have such a schedule.
func TestInvalidStoredScheduleIsReportedUntilReplaced(t *testing.T) {
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) { add.Cron(c, "tick", "0 0-2 * * *", "UTC", 1) })
		advance(0)
		stored, _ := s.state.Get(shardstate.Key{Kind: "typed:account", ID: "ada"}).Timer("tick")
		s.plant(&durablepb.Change{Kind: "typed:account", Id: "ada", Timers: []*durablepb.Timer{{
			Name: "tick", Due: stored.Due, Seq: 1, Type: stored.Msg.Type,
			Data: shardstate.Marshal(&durablepb.Invocation{Request: []byte("1"), Schedule: &durablepb.Schedule{Cron: "0 24-2 * * *", Zone: "UTC"}}),
		}}})
		advance(48 * time.Hour)
		s.wantOverdue(`account/ada timer tick \(add\): retrying.*cron schedule "0 24-2 \* \* \*"`)
		s.wantBalance("ada", 0)

		s.do("ada", func(c *turn) { add.Cron(c, "tick", "0 0-2 * * *", "UTC", 1) })
		advance(3 * time.Hour)
		s.wantOverdue()
		s.wantBalance("ada", 2)
	})
}

func TestWorkIsOverdueUntilItsCauseIsFixed(t *testing.T) {
	for name, c := range map[string]struct {
		begin func(*shard, *outage)
		want  string
	}{
		"timer": {func(s *shard, o *outage) {
			s.do("ada", func(c *turn) { run.After(c, "renew", 0, script(func(*turn) error { return o.call() })) })
		}, `account/ada timer renew \(run\): retrying, 1\d attempts, next in \d+ s: broken`},
		"task": {func(s *shard, o *outage) { s.startEach("ada", o.task()) }, `ada task job \(work\): retrying, 2\d attempts, next in \d+ s: broken`},
		"job":  {func(s *shard, o *outage) { s.restart(0, o.job("1 0 * * *")...) }, `pando.job/report job run: retrying.*broken`},
		"job that is given up": {func(s *shard, o *outage) {
			s.restart(0, o.job("* * * * *", entity.GiveUpAfter(0))...)
		}, `report job run: waiting for its next run.*gave up.*broken`},
		"lost send": {func(s *shard, _ *outage) {
			stall[*durablepb.Delivery](s, 1000)
			s.do("ada", func(c *turn) { add.Send(c, "bob", 1) })
		}, `bob send .*shard 0 \(add\): waiting for a confirmation`},
		"refused send": {func(s *shard, _ *outage) {
			stall[*durablepb.Delivery](s, 1)
			s.do("ada", func(c *turn) { add.Send(c, "bob", 1) })
			s.set(func() { s.capacity.Full = true })
		}, `bob send from shard 0 \(add\): retrying.*disk`},
		"refused outcome": {func(s *shard, _ *outage) {
			s.startEach("ada", slowTask(time.Second))
			s.set(func() { s.capacity = entities.Capacity{Full: true, Critical: true, Unwritable: true} })
		}, `ada outcome job: retrying.*disk`},
		"unreadable entity": {func(s *shard, _ *outage) {
			s.do("ada", func(c *turn) { note.After(c, "renew", time.Minute, "") })
			advance(time.Second)
			s.set(func() { s.db.loadErr = errBroken })
		}, `ada load: retrying.*broken`},
	} {
		t.Run(name, func(t *testing.T) {
			onDatabase(t, func(s *shard) {
				o := new(outage)
				c.begin(s, o)
				s.wantNoneOverdueFor(10*time.Minute - time.Second)
				advance(150 * time.Second)
				s.wantOverdue(c.want)
				o.repaired.Store(true)
				s.set(func() { s.intercept, s.capacity, s.db.loadErr = nil, entities.Capacity{}, nil })
				advance(time.Minute)
				s.wantNoneOverdueFor(15 * time.Minute)
			})
		})
	}
}

func TestHealthyWorkIsNeverOverdue(t *testing.T) {
	const six = "a1 a2 a3 a4 a5 a6"
	long := entity.AttemptTimeout(time.Hour)
	longTurn := script(func(*turn) error { time.Sleep(20 * time.Minute); return nil })
	// failOnce returns a task whose first attempt in each account fails, and whose second takes d.
	failOnce := func(err error, d time.Duration) int {
		var failed [10]atomic.Bool
		return attempts(func(a *entity.Attempt) (string, error) {
			if !failed[a.ID[1]-'0'].Swap(true) {
				return "", err
			}
			return "", takeTime(a, d)
		})
	}
	for name, c := range map[string]struct {
		program []entity.Handler
		begin   func(*shard)
	}{
		"long attempt after a failure": {program(long), func(s *shard) { s.startEach("a1", failOnce(errBroken, 25*time.Minute)) }},
		"requested pause":              {program(), func(s *shard) { s.startEach("a1", failOnce(entity.RetryAfter(25*time.Minute, errBroken), 0)) }},
		"limit that advances":          {limited(1, entity.AttemptTimeout(5*time.Minute)), func(s *shard) { s.startEach(six, failOnce(errBroken, 4*time.Minute)) }},
		"limit with long attempts":     {limited(1, long), func(s *shard) { s.startEach("a1 a2", slowTask(14*time.Minute)) }},
		"pool that advances":           {program(entity.MaxConcurrent(1), entity.AttemptTimeout(5*time.Minute)), func(s *shard) { s.startEach(six, failOnce(errBroken, 4*time.Minute)) }},
		"pool with long attempts":      {program(entity.MaxConcurrent(1), long), func(s *shard) { s.startEach("a1 a2", slowTask(14*time.Minute)) }},
		"removed job":                  {new(outage).job("1 0 * * *"), func(s *shard) { s.restart(0, program()...) }},
		"long turn of a timer after a restart": {program(), func(s *shard) {
			s.do("ada", func(c *turn) { run.After(c, "renew", time.Second, longTurn) })
			s.restart(time.Minute, program()...)
		}},
		"long turn of a send": {program(), func(s *shard) {
			s.do("ada", func(c *turn) {
				run.Send(c, "bob", longTurn)
			})
		}},
		"sends that advance": {program(), func(s *shard) {
			slow := script(func(*turn) error { time.Sleep(9 * time.Second); return nil })
			s.do("ada", func(c *turn) {
				for range 150 {
					run.Send(c, "bob", slow)
				}
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			onShardWith(t, entity.Config{TurnTimeout: time.Hour}, c.program, func(s *shard) {
				c.begin(s)
				s.wantNoneOverdueFor(30 * time.Minute)
				equal(s, "unfinished tasks and sends", s.state.Usage().Tasks+s.state.Unconfirmed(), 0)
			})
		})
	}
}

func TestOverdueWorkIsFoundAgainAfterAMove(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
		s.startEach("a1 a2 a3", attempts(returnBroken))
		advance(12 * time.Minute)
		s.restart(0, limited(1)...)
		advance(2 * time.Minute)
		s.wantOverdue("a1 task")
		advance(10 * time.Minute)
		s.wantOverdue("a1 task", "pando.limit/account/work/a limit: waiting for .*2 tasks")
		s.do("a1", func(c *turn) { c.Cancel("job") })
		s.wantNoneOverdueFor(20 * time.Second)
	})
}

func TestLimitBehindARequestedPauseIsOverdue(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
		s.startEach("a1", attempts(func(*entity.Attempt) (string, error) { return "", entity.RetryAfter(time.Hour, errBroken) }))
		s.startEach("a2", attempts(returnPaid))
		advance(11 * time.Minute)
		s.wantOverdue(typed.LimitKind)
		s.do("a2", func(c *turn) { c.Cancel("job") })
		s.wantNoneOverdueFor(time.Minute)
	})
}

// The queue is so long that no task fails twice.
func TestPoolWhoseAttemptsAllFailIsOverdue(t *testing.T) {
	onShardWith(t, entity.Config{}, program(entity.MaxConcurrent(1), entity.AttemptTimeout(20*time.Second)), func(s *shard) {
		for i := range 50 {
			s.startEach(fmt.Sprint(i), attempts(awaitCancel))
		}
		s.wantLookup("49", `"waiting".*waiting for capacity under MaxConcurrent\(1\)`)
		advance(11 * time.Minute)
		s.wantOverdue("waiting for capacity.*deadline exceeded")
	})
}

func TestTaskWithoutHandlerIsOverdue(t *testing.T) {
	onShardWith(t, entity.Config{IgnoreMissingTypes: true}, program(), func(s *shard) {
		s.startEach("ada", attempts(returnBroken))
		s.restart(0, newBoard(nil, "").handlers...)
		advance(11 * time.Minute)
		s.wantOverdue("ada task job .*does not host kind")
	})
}

func TestLookupExplainsDelayedWork(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
		quota := entity.RetryAfter(40*time.Second, errors.New("429 quota exceeded"))
		s.startEach("a1 a2", attempts(func(*entity.Attempt) (string, error) { return "", quota }))
		s.do("ada", func(c *turn) { run.After(c, "renew", 0, failWith(errors.New(strings.Repeat("x", 1<<20)))) })
		advance(8 * 40 * time.Second)
		s.wantLookup("a1", `"status":"retrying".*"retrying, 9 attempts, next in 40 s: 429 quota exceeded"`)
		s.wantLookup("a2", `"status":"waiting".*waiting for a permit of the limit account/work/a, held by task job of account/a1"`)
		s.wantLookup("ada", `"renew".*retrying, \d+ attempts, next in \d+ s: x{512}\.\.\."`)

		s.do("ada", func(c *turn) { note.After(c, "renew", time.Hour, "") })
		s.wantLookup("ada", `"due":"[^"]*"}`)
		s.startEach("b1", attempts(awaitCancel))
		s.wantLookup("b1", `"status":"running","started":"[^"]*"}`)
	})
}

func TestBlockedBackfillIsOverdue(t *testing.T) {
	onDatabase(t, func(s *shard) {
		deployBoard(s, "").set("c1", card{Group: "slow"})
		b := deployBoard(s, "by-group")
		s.set(func() { s.capacity.Full = true })
		advance(11 * time.Minute)
		s.wantOverdue(`by-group/ backfill of shard 0: retrying.*"c1".*disk`)
		s.set(func() { s.capacity.Full = false })
		advance(time.Minute)
		s.wantOverdue()
		b.wantList("slow", "c1")
	})
}

func TestBackfillThatWaitsForOtherNodesIsOverdue(t *testing.T) {
	onOneOfManyShards(t, false, newBoard(nil, "by-group").handlers, func(s *shard) {
		advance(11 * time.Minute)
		s.wantOverdue("backfill of shard 0: waiting for all nodes to declare the index")
	})
}

// reminder sets a timer or makes a send, whose handling is refused during an outage.
type reminder struct {
	counter
	outage *outage
}

func (b *reminder) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	switch due := wrapperspb.String("due"); m.Value {
	case "timer":
		return c.After(0, "renew", due)
	case "send":
		return c.Send(actor.EntityRef[*wrapperspb.StringValue](c.System(), "counter", "bob"), due)
	case "send to an actor":
		ref, err := actor.ParseRef[*wrapperspb.StringValue](c.System(), c.ID())
		return errors.Join(err, c.Send(ref, due))
	}
	if b.outage.call() != nil {
		return durable.ErrFull
	}
	return nil
}

func TestWorkOfDurableBehaviorsIsOverdue(t *testing.T) {
	o := new(outage)
	kind := durable.NewKind("counter", func(string) durable.Behavior[*wrapperspb.StringValue] { return &reminder{outage: o} })
	durabletest.Run(t, func(k *durabletest.Kit) {
		u := &user{k, k}
		mailer := actor.Func(func(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error { return nil })
		ref, err := actor.Spawn(k.System(), "mailer", mailer)
		u.must(err)
		k.System().Proto().Root.Stop(ref.PID())
		for _, command := range []string{"timer", "send", "send to an actor"} {
			u.counter(ref.String()).Tell(wrapperspb.String(command))
			advance(time.Second)
		}
		advance(12 * time.Minute)
		u.wantOverdue("timer renew .*retrying", "counter/bob send from .*retrying", "mailer send .*retrying")
		o.repaired.Store(true)
		u.must(errOf(actor.Spawn(k.System(), "mailer", mailer)))
		advance(2 * time.Minute)
		u.wantOverdue()
	}, kind)
}
