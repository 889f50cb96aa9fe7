package actor_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

var (
	shapeSeeds = flag.Uint64("seeds", 20, "how many seeds TestRandomizedScenarios plays")
	shapeFirst = flag.Uint64("first", 0, "the first seed of TestRandomizedScenarios")
)

// TestRandomizedScenarios draws mailboxes, dispatchers, middleware, supervisors and routers at random, and
// lets several senders make the actors do all that a Context offers, without waiting in between.
// Each message is handled once or is a dead letter, in its sender's order. Hooks run in order,
// each watch is told once, each ask ends, all comes to rest, and Close ends at any moment.
// A seed fixes the draws, but not which goroutine gets which.
func TestRandomizedScenarios(t *testing.T) {
	for seed := *shapeFirst; seed < *shapeFirst+*shapeSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { playShapes(t, seed) })
		})
	}
}

// shapes is what one seed has made and seen. Subjects and chores are under mu too.
type shapes struct {
	t      *testing.T
	sys    *actor.System
	levels int  // of urgency, 1 or 2
	goexit bool // behaviors may end their goroutine, which Inline's senders and protoactor's mailbox do not survive

	mu      sync.Mutex
	rng     *rand.Rand
	calm    bool // nothing fails and nothing new begins
	closing bool
	actors  []*subject
	named   map[string]*subject // by ref
	targets []actor.Ref[*chore] // actors, routers and adapters; a router whose name ends in "all" copies messages
	chores  []*chore
	log     []string
}

// subject is an actor over all its behaviors.
type subject struct {
	name    string
	ref     actor.Ref[*chore]
	running *life           // between Started and Stopped
	last    map[[3]int]int  // the latest chore by sender, target and level
	watches map[string]bool // by ref
}

// chore is a message.
type chore struct {
	id, sender, target, level int
	of                        *life       // set a timer or began work for it; nil for others' messages
	copies, moved, stashed    bool        // a router may copy it; it was forwarded; it was stashed
	timer                     actor.Timer // that repeats it
	asked, answered           bool
	ends                      int // handled, refused or a dead letter
}

// life is one behavior.
type life struct {
	*shapes
	*subject
	began bool
	owed  int // results of timers, Go and AskThen that are still to come
}

func playShapes(t *testing.T, seed uint64) {
	w := &shapes{t: t, rng: rand.New(rand.NewPCG(seed, 5)), levels: 1 + int(seed%2), goexit: seed%3 == 0, named: map[string]*subject{}}
	w.sys = newSystem(t, actor.Config{Small: true, Dispatcher: w.dispatcher()})
	w.sys.Subscribe(func(e any) {
		if l, ok := e.(*actor.DeadLetter); ok {
			if j, ok := l.Message.(*chore); ok {
				w.note(func() { j.ends++ }, "chore %d is a dead letter: %v", j.id, l.Reason)
			}
		}
	})
	w.enter(actor.RefOf[*chore](w.sys, w.sys.Proto().NewLocalPID("nobody")), nil)
	for range 3 {
		w.spawn(w.sys)
	}
	var senders, waits sync.WaitGroup
	for i := range 3 {
		senders.Go(func() {
			for range 100 {
				w.step(i, &waits)
			}
		})
	}
	if w.draw(3) == 0 {
		time.Sleep(20 * w.pause())
	} else {
		senders.Wait()
		w.rest()
	}
	w.note(func() { w.closing = true }, "close")
	if err := w.sys.Close(soon(t)); err != nil {
		t.Error(err)
	}
	w.note(func() {
		for _, s := range w.actors {
			w.check(s.running == nil, "%s runs after Close", s.name)
		}
	}, "closed")
	senders.Wait()
	waits.Wait()
	time.Sleep(time.Minute)
	w.note(func() {
		for _, j := range w.chores {
			w.check(j.ends == 1 || j.copies && j.ends > 0, "chore %d ended %d times", j.id, j.ends)
		}
	}, "end")
	if t.Failed() {
		t.Log(strings.Join(w.log, "\n"))
	}
}

// note logs a line, and calls f under the lock.
func (w *shapes) note(f func(), format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.log = append(w.log, time.Now().Format("04:05.000 ")+fmt.Sprintf(format, args...))
	if f != nil {
		f()
	}
}

func (w *shapes) check(ok bool, format string, args ...any) {
	if !ok {
		w.t.Errorf(format, args...)
		w.log = append(w.log, "WRONG: "+fmt.Sprintf(format, args...))
	}
}

// draw is below n; once all is calm, it is n-1, which stands for the harmless choice.
func (w *shapes) draw(n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.calm {
		return n - 1
	}
	return w.rng.IntN(n)
}

func oneOf[T any](w *shapes, all ...T) T { return all[w.draw(len(all))] }

func (w *shapes) pause() time.Duration {
	return oneOf[time.Duration](w, 0, 1, 2, 5, 20) * time.Millisecond
}

func (w *shapes) target() (int, actor.Ref[*chore]) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := len(w.targets) - 1 - w.rng.IntN(min(len(w.targets), 8))
	return i, w.targets[i]
}

func (w *shapes) chore(sender int) (*chore, actor.Ref[*chore]) {
	i, to := w.target()
	w.mu.Lock()
	defer w.mu.Unlock()
	j := &chore{id: len(w.chores), sender: sender, target: i, level: w.rng.IntN(w.levels), copies: strings.HasSuffix(to.String(), "all")}
	w.chores = append(w.chores, j)
	return j, to
}

func (w *shapes) dispatcher() pa.Dispatcher {
	switch w.draw(6) {
	case 0:
		return pa.NewDefaultDispatcher(1 + w.draw(3))
	case 1:
		p := mailbox.NewPool(1, 1+w.draw(3))
		w.t.Cleanup(func() { p.Close() })
		return p
	case 2:
		if !w.goexit {
			return new(mailbox.Inline)
		}
	}
	return nil
}

func (w *shapes) options() (opts []actor.SpawnOption) {
	level := func(m any) int {
		if j, ok := m.(*chore); ok {
			return j.level
		}
		return 1
	}
	box := w.draw(12)
	switch box {
	case 0, 1, 2, 3:
		opts = append(opts, actor.WithMailbox(mailbox.Bounded(1+w.draw(4), mailbox.Policy(box))))
	case 4:
		opts = append(opts, actor.WithMailbox(mailbox.StablePriority(2, level)))
	case 5:
		opts = append(opts, actor.WithMailbox(mailbox.StablePriorityFunc(func(a, b any) bool { return level(a) < level(b) })))
	case 6:
		if !w.goexit {
			opts = append(opts, actor.WithMailbox(pa.Unbounded()))
		}
	}
	switch w.draw(10) {
	case 0:
		opts = append(opts, actor.WithReceiverMiddleware(func(next pa.ReceiverFunc) pa.ReceiverFunc { return next }))
	case 1:
		opts = append(opts, actor.WithContextDecorator(func(next pa.ContextDecoratorFunc) pa.ContextDecoratorFunc { return next }))
	case 2:
		opts = append(opts, actor.WithSenderMiddleware(func(next pa.SenderFunc) pa.SenderFunc { return next }),
			actor.WithSpawnMiddleware(func(next pa.SpawnFunc) pa.SpawnFunc { return next }))
	case 3:
		opts = append(opts, actor.WithOnInit(func(c pa.Context) { w.spawnUntyped(c, "first", w.options()) }))
	case 4:
		opts = append(opts, actor.WithDispatcher(pa.NewDefaultDispatcher(1)))
	case 5:
		decide := func(any) pa.Directive {
			return oneOf(w, pa.ResumeDirective, pa.StopDirective, pa.EscalateDirective, pa.RestartDirective)
		}
		opts = append(opts, actor.WithStrategy(oneOf(w, pa.NewOneForOneStrategy(9, time.Second, decide), pa.NewAllForOneStrategy(9, time.Second, decide))))
	}
	return append(opts, actor.WithSupervisor(actor.SupervisorFunc(func(f actor.Fault) actor.Decision {
		d := oneOf(w, actor.Resume(), actor.Resume(), actor.Escalate(), actor.Escalate(), actor.Restart(w.pause()), actor.Restart(w.pause()).ForAll(),
			oneOf(w, actor.StopIt(), actor.StopIt().ForAll(), actor.Resume()), actor.Backoff{Limit: 5, Escalate: true}.Decide(f))
		w.note(nil, "%s: %v: decision %v", f.Ref, f.Err, d)
		return d
	})))
}

// spawn starts an actor, a pool, a group or an adapter.
func (w *shapes) spawn(in actor.Spawner) {
	opts := w.options()
	var name string
	w.note(func() { name = fmt.Sprint("a", len(w.log)) }, "spawn")
	routing := w.draw(6)
	routed := name + map[bool]string{true: "all"}[routing > 3]
	r := []actor.Routing[*chore]{actor.RoundRobin[*chore], actor.Random[*chore], actor.SmallestMailbox[*chore],
		actor.ConsistentHash(func(j *chore) string { return fmt.Sprint(j.id) }), actor.Broadcast[*chore], actor.ScatterGather[*chore](time.Second)}[routing]
	var ref actor.Ref[*chore]
	var err error
	w.mu.Lock()
	kind := w.rng.IntN(10)
	var others []actor.Ref[*chore]
	for _, s := range w.actors[max(0, len(w.actors)-3):] {
		others = append(others, s.ref)
	}
	w.mu.Unlock()
	switch {
	case kind == 0:
		ref, err = actor.Pool(in, routed, 2, func() actor.Behavior[*chore] { return &life{shapes: w} }, r, opts...)
	case kind == 1:
		ref, err = actor.Group(in, routed, others, r, opts...)
	case kind == 2 && len(others) > 0:
		if ref = actor.Adapt(others[0], func(j *chore) *chore { return j }); ref.IsZero() {
			return
		}
	case kind < 5:
		var under pa.SpawnerContext = w.sys.Proto().Root
		if c, ok := in.(*actor.Context[*chore]); ok {
			under = c.Proto()
		}
		w.spawnUntyped(under, name, opts)
		return
	default:
		ref, err = actor.Spawn(in, oneOf(w, "", name), func() actor.Behavior[*chore] {
			if w.draw(30) == 0 {
				panic(errBoom)
			}
			return &life{shapes: w}
		}, opts...)
	}
	w.enter(ref, err)
}

func (w *shapes) spawnUntyped(in pa.SpawnerContext, name string, opts []actor.SpawnOption) {
	pid, err := in.SpawnNamed(actor.CellProps(func() pa.Actor { return untyped{&life{shapes: w}} }, opts...), name)
	w.enter(actor.RefOf[*chore](w.sys, pid), err)
}

func (w *shapes) enter(ref actor.Ref[*chore], err error) {
	if err == nil {
		w.note(func() { w.targets = append(w.targets, ref) }, "%v is spawned", ref)
	}
}

// step is one thing that a sender does.
func (w *shapes) step(sender int, waits *sync.WaitGroup) {
	switch op := w.draw(40); {
	case op < 2:
		w.spawn(w.sys)
	case op == 2:
		_, who := w.target()
		w.note(nil, "stop %v", who)
		oneOf(w, w.sys.Proto().Root.Stop, w.sys.Proto().Root.Poison, func(*pa.PID) {
			waits.Go(func() {
				if err := actor.Stop(soon(w.t), who); err != nil && !errors.Is(err, actor.ErrUnfinished) {
					w.t.Error(err)
				}
			})
		})(who.PID())
	case op < 10:
		time.Sleep(w.pause())
	case op < 15:
		j, to := w.chore(sender)
		ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond+w.pause())
		defer cancel()
		if err := to.Send(ctx, j); err != nil {
			w.note(func() { j.ends++ }, "chore %d is refused: %v", j.id, err)
		}
	case op < 30:
		j, to := w.chore(sender)
		w.note(func() { j.asked = true }, "ask %v chore %d", to, j.id)
		e := to.With(j)
		if !w.goexit { // Goexit at a stashed message costs the acknowledgement of the one that unstashed it
			e = oneOf(w, e, e.Ack())
		}
		f := actor.AskFuture[any](context.Background(), e)
		waits.Go(func() {
			got, err := f.Result()
			w.note(func() {
				id, ok := got.(int)
				w.check(!ok || id == j.id, "chore %d got the answer to %d", j.id, id)
				j.answered = true
				j.copies = j.copies || w.closing && j.ends == 0 && errors.Is(err, actor.ErrStopped)
				if j.copies && j.ends == 0 { // a closed system does not send a question
					j.ends++
				}
			}, "chore %d answered: %v", j.id, err)
		})
	default:
		j, to := w.chore(sender)
		w.note(nil, "tell %v chore %d", to, j.id)
		to.Tell(j)
	}
}

// rest ends all failures. Then whoever lives answers, and nothing is outstanding.
func (w *shapes) rest() {
	w.note(func() { w.calm = true }, "calm")
	time.Sleep(time.Minute)
	living := actor.Registered(w.sys)
	var all []*subject
	w.note(func() { all = w.actors }, "rest")
	for _, s := range all {
		if !living[s.ref.PID().Id] {
			continue
		}
		_, err := actor.Ask[int](soon(w.t), s.ref.With(&chore{id: -1, moved: true}))
		if errors.Is(err, actor.ErrMailboxFull) { // its receive timeout may have the only place at this instant
			time.Sleep(time.Microsecond)
			_, err = actor.Ask[int](soon(w.t), s.ref.With(&chore{id: -1, moved: true}))
		}
		if err != nil {
			w.t.Errorf("%s lives and does not answer: %v", s.name, err)
		}
	}
	time.Sleep(time.Minute)
	w.note(func() {
		for _, j := range w.chores {
			w.check(!j.asked || j.answered, "the ask of chore %d has not ended", j.id)
			w.check(j.ends > 0, "chore %d is still on its way", j.id)
		}
		for _, s := range w.actors {
			w.check(living[s.ref.PID().Id] == (s.running != nil), "%s: registered and running differ", s.name)
			w.check(s.running == nil || s.running.owed == 0, "%s misses a result", s.name)
			for _, o := range w.actors {
				w.check(s.running == nil || o.running != nil || !s.watches[o.ref.String()], "%s has not heard of the end of %s", s.name, o.name)
			}
		}
	}, "rested")
}

// trouble fails in one of the ways, once in n times.
func (l *life) trouble(n int) error {
	switch l.draw(3 * n) {
	case 0:
		return errBoom
	case 1:
		panic(errBoom)
	case 2:
		if l.goexit {
			runtime.Goexit()
		}
	}
	return nil
}

func (l *life) begin(self actor.Ref[*chore]) {
	l.note(func() {
		if l.subject = l.named[self.String()]; l.subject == nil {
			l.subject = &subject{name: self.PID().Id, ref: self, last: map[[3]int]int{}, watches: map[string]bool{}}
			l.named[self.String()], l.actors = l.subject, append(l.actors, l.subject)
		}
		l.check(l.running == nil && !l.began, "%s is started twice", l.name)
		l.running, l.began = l, true
	}, "%v started", self)
}

func (l *life) end() {
	if !l.began {
		return // stopped while it was being spawned
	}
	l.note(func() {
		l.check(l.running == l, "%s is stopped twice", l.name)
		l.running = nil
	}, "%s stopped", l.name)
}

// take checks a chore's order; stash tells that it is put off.
func (l *life) take(j *chore, stash bool) (stashed bool) {
	l.note(func() {
		l.check(l.running == l && (j.of == nil || j.of == l), "%s: chore %d reaches the wrong behavior", l.name, j.id)
		key := [3]int{j.sender, j.target, j.level}
		if !j.moved && !j.stashed && j.of == nil {
			l.check(j.id >= l.last[key], "%s: chore %d comes after %d", l.name, j.id, l.last[key])
			l.last[key] = j.id
		}
		if j.of != nil {
			l.owed--
			j.timer.Stop()
		} else if stashed = stash && !j.stashed; stashed {
			j.stashed = true
		} else {
			j.ends++
		}
	}, "%s takes chore %d", l.name, j.id)
	return stashed
}

// result is a message that the behavior owes itself.
func (l *life) result() *chore {
	l.note(func() { l.owed++ }, "%s expects a result", l.name)
	return &chore{id: -2, of: l}
}

func (l *life) Started(c *actor.Context[*chore]) error {
	l.begin(c.Self())
	if l.draw(4) == 0 {
		l.act(c)
	}
	return l.trouble(20)
}

func (l *life) Stopped(c *actor.Context[*chore], _ error) {
	if !actor.Registered(l.sys)[c.Self().PID().Id] { // no restart
		l.note(func() {
			for _, s := range l.actors {
				l.check(s.running == nil || !strings.HasPrefix(s.name, c.Self().PID().Id+"/"), "%s outlives its parent", s.name)
			}
		}, "%v ends", c.Self())
	}
	time.Sleep(oneOf(l.shapes, l.pause(), 0, 0))
	l.end()
	_ = l.trouble(20)
}

func (l *life) Terminated(c *actor.Context[*chore], who actor.Gone) error {
	l.note(func() {
		l.check(l.running == l, "%s hears of an end while it does not run", l.name)
		l.check(l.watches[who.Ref], "%s hears of %s, which it does not watch", l.name, who.Ref)
		delete(l.watches, who.Ref)
	}, "%s hears of %s", l.name, who.Ref)
	if l.draw(4) == 0 {
		l.act(c)
	}
	return l.trouble(10)
}

func (l *life) Receive(c *actor.Context[*chore], j *chore) error {
	if l.take(j, l.draw(6) == 0) {
		return c.Stash()
	}
	l.act(c)
	if err := l.trouble(20); err != nil || j.of != nil {
		return err
	}
	switch _, to := l.target(); l.draw(10) {
	case 0:
		r := c.Replier()
		time.AfterFunc(l.pause(), func() { r.Reply(j.id) })
	case 1:
		l.note(func() {
			j.ends, j.moved, j.copies = j.ends-1, true, j.copies || strings.HasSuffix(to.String(), "all")
		}, "%s forwards chore %d to %v", l.name, j.id, to)
		c.Forward(to)
	default:
		c.Reply(j.id)
	}
	return nil
}

// act is one thing that a behavior does beside answering.
func (l *life) act(c *actor.Context[*chore]) {
	l.mu.Lock()
	other := l.actors[len(l.actors)-1-l.rng.IntN(min(len(l.actors), 8))].ref
	l.mu.Unlock()
	switch l.draw(24) {
	case 0, 1, 2:
		l.spawn(c)
	case 3, 4, 5:
		// A restart ends the watches of children.
		if id, own := other.PID().Id, c.Self().PID().Id; !strings.HasPrefix(id, own+"/") {
			l.note(func() { l.watches[other.String()] = true }, "%s watches %v", l.name, other)
			c.Watch(other)
		}
	case 6:
		l.note(func() { delete(l.watches, other.String()) }, "%s unwatches %v", l.name, other)
		c.Unwatch(other)
	case 7:
		c.After(l.pause(), l.result())
	case 8:
		j, d := l.result(), l.pause()
		actor.Go(c, func(context.Context) (int, error) { time.Sleep(d); return 0, l.trouble(5) }, func(int, error) *chore { return j })
	case 9:
		j := l.result()
		q, to := l.chore(-1)
		q.moved = true
		actor.AskThen(c, to.With(q), l.pause(), func(any, error) *chore { return j })
	case 10:
		time.Sleep(l.pause())
	case 11:
		if l.draw(3) == 0 {
			l.note(nil, "%s stops itself", l.name)
			c.Stop()
		}
	case 12:
		c.After(l.pause(), &chore{id: -3, of: &life{}}).Stop()
	case 13:
		if kids := c.Proto().Children(); len(kids) > 0 {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_ = actor.Stop(ctx, actor.RefOf[any](l.sys, kids[0]))
		}
	case 14:
		j := l.result()
		j.timer = oneOf(l.shapes, c.Idle, c.Every)(time.Millisecond+l.pause(), j)
	case 15:
		_, to := l.target()
		oneOf(l.shapes, actor.AddRoutee[*chore], actor.RemoveRoutee[*chore])(to, other)
	default:
		c.Unstash()
	}
}

// untyped is a life as a protoactor actor.
type untyped struct{ *life }

func (u untyped) Receive(c pa.Context) {
	switch j := c.Message().(type) {
	case *pa.Started:
		u.begin(actor.RefOf[*chore](u.sys, c.Self()))
		c.SetReceiveTimeout(oneOf(u.shapes, time.Second, 0))
	case *pa.Restarting, *pa.Stopped:
		u.end()
		u.began = false // one that is stopped while it restarts hears both
	case *chore:
		if u.take(j, u.draw(10) == 0) {
			c.Stash()
			u.note(func() { j.copies, j.ends, j.asked = true, j.ends+1, false }, "it waits for a restart, which may not come")
			panic(errBoom)
		}
		switch u.draw(10) {
		case 0:
			u.spawnUntyped(c, fmt.Sprint("a", j.id+1), u.options())
		case 1:
			f := pa.NewFuture(u.sys.Proto(), time.Millisecond+u.pause())
			r := u.result()
			c.ReenterAfter(f, func(any, error) { u.take(r, false) })
		}
		if err := u.trouble(10); err != nil {
			panic(err)
		}
		c.Respond(j.id)
		return
	}
	_ = u.trouble(20)
}
