package durable

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// Alone runs durable entities in an actor system without a cluster and without a disk: for
// tests, see package durabletest. All else is as on a node: states, answers, timers, and
// what entities send each other.
type Alone struct {
	svc  *service
	home *home
	run  uint64

	mu   sync.Mutex
	sent []Sent
}

// Sent is a message of [Context.Send].
type Sent struct {
	Kind, ID string // of the receiver; without a kind it is no durable entity, and ID the text of its ref
	Message  proto.Message
}

// loneNode is a node that has no others.
type loneNode struct {
	node
	sys *actor.System
}

func (l loneNode) System() *actor.System { return l.sys }
func (loneNode) Timing() engine.Timing   { return engine.Timing{} }
func (loneNode) MayAct() bool            { return true }
func (loneNode) Poke(string)             {}

// RunAlone runs entities of the given kinds, starting with no stored state. Refs of the system
// reach them; they end with it.
func RunAlone(sys *actor.System, kinds ...AnyKind) (*Alone, error) {
	return runAlone(sys, Config{Shards: 1}, kinds...)
}

func runAlone(sys *actor.System, cfg Config, kinds ...AnyKind) (*Alone, error) {
	byName, err := kindsOf(kinds)
	if err != nil {
		return nil, err
	}
	svc, err := newService(loneNode{sys: sys}, cfg.withDefaults(), byName, false)
	if err != nil {
		return nil, err
	}
	svc.shell.ends[0].Store(math.MaxInt64)
	svc.shell.protocol.Store(storesTimers)
	a := &Alone{svc: svc}
	svc.shell.alone = a.apply
	if a.home, err = newHome(svc, 0); err != nil {
		return nil, err
	}
	a.begin(newReplica(0, svc.shell.span()))
	return a, nil
}

// begin starts a run with a state.
func (a *Alone) begin(rep *replica) {
	a.run++
	a.svc.shell.locals[0].replica.Store(rep)
	run := a.run
	a.home.notify(func(n *updates) {
		n.runChanges, n.progress = append(n.runChanges, runChange{run: run, rep: rep}), progress{}
	})
	a.svc.groups.SetPrimary(0, member.Node{Address: a.svc.address, UID: a.svc.sys.UID()}, run, a.home)
}

// apply is what a log, its replicas and their disks do on a node.
func (a *Alone) apply(p proposal) {
	rep := a.svc.shell.replica(0)
	if !rep.commit(p.cmd) {
		return // of a run that has ended
	}
	a.recordSends(p.cmd)
	seq := p.cmd.GetSeq()
	done := progress{seq, seq, seq, seq}
	a.home.notify(func(n *updates) { n.progress = done })
}

// isPortable reports whether nodes can send each other an answer.
func isPortable(answer any) bool {
	switch m := answer.(type) {
	case proto.Message:
		_, err := proto.Marshal(m)
		return err == nil
	case []byte, string:
		return true
	}
	return false
}

// recordSends keeps what a command sends.
func (a *Alone) recordSends(cmd *durablepb.Command) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, ch := range cmd.GetChanges() {
		for _, s := range ch.GetSends() {
			if m, err := decode(event{s.GetType(), s.GetData()}); err == nil {
				sent := Sent{s.GetKind(), s.GetId(), m}
				if sent.Kind == "" {
					sent.ID = withCluster(sent.ID, a.svc.sys.Name())
				}
				a.sent = append(a.sent, sent)
			}
		}
	}
}

// Sent returns what entities have sent each other so far, in order.
func (a *Alone) Sent() []Sent {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.sent)
}

// Stop ends all behaviors. Messages wait for [Alone.Restart].
func (a *Alone) Stop() {
	a.svc.groups.SetPrimary(0, member.Node{}, a.run, nil)
	a.home.notify(func(n *updates) { n.runChanges = append(n.runChanges, runChange{last: n.progress}) })
}

// Restart ends all behaviors and goes on with what is stored, as after a crash of all
// nodes. Messages that wait are handled afterwards.
func (a *Alone) Restart() error {
	rep := newReplica(0, a.svc.shell.span())
	if err := rep.restore(marshal(a.svc.shell.replica(0).freeze().message())); err != nil {
		return fmt.Errorf("durable: restart: %w", err)
	}
	a.Stop()
	a.begin(rep)
	return nil
}

// RetryStarts ends the pause of entities that always run and could not start.
func (a *Alone) RetryStarts() { a.home.self.Tell(retryStarts{}) }

// State reads the state of a [Stateful]; false if it has neither a state nor a timer.
func (a *Alone) State(kind, id string, into proto.Message) (bool, error) {
	rec := a.svc.shell.replica(0).get(key{kind, id})
	if rec == nil {
		return false, nil
	}
	return true, rec.read(into)
}

// Timers returns when the timers of an entity are due, by name.
func (a *Alone) Timers(kind, id string) map[string]time.Time {
	due := map[string]time.Time{}
	if rec := a.svc.shell.replica(0).get(key{kind, id}); rec != nil {
		for _, t := range slices.Backward(rec.timers) { // a due timer hides its successor
			due[t.publicName()] = time.Unix(0, t.due)
		}
	}
	return due
}
