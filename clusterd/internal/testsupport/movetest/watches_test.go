package movetest

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding"
)

// mortal starts an actor that tells the entity its last words and stops, at its first message.
func (s *stage) mortal(node int) actor.Ref[note] {
	entity := s.entityFrom(node)
	return spawn(s.Kit, node, 1, func(c *actor.Context[note], _ note) { entity.Tell("last"); c.Stop() })
}

func watching(who *actor.Ref[note]) func(*scripted, *actor.Context[any]) {
	return func(_ *scripted, c *actor.Context[any]) { c.Watch(who) }
}

func TestWatchContinues(t *testing.T) {
	var peer actor.Ref[note]
	for name, tt := range map[string]struct {
		started func(*scripted, *actor.Context[any])
		want    string
	}{
		"set once": {nil, "terminated:<nil>@8"},
		"renewed":  {watching(&peer), "terminated:<nil>@8"},
		"canceled": {afterEvent(func(_ *scripted, c *actor.Context[any]) { c.Unwatch(peer) }), ""},
	} {
		t.Run(name, func(t *testing.T) {
			inMoveAndRestart(t, func(t *testing.T, event func(*stage)) {
				runScript(t, script{tt.started, steps{"watch": watching(&peer)}}, func(s *stage) {
					peer = spawn(s.Kit, 1, 1, func(c *actor.Context[note], _ note) { c.Stop() })
					s.tell("watch")
					s.sleepUntil(time.Second)
					event(s)
					s.sleepUntil(8 * time.Second)
					peer.Tell(note{})
					s.want(tt.want)
				})
			})
		})
	}
}

func TestQueuedTerminatedMovesBehindTheMailbox(t *testing.T) {
	var peer actor.Ref[note]
	for name, tt := range map[string]struct {
		started func(*scripted, *actor.Context[any])
		busy    time.Duration
		node    int
	}{
		"remote":   {nil, 900 * time.Millisecond, 1},
		"local":    {nil, 900 * time.Millisecond, 3},
		"renewed":  {watching(&peer), 900 * time.Millisecond, 1},
		"detached": {nil, 3 * time.Second, 1},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, script{tt.started, steps{"watch": watching(&peer), "busy": sleeping(tt.busy)}}, func(s *stage) {
				peer = s.mortal(tt.node)
				s.tell("watch", "busy")
				s.sleepUntil(100 * time.Millisecond)
				peer.Tell(note{})
				s.sleepUntil(200 * time.Millisecond)
				s.move()
				s.want("last terminated:<nil>")
			})
		})
	}
}

// stopping tells an actor to stop when the entity has taken its snapshot.
type stopping struct {
	scripted
	peer *actor.Ref[note]
}

func (b *stopping) Stopped(*actor.Context[any], error) {
	b.peer.Tell(note{})
	time.Sleep(100 * time.Millisecond)
}

func TestActorThatStopsDuringTheMoveIsReportedOnce(t *testing.T) {
	var peer actor.Ref[note]
	runStage(t, func(s *stage) actor.Behavior[any] {
		return &stopping{scripted{steps: steps{"watch": watching(&peer)}, stage: s}, &peer}
	}, func(s *stage) {
		peer = s.mortal(1)
		s.tell("watch")
		s.sleepUntil(time.Second)
		s.move()
		s.want("last terminated:actor:_no_such_actor")
	})
}

func TestWatchOfAnActorOnTheLeavingNodeEnds(t *testing.T) {
	var peer actor.Ref[note]
	runScript(t, script{steps: steps{"watch": watching(&peer)}}, func(s *stage) {
		peer = s.mortal(3)
		s.tell("watch")
		s.sleepUntil(time.Second)
		s.move()
		s.sleepUntil(20 * time.Second)
		s.mu.Lock()
		defer s.mu.Unlock()
		if len(s.reports) != 1 {
			s.T.Errorf("got %q, want one Terminated", s.reports)
		}
	})
}

func TestWatchOfAChildEndsWithTheInstance(t *testing.T) {
	inMoveAndRestart(t, func(t *testing.T, event func(*stage)) {
		runScript(t, script{steps: steps{"spawn": func(_ *scripted, c *actor.Context[any]) {
			child, _ := actor.Spawn(c, "", actor.Func(func(*actor.Context[int], int) error { return nil }))
			c.Watch(child)
		}}}, func(s *stage) {
			s.tell("spawn")
			s.sleepUntil(time.Second)
			event(s)
			s.want("")
		})
	})
}

// The moved mailbox fills the queue, which must not keep the entity from resuming.
func TestFullQueueDoesNotStopTimersAndWatches(t *testing.T) {
	var peer actor.Ref[note]
	runScript(t, script{
		started: afterEvent(sleeping(100 * time.Millisecond)),
		steps: steps{"busy": sleeping(900 * time.Millisecond), "set": func(_ *scripted, c *actor.Context[any]) {
			c.Watch(peer)
			c.After(5*time.Second, "tick")
		}},
	}, func(s *stage) {
		peer = spawn(s.Kit, 1, 1, func(c *actor.Context[note], _ note) { c.Stop() })
		for _, m := range []string{"set", "busy", "queued"} {
			s.tell(m)
			time.Sleep(50 * time.Millisecond)
		}
		s.move()
		s.sleepUntil(8 * time.Second)
		peer.Tell(note{})
		s.want("queued tick@5 terminated:<nil>@8")
	}, sharding.MaxQueue(1))
}
