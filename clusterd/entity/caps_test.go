package entity_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/testsupport/smallcaps"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const smallCap = 10

func onSmallShard(t *testing.T, handlers []entity.Handler, test func(*shard)) {
	(&shard{shardCap: smallCap}).runTest(t, handlers, test)
}

const smallShards = 4

// onSmallShards runs a test on one node of the embedded backend.
func onSmallShards(t *testing.T, test func(*cluster), kinds ...durable.AnyKind) {
	onCluster(t, 1, func(int) clusterd.Config {
		backend := durable.Host(durable.Config{Store: new(store.Memory), Shards: smallShards, Expect: 1}, kinds...)
		return nodeWith(entity.Host(smallcaps.Backend{Installer: backend.(entity.Backend), Cap: smallCap}, program()...))
	}, test)
}

func inSmallShard(shard int) string { return typed.ShardEntity(shard, smallShards) }

func (c *cluster) awaitCount(what string, n *atomic.Int32, want int32) {
	c.Helper()
	for deadline := time.Now().Add(5 * time.Minute); n.Load() < want && time.Now().Before(deadline); {
		advance(time.Second)
	}
	equal(c, what, n.Load(), want)
}

// steps returns a request for a task of a second, whose outcome starts width more, down to a depth.
func steps(depth, width int, finished *atomic.Int32) int {
	task := taskScript{attempt: func(a *entity.Attempt) (string, error) { finished.Add(1); return "done", takeTime(a, time.Second) }}
	if depth > 1 {
		next := steps(depth-1, width, finished)
		task.done = func(c *turn) error {
			for range width {
				work.Start(c, "", next)
			}
			return nil
		}
	}
	return taskScripts.add(task)
}

func startsTask(request int) int {
	return script(func(c *turn) error { work.Start(c, "", request); return nil })
}

func sendsTo(id string, n, request int) int {
	return script(func(c *turn) error {
		for range n {
			run.Send(c, id, request)
		}
		return nil
	})
}

func TestWorkflowsFinishInFullShard(t *testing.T) {
	for name, c := range map[string]struct {
		handlers     []entity.Handler
		depth, width int
		want         int32
		inMemory     bool
	}{
		"two steps":       {program(), 2, 1, 2, false},
		"capped timers":   {program(), 2, 1, 2, true},
		"fan-out":         {program(), 3, 2, 7, false},
		"limited":         {limited(2), 3, 1, 3, false},
		"limited fan-out": {limited(2), 3, 2, 7, false},
	} {
		t.Run(name, func(t *testing.T) {
			(&shard{shardCap: smallCap, inMemory: c.inMemory}).runTest(t, c.handlers, func(s *shard) {
				var finished atomic.Int32
				start := startsTask(steps(c.depth, c.width, &finished))
				for i := range smallCap {
					s.must(run.Call(s.Context(), s, fmt.Sprint("a", i), start))
					advance(0)
				}
				s.want(run.Call(s.soon(), s, "another", start), retryable, "the shard has too many")
				advance(time.Hour)
				equal(s, "tasks that have run", finished.Load(), smallCap*c.want)
				equal(s, "timers and sends left", s.state.TimerCount()+s.state.Unconfirmed(), 0)
			})
		})
	}
}

// The outcomes queue behind the sends that the cap refuses.
func TestSendsThatStartTasksFinishInFullShard(t *testing.T) {
	onSmallShard(t, program(), func(s *shard) {
		var finished atomic.Int32
		start := startsTask(steps(1, 0, &finished))
		s.must(run.Call(s.Context(), s, "ada", sendsTo("bob", 5, sendsTo("worker", 8, start))))
		advance(time.Hour)
		equal(s, "tasks that have run", finished.Load(), 40)
		equal(s, "timers and sends left", s.state.TimerCount()+s.state.Unconfirmed(), 0)
	})
}

func TestTimersWaitOnceTheReserveIsUsed(t *testing.T) {
	const timers = 10 * smallCap
	setTimers := func(s *shard, request int) {
		for i := range timers {
			s.do(fmt.Sprint(i), func(c *turn) { run.After(c, "t", time.Second, request) })
		}
		s.pauseCommits() // uncommitted turns count too
		advance(2 * time.Second)
		s.resumeCommits()
		advance(5 * time.Minute)
	}
	onSmallShard(t, program(entity.AttemptTimeout(time.Hour)), func(s *shard) {
		setTimers(s, startsTask(slowTask(6*time.Minute)))
		equal(s, "tasks", s.state.Usage().Tasks, 2*smallCap)
		advance(time.Hour)
		for i := range timers {
			s.wantNotes(fmt.Sprint(i), "done")
		}
	})
	onSmallShard(t, program(), func(s *shard) {
		stall[*durablepb.Delivery](s, 1000)
		setTimers(s, script(func(c *turn) error { add.Send(c, "ada", 1); return nil }))
		equal(s, "sends", s.state.Unconfirmed(), 2*smallCap)
		stall[*durablepb.Delivery](s, 0)
		advance(time.Hour)
		s.wantBalance("ada", timers)
	})
}

func TestJobRunsInFullShard(t *testing.T) {
	var runs atomic.Int32
	job := entity.Job("report", "* * * * *", "UTC", func(*entity.Attempt, time.Time) error { runs.Add(1); return nil })
	onSmallShard(t, append(program(), job), func(s *shard) {
		s.startEach("0 1 2 3 4 5 6 7 8 9", attempts(returnBroken))
		advance(3 * time.Minute)
		equal(s, "runs", runs.Load(), 3)
	})
}

// A loop of sends fills the outbox as far as it may, with sends that each need two updates of an index.
func TestFullOutboxUpdatesIndex(t *testing.T) {
	b := newBoard(nil, "cards")
	onSmallShard(t, append(program(), b.handlers...), func(s *shard) {
		b.user = &s.user
		b.set("a", card{Group: "0"})
		var loop int
		loop = script(func(c *turn) error {
			c.State.Balance++
			b.write.Send(c, "a", card{Group: fmt.Sprint(c.State.Balance)})
			if c.State.Balance < 100 {
				run.Send(c, c.ID, loop)
			}
			return nil
		})
		s.set(func() { s.intercept = func(m message) bool { return m.id == "a" } })
		s.must(run.Call(s.Context(), s, "ada", loop))
		advance(time.Minute)
		s.set(func() { s.intercept = nil })
		advance(time.Hour)
		b.wantList("99", "")
		b.wantList("100", "a")
	})
}

func TestFullShardsThatSendToEachOtherFinish(t *testing.T) {
	for name, c := range map[string]struct {
		routes         [][]int // of shards
		batches, width int
	}{
		"two shards":    {[][]int{{0, 1, 0, 1}, {1, 0, 1, 0}}, 1, 1},
		"fan-out":       {[][]int{{0, 1, 0}, {1, 0, 1}}, 1, 3},
		"fed by others": {[][]int{{2, 0, 1, 0}, {3, 1, 0, 1}}, 12, 1},
	} {
		t.Run(name, func(t *testing.T) {
			onSmallShards(t, func(k *cluster) {
				var arrived atomic.Int32
				open := time.Now().Add(30 * time.Second) // until then, the outboxes fill
				for _, route := range c.routes {
					idAt := func(hop int) string { return fmt.Sprintf("{%s}%d", inSmallShard(route[hop]), hop) }
					last, count := len(route)-1, script(func(*turn) error { arrived.Add(1); return nil })
					lastHop := scripts.get(sendsTo(idAt(last), c.width, count))
					next := script(func(t *turn) error { time.Sleep(time.Until(open)); return lastHop(t) })
					for hop := last - 1; hop > 1; hop-- {
						next = sendsTo(idAt(hop), 1, next)
					}
					for i := range c.batches {
						k.do(idAt(0), func(t *turn) { run.After(t, fmt.Sprint(i), time.Second, sendsTo(idAt(1), smallCap, next)) })
					}
				}
				k.awaitCount("sends that have arrived", &arrived, int32(len(c.routes)*c.batches*smallCap*c.width))
				k.wantParked(0)
			})
		})
	}
}

// relay is a behavior whose message is the number of the next stage.
type relay struct {
	state   wrapperspb.Int64Value
	arrived *atomic.Int32
}

func (r *relay) State() proto.Message { return &r.state }

func (r *relay) Receive(c *durable.Context, stage *wrapperspb.Int32Value) (err error) {
	next := wrapperspb.Int32(stage.Value + 1)
	switch r.state.Value++; stage.Value {
	case 0: // fills the outbox
		for i := 0; i < smallCap && err == nil; i++ {
			err = c.Send(relayRef(c.System(), c.ID()), next)
		}
	case 1, 4:
		err = c.Send(relayRef(c.System(), inSmallShard(0)), next)
	case 2, 3: // fills the timers, and replaces each
		err = c.At(time.Now().Add(5*time.Second), fmt.Sprint(r.state.Value), next)
	default:
		r.arrived.Add(1)
	}
	return err
}

func relayRef(sys *actor.System, id string) actor.Ref[*wrapperspb.Int32Value] {
	return actor.EntityRef[*wrapperspb.Int32Value](sys, "relay", id)
}

func TestBehaviorsFinishInFullShards(t *testing.T) {
	var arrived atomic.Int32
	onSmallShards(t, func(c *cluster) {
		for shard := range smallShards {
			relayRef(c.System(), inSmallShard(shard)).Tell(wrapperspb.Int32(0))
			advance(0)
		}
		c.awaitCount("messages that have arrived", &arrived, smallShards*smallCap)
	}, durable.NewKind("relay", func(string) durable.Behavior[*wrapperspb.Int32Value] { return &relay{arrived: &arrived} }))
}
