package actor_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

func in(ref actor.Ref[any], f do) { ref.Tell(f) }

func TestWatch(t *testing.T) {
	tests := map[string]struct {
		watch func(c *actor.Context[any], other actor.Ref[any])
		stop  bool
		want  []string
	}{
		"stopped": {func(c *actor.Context[any], r actor.Ref[any]) { c.Watch(r) }, true, []string{"gone"}},
		"twice":   {func(c *actor.Context[any], r actor.Ref[any]) { c.Watch(r); c.Watch(r) }, true, []string{"gone"}},
		"alive":   {func(c *actor.Context[any], r actor.Ref[any]) { c.Watch(r) }, false, nil},
		"unwatched": {func(c *actor.Context[any], r actor.Ref[any]) {
			c.Watch(r)
			c.Unwatch(r)
		}, true, nil},
		"nobody": {func(c *actor.Context[any], _ actor.Ref[any]) {
			c.Watch(actor.RefOf[any](c.System(), c.System().Proto().NewLocalPID("nobody")))
		}, true, []string{"gone: " + actor.ErrNoActor.Error()}},
		"zero": {func(c *actor.Context[any], _ actor.Ref[any]) { c.Watch(actor.Ref[any]{}) }, true, []string{"gone: " + actor.ErrNoActor.Error()}},
		"entity": {func(c *actor.Context[any], _ actor.Ref[any]) {
			c.Watch(actor.EntityRef[any](c.System(), "room", "go"))
		}, true, nil},
		"child": {func(c *actor.Context[any], _ actor.Ref[any]) {
			kid, err := actor.Spawn(c, "kid", actor.Func(doer))
			if err != nil {
				panic(err)
			}
			c.Watch(kid)
			in(kid, func(k *actor.Context[any]) { k.Stop() })
		}, false, []string{"gone"}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, d := newSystem(t, actor.Config{}), &diary{}
				ref, other := spawnChronicler(t, sys, d), spawn(t, sys, "", doer)
				in(ref, func(c *actor.Context[any]) { test.watch(c, other) })
				synctest.Wait()
				if test.stop {
					if err := actor.Stop(t.Context(), other); err != nil {
						t.Fatal(err)
					}
				}
				synctest.Wait()
				d.want(t, append([]string{"started"}, test.want...)...)
			})
		})
	}
}

// TestRespawnInTerminated: the second Terminated that protoactor sends a watching
// parent must not be taken for the end of the new child of the same name.
func TestRespawnInTerminated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		spawnKid := func(c *actor.Context[any]) error {
			kid, err := actor.Spawn(c, "kid", actor.Func(doer))
			if err == nil {
				c.Watch(kid)
			}
			return err
		}
		ref := spawnB(t, sys, "parent", func() actor.Behavior[any] {
			return &chronicler{d: d, start: spawnKid,
				onGone: func(c *actor.Context[any], _ actor.Gone) error { return spawnKid(c) }}
		})
		synctest.Wait()
		kid := actor.RefOf[any](sys, sys.Proto().NewLocalPID("parent/kid"))
		for range 3 {
			in(kid, func(c *actor.Context[any]) { c.Stop() })
			synctest.Wait()
		}
		d.want(t, "started", "gone", "gone", "gone")
		if err := actor.Stop(t.Context(), ref); err != nil {
			t.Fatal(err)
		}
		_, err := actor.Ask[any](t.Context(), kid.With(1)) // stopped with its parent
		wantErr(t, err, actor.ErrNoActor)
	})
}

func TestTerminatedWhileWaitingForRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d, actor.WithSupervisor(actor.Backoff{Min: time.Hour}))
		other := spawn(t, sys, "", doer)
		in(ref, func(c *actor.Context[any]) { c.Watch(other) })
		ref.Tell(errBoom)
		synctest.Wait()
		if err := actor.Stop(t.Context(), other); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Hour)
		d.want(t, "started", "stopped: boom", "started", "gone")
	})
}

// A watcher with thousands of deferred terminations does not scan them for each new watch.
func TestWatchWithManyDeferredTerminations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		const many = 1000
		next := spawn(t, sys, "next", doer)
		allocs, ends := 0.0, 0
		ref := spawnB(t, sys, "", func() actor.Behavior[any] {
			return &chronicler{d: d, start: func(c *actor.Context[any]) error {
				allocs = testing.AllocsPerRun(1, func() { c.Watch(next); c.Unwatch(next) })
				return nil
			}, onGone: func(*actor.Context[any], actor.Gone) error { ends++; return nil }}
		}, actor.WithSupervisor(actor.Backoff{Min: time.Hour}))
		var all []actor.Ref[any]
		for range many {
			all = append(all, spawn(t, sys, "", doer))
		}
		in(ref, func(c *actor.Context[any]) {
			for _, other := range all {
				c.Watch(other)
			}
		})
		ref.Tell(errBoom)
		synctest.Wait()
		for _, other := range all {
			if err := actor.Stop(t.Context(), other); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		if ends != many {
			t.Errorf("heard of %d ends, want %d", ends, many)
		}
		if !raceDetector && allocs > many/4 {
			t.Errorf("a watch beside %d ends allocates %v times", many, allocs)
		}
	})
}

func TestNodeRemovedIsTerminated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{Address: "10.0.0.1:1"}), &diary{}
		sys.Proto().ProcessRegistry.RegisterAddressResolver(func(*pa.PID) (pa.Process, bool) { return &node{}, true })
		ref := spawnChronicler(t, sys, d)
		far, err := actor.ParseRef[any](sys, "pando://local@10.0.0.2:1/x#1f")
		if err != nil {
			t.Fatal(err)
		}
		in(ref, func(c *actor.Context[any]) { c.Watch(far) })
		synctest.Wait()
		p, _ := sys.Proto().ProcessRegistry.GetLocal(ref.PID().Id)
		for range 2 {
			p.SendSystemMessage(ref.PID(), &pa.Terminated{Who: pa.NewPID("10.0.0.2:1", "x"), Why: pa.TerminatedReason_AddressTerminated})
		}
		synctest.Wait()
		d.want(t, "started", "gone: "+actor.ErrNodeRemoved.Error())
	})
}

// node stands for the process behind another node's actors.
type node struct {
	user []any
}

func (n *node) SendUserMessage(_ *pa.PID, msg any) { n.user = append(n.user, msg) }
func (n *node) SendSystemMessage(*pa.PID, any)     {}
func (n *node) Stop(*pa.PID)                       {}

func TestLifecycleMessagesCannotBeForged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		dead := collect(sys)
		ref := spawnB(t, sys, "x", func() actor.Behavior[string] { return &strict{d} })
		for _, msg := range []any{&pa.Started{}, &pa.Stopped{}, &pa.Restarting{}, &pa.Terminated{Who: ref.PID()}} {
			sys.Proto().Root.Send(ref.PID(), msg)
		}
		sys.ServiceHandle().Deliver("x", nil, &pa.Terminated{Who: ref.PID()})
		sys.ServiceHandle().Deliver("x", nil, &pa.Stop{})
		ref.Tell("alive")
		synctest.Wait()
		d.want(t, "started", "alive")
		for _, l := range dead.list() {
			if !errors.Is(l.Reason, actor.ErrMessageType) {
				t.Errorf("dead letter %T: %v, want ErrMessageType", l.Message, l.Reason)
			}
		}
		if n := len(dead.list()); n != 6 {
			t.Errorf("%d dead letters, want 6", n)
		}
	})
}

type strict struct{ d *diary }

func (b *strict) Started(*actor.Context[string]) error { b.d.add("started"); return nil }
func (b *strict) Receive(_ *actor.Context[string], m string) error {
	b.d.add(m)
	return nil
}

// TestTerminatedWhileChildrenEnd: a restart waits for the children, and what ends
// meanwhile is told to the new behavior, once, also if that one watches it again.
func TestTerminatedWhileChildrenEnd(t *testing.T) {
	tests := map[string]struct {
		again func(c *actor.Context[any], other actor.Ref[any])
		want  []string
	}{
		"told":      {func(*actor.Context[any], actor.Ref[any]) {}, []string{"gone"}},
		"watched":   {func(c *actor.Context[any], r actor.Ref[any]) { c.Watch(r) }, []string{"gone"}},
		"unwatched": {func(c *actor.Context[any], r actor.Ref[any]) { c.Unwatch(r) }, nil},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, d := newSystem(t, actor.Config{}), &diary{}
				other, release, starts := spawn(t, sys, "", doer), make(chan struct{}), 0
				ref := spawnB(t, sys, "", func() actor.Behavior[any] {
					return &chronicler{d: d, start: func(c *actor.Context[any]) error {
						if starts++; starts > 1 {
							test.again(c, other)
							return nil
						}
						c.Watch(other)
						c.Watch(spawnB(t, c, "kid", func() actor.Behavior[int] { return &lingerer{release: release} }))
						return nil
					}}
				})
				ref.Tell(errBoom)
				time.Sleep(time.Second)
				if err := actor.Stop(t.Context(), other); err != nil {
					t.Error(err)
				}
				time.Sleep(time.Second)
				close(release)
				time.Sleep(time.Second)
				d.want(t, append([]string{"started", "stopped: boom", "started"}, test.want...)...)
			})
		})
	}
}

// TestWatchersLeaveNothingBehind at an actor that outlives them.
func TestWatchersLeaveNothingBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		other := spawn(t, sys, "", doer)
		for range 10 {
			in(spawn(t, sys, "", doer), func(c *actor.Context[any]) { c.Watch(other); c.Stop() })
			sys.Proto().Root.Spawn(actor.CellFunc(func(c pa.Context) {
				if _, ok := c.Message().(*pa.Started); ok {
					c.Watch(other.PID())
					c.Stop(c.Self())
				}
			}))
		}
		synctest.Wait()
		if n := actor.Watchers(other); n != 0 {
			t.Errorf("%d watchers that are gone are kept", n)
		}
	})
}

// TestRespawnBeforeTerminated: a parent that stops a child and spawns the next of the
// same name at once hears of the first one's end later. The next one stays its child,
// and is not taken for gone.
func TestRespawnBeforeTerminated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d, kid := newSystem(t, actor.Config{}), &diary{}, &diary{}
		ref, kids := spawnChronicler(t, sys, d), make(chan actor.Ref[any], 1)
		respawn := func(c *actor.Context[any]) {
			for range 2 {
				next := spawnB(t, c, "kid", func() actor.Behavior[any] { return &chronicler{d: kid} })
				c.Watch(next)
				if len(kids) == 0 {
					kids <- next
					if err := actor.Stop(t.Context(), next); err != nil {
						t.Error(err)
					}
				}
			}
		}
		in(ref, respawn)
		time.Sleep(time.Second) // on one processor a spare has to stand in for the parent
		d.want(t, "started")
		kid.want(t, "started", "stopped", "started")
		if err := actor.Stop(t.Context(), ref); err != nil {
			t.Error(err)
		}
		d.want(t, "stopped")
		kid.want(t, "stopped")
	})
}

// dawdler takes its time to stop.
type dawdler struct{ until chan struct{} }

func (*dawdler) Receive(c *actor.Context[any], m any) error { return doer(c, m) }

func (d *dawdler) Stopped(*actor.Context[any], error) { <-d.until }

// TestWatchOfSuccessor: who watches an actor that has the name of another, whose last
// words are not yet said, is told of the end of the one that it watches now.
func TestWatchOfSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d, until := newSystem(t, actor.Config{}), &diary{}, make(chan struct{})
		watcher := spawnChronicler(t, sys, d)
		old := spawnB(t, sys, "name", func() actor.Behavior[any] { return &dawdler{until} })
		in(watcher, func(c *actor.Context[any]) { c.Watch(old) })
		synctest.Wait()
		in(old, func(c *actor.Context[any]) { c.Stop() })
		synctest.Wait()
		next := spawn(t, sys, "name", doer)
		in(watcher, func(c *actor.Context[any]) { c.Watch(next) })
		time.Sleep(time.Second) // on one processor a spare has to stand in for the dawdler
		close(until)
		synctest.Wait()
		d.want(t, "started")
		in(next, func(c *actor.Context[any]) { c.Stop() })
		synctest.Wait()
		d.want(t, "gone")
	})
}
