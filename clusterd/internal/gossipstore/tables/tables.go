package tables

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/node/background"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/seedjoin/member"
)

// serviceName is the name under which the tables of all nodes find each other. Members publish it, so that
// nothing is sent to those without tables.
const serviceName = "spread"

// The values that members publish under serviceName.
const (
	memoryMember = "2"
	storedMember = "3"
)

// Tables holds the replicated tables of one node.
type Tables struct {
	background.Service
	loading
	disk         *disk                // nil = none; fixed once the node has started
	filled       atomic.Bool          // caches machine.HasTables, so that probes need not wait for mu
	leavingSince time.Time            // owned by the goroutine
	stayUntil    time.Time            // lets the members settle; owned by the goroutine
	shutdown     bool                 // the whole cluster ends; owned by the goroutine
	compactedAt  time.Time            // owned by the goroutine
	merges       map[string]MergeFunc // fixed once the node has started
	views        sync.Map             // by table: see SharedView. Written under mu; publishers do not wait for it
	mu           sync.RWMutex         // guards what follows; nothing is logged under it, as a handler may need it
	machine      *gossipstore.Machine
	wake         time.Time
	packets      []gossipstore.Packet
	watchers     map[string][]*Watcher
	waits        map[uint64]chan struct{}
	lastWaitID   uint64
	lost         int
	discarded    int                       // entries of a discarded store, to be logged
	merged       []gossipstore.StoreMerged // to be logged
	closed       bool
	unmerged     []unmerged // to be logged
	undecodable  []unmerged // to be logged
}

// unmerged records why two values of a table were not merged.
type unmerged struct{ table, why string }

// ErrNotInstalled is replicated.ErrNotInstalled: the node has no tables.
var ErrNotInstalled = errors.New("replicated: not installed on this node: add replicated.Host to Services")

// MergeFunc merges two values of a table.
type MergeFunc func(a, b string) (string, error)

var (
	_ clusterd.Attached = (*Tables)(nil)
	_ core.Loader       = (*Tables)(nil)
	_ core.Republisher  = (*Tables)(nil)
	_ core.Resuming     = (*Tables)(nil)
	_ clusterd.Starting = (*Tables)(nil)
)

// Install returns the node's tables, which the first call creates and attaches. Services call it during
// Install.
func Install(n *clusterd.Node) (*Tables, error) {
	if t := Of(n); t != nil {
		return t, nil
	}
	sys := n.System()
	t := &Tables{
		Service: background.New(n, serviceName), merges: map[string]MergeFunc{},
		watchers: map[string][]*Watcher{}, waits: map[uint64]chan struct{}{},
	}
	t.machine = gossipstore.New(gossipstore.Config{
		Self: member.Node{Address: sys.Address(), UID: sys.UID()}, Rand: rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())), Merge: t.merge,
	})
	t.incarnation.Store(sys.UID())
	return t, t.Attach(t, memoryMember, func() proto.Message { return &spreadpb.Packet{} })
}

// Of returns the tables of a node, nil if it has none.
func Of(n *clusterd.Node) *Tables {
	t, _ := n.ServiceHandle().Attachment(serviceName).(*Tables)
	return t
}

// HostedBy reports whether a member has tables.
func HostedBy(info member.Info) bool {
	return slices.ContainsFunc(info.Meta, func(p member.Pair) bool { return p.Key == serviceName })
}

// RegisterMerge sets a table's merge function. Services call it during Install.
func (t *Tables) RegisterMerge(table string, j MergeFunc) error {
	if t.merges[table] != nil {
		return fmt.Errorf("table %q is registered twice", table)
	}
	t.merges[table] = j
	return nil
}

// HasMerge reports whether a table has a merge function.
func (t *Tables) HasMerge(table string) bool { return t.merges[table] != nil }

// ReportUndecodable logs that a merge has dropped a value, once the lock is released. Only a
// [MergeFunc] may call it.
func (t *Tables) ReportUndecodable(table string, err error) {
	t.undecodable = append(t.undecodable, unmerged{table, err.Error()})
}

func (t *Tables) merge(table, a, b string) (both string, ok bool) {
	j := t.merges[table]
	if j == nil {
		return "", false
	}
	why := ""
	defer func() {
		if r := recover(); r != nil {
			why = fmt.Sprint("panic: ", r)
		}
		if ok = why == ""; !ok {
			t.unmerged = append(t.unmerged, unmerged{table, why})
		}
	}()
	both, err := j(a, b)
	if err != nil {
		why = err.Error()
	} else if len(both) > maxMerged {
		why = fmt.Sprintf("the result has %d bytes, the limit is %d", len(both), maxMerged)
	}
	return both, true
}

// maxMerged limits the size of a value that results from merging concurrent writes. A value too large for
// any message would prevent all new members from copying the tables.
const maxMerged = 3 * gossipstore.MaxValue

// do runs f on the machine under the lock, queues its packets and handles its events.
func (t *Tables) do(f func(now time.Time, m *gossipstore.Machine)) {
	t.mu.Lock()
	defer t.unlock()
	f(t.Now(), t.machine)
	t.filled.Store(t.machine.HasTables())
	for more := true; more; {
		rd, lost := t.machine.Ready(), t.lost
		t.packets, t.wake = append(t.packets, rd.Packets...), rd.Wake
		if rd.Flush && t.disk != nil {
			t.disk.hurry()
		}
		for _, e := range rd.Events {
			t.handleEvent(e)
		}
		more = t.lost > lost // watchers may have written
	}
}

// unlock releases the lock, and then logs the merge errors that occurred while it was held.
func (t *Tables) unlock() {
	list, undecodable := t.unmerged, t.undecodable
	t.unmerged, t.undecodable = nil, nil
	t.mu.Unlock()
	for _, u := range undecodable {
		t.Log.Error("cannot decode replicated value for a merge; keeping the other one", "table", u.table, "error", u.why,
			"remedy", "use one type on all nodes, and write the key again")
	}
	for _, u := range list {
		t.Log.Error("cannot merge replicated values; keeping the newer one", "table", u.table, "why", u.why,
			"remedy", "fix the function of NewMerged, which must not panic or return more than 3 MiB")
	}
}

func (t *Tables) handleEvent(e gossipstore.Event) {
	switch e := e.(type) {
	case gossipstore.Changed:
		table := cmp.Or(e.New, e.Old).Table
		for _, w := range t.watchers[table] {
			w.Changed(e.Old, e.New)
		}
		if sort, _, ok := strings.Cut(table, "/"); ok {
			for _, w := range t.watchers[sort] {
				w.Changed(e.Old, e.New)
			}
		}
	case gossipstore.WriteLost:
		t.lost++
		for _, w := range t.watchers[e.Entry.Table] {
			if w.Lost != nil {
				_ = t.machine.Write(t.Now(), w.Lost(t.machine, e)...) // if the tables are full, the write stays lost; the loss is logged
			}
		}
	case gossipstore.StoreMerged:
		t.merged = append(t.merged, e)
	case gossipstore.StoreDiscarded:
		t.discarded += e.Entries
	case gossipstore.LevelReached:
		if done := t.waits[e.ID]; done != nil {
			close(done)
			delete(t.waits, e.ID)
		}
	}
}

// Write applies changes on this node at once, and replicates them in the background.
func (t *Tables) Write(changes ...gossipstore.Write) error {
	return t.Update(func(*gossipstore.Machine) []gossipstore.Write { return changes })
}

// Update atomically applies the changes that f derives from the current state. If t is nil, it returns
// [ErrNotInstalled].
func (t *Tables) Update(f func(m *gossipstore.Machine) []gossipstore.Write) (err error) {
	if t == nil {
		return ErrNotInstalled
	}
	t.do(func(now time.Time, m *gossipstore.Machine) {
		if err = clusterd.ErrStopped; !t.closed {
			err = m.Write(now, f(m)...)
		}
	})
	t.Inbox.Poke()
	return err
}

// AwaitWrite waits until enough members for the level have the key's current value.
func (t *Tables) AwaitWrite(ctx context.Context, table, key string, level gossipstore.Level) error {
	return t.wait(ctx, func(now time.Time, m *gossipstore.Machine, id uint64) { m.AwaitWrite(now, id, table, key, level) })
}

// Fetch waits until this node has read the key from enough members for the level.
func (t *Tables) Fetch(ctx context.Context, table, key string, level gossipstore.Level) error {
	return t.wait(ctx, func(now time.Time, m *gossipstore.Machine, id uint64) { m.Fetch(now, id, table, key, level) })
}

func (t *Tables) wait(ctx context.Context, begin func(now time.Time, m *gossipstore.Machine, id uint64)) error {
	done, id := make(chan struct{}), uint64(0)
	t.do(func(now time.Time, m *gossipstore.Machine) {
		t.lastWaitID++
		id = t.lastWaitID
		t.waits[id] = done
		begin(now, m, id)
	})
	t.Inbox.Poke()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		t.do(func(_ time.Time, m *gossipstore.Machine) {
			m.CancelWait(id)
			delete(t.waits, id)
		})
		return context.Cause(ctx)
	case <-t.Quit:
		return clusterd.ErrStopped
	}
}

// Get returns the entry of a key.
func (t *Tables) Get(table, key string) (e *gossipstore.Entry, ok bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.machine.Get(table, key)
}

// Read calls f under the read lock, which also guards the watchers' state. A nil t does nothing.
func (t *Tables) Read(f func(m *gossipstore.Machine)) {
	if t != nil {
		t.mu.RLock()
		defer t.mu.RUnlock()
		f(t.machine)
	}
}

// ViewActive passes a view to the goroutine. The first call starts that goroutine.
func (t *Tables) ViewActive(v clusterd.ViewActive) {
	sys := t.Node.System()
	self, view := member.Node{Address: sys.Address(), UID: sys.UID()}, gossipstore.View{Number: v.Number, Stored: map[uint64]bool{}}
	t.incarnation.Store(self.UID)
	for m, value := range t.Members(v) {
		view.Stored[m.UID] = value == storedMember
		view.Members = append(view.Members, m.Node)
	}
	t.Inbox.Put(func(now time.Time, m *gossipstore.Machine) {
		if self.UID != m.Self() {
			m.Rejoin(now, self)
		}
		m.SetView(now, view)
		t.shutdown = v.Shutdown
	}, 0)
	if t.Run(t.turn) && t.disk != nil {
		go t.disk.run()
	}
}

// Leaving starts the drain: the node stays until the others no longer need it.
func (t *Tables) Leaving() {
	t.Inbox.Put(func(now time.Time, _ *gossipstore.Machine) { t.leavingSince = now }, 0)
}

// Stop ends the goroutine, and waits until everything is stored.
func (t *Tables) Stop(ctx context.Context) {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	if t.observer != nil {
		t.observer.Stopped()
	}
	neverRan, ended := t.End(), t.Ended
	if t.disk != nil {
		if neverRan {
			go t.disk.run()
		}
		ended = t.disk.ended
	}
	select {
	case <-ended:
	case <-ctx.Done():
	}
}

// drainTimeout is how long a node that leaves waits at most for its last changes to
// arrive.
const drainTimeout = 3 * time.Second

// settleGrace is how much later than this node others may learn that the members have settled.
const settleGrace = time.Second

// turn handles the inbox, ticks the machine and sends its packets.
func (t *Tables) turn() (wait time.Duration, keepRunning bool) {
	for _, item := range t.Inbox.Take() {
		var err error
		switch in := item.(type) {
		case func(time.Time, *gossipstore.Machine):
			t.do(in)
		case *spreadpb.Packet:
			t.RaiseMark(in.Mark)
			t.do(func(now time.Time, m *gossipstore.Machine) { err = m.Receive(now, in) })
		}
		if err != nil {
			t.Log.Debug("message of the tables refused", "error", err)
		}
	}
	t.compact()
	t.do(func(now time.Time, m *gossipstore.Machine) { m.Tick(now) })
	wait = t.send()
	t.checkLoaded()
	t.maybeFinishLeave()
	if !t.leavingSince.IsZero() { // poll while leaving, since a lone member has no pulls to wake it
		wait = min(wait, settleGrace/10)
	}
	return wait, true
}

// send logs pending events and sends the queued packets. It returns the time until the next tick is due.
func (t *Tables) send() time.Duration {
	t.mu.Lock()
	packets, wake, lost, dropped, merged := t.packets, t.wake, t.lost, t.discarded, t.merged
	t.packets, t.lost, t.discarded, t.merged = nil, 0, 0, nil
	t.mu.Unlock()
	for _, e := range merged {
		t.logMerge(e)
	}
	if dropped > 0 {
		t.Log.Warn("stored replicated data was discarded", "entries", max(dropped, lost),
			"remedy", "this node was away for too long to merge its data; write the lost values again if you need them")
	} else if lost > 0 {
		t.Log.Warn("discarded local replicated writes after a long network partition", "entries", lost,
			"remedy", "write the lost values again if you need them")
	}
	for _, p := range packets {
		p.Message.Mark = t.mark.Load()
		t.Send(p.Peer.Address, p.Message)
	}
	if wake.IsZero() {
		return time.Hour
	}
	return wake.Sub(t.Now())
}

// maybeFinishLeave reports the service as drained once peers have its changes and the members have
// settled. Until then a new member may lack the data, and Most may need this node for an earlier
// view.
func (t *Tables) maybeFinishLeave() {
	if t.leavingSince.IsZero() {
		return
	}
	idle, settled, waited := false, false, t.Now().Sub(t.leavingSince)
	t.Read(func(m *gossipstore.Machine) {
		idle, settled = m.Idle() && (t.Loaded(m.Self()) || t.shutdown), m.Settled() || t.shutdown
	})
	if !settled {
		t.stayUntil = t.Now().Add(settleGrace)
	}
	expired := func(limit time.Duration) bool {
		return waited >= leavetime.Of(t.Node.System()).Allow(t.leavingSince, limit, leavetime.Rest)
	}
	limit, isLast := t.Node.Timing().Leave/3, !settled && t.hasOnlyNewSuccessors()
	if isLast {
		limit = leavetime.Of(t.Node.System()).Timeout()
	}
	if (idle || expired(drainTimeout)) && (!t.Now().Before(t.stayUntil) || expired(limit)) {
		if isLast {
			leavetime.Of(t.Node.System()).ReportLoss(errNotCopied)
		}
		t.leavingSince = time.Time{}
		t.Node.ServiceHandle().Drained(serviceName)
	}
}

var errNotCopied = errors.New("replicated: data may be lost, because no remaining member has finished copying it; wait until a new node is ready, or raise LeaveTimeout")

// hasOnlyNewSuccessors reports whether this node has replicated data, and all members that stay may still be copying it.
func (t *Tables) hasOnlyNewSuccessors() (only bool) {
	staying := slices.DeleteFunc(slices.Clone(t.Node.View().Members), func(m clusterd.Member) bool { return m.Status != member.Up })
	t.Read(func(m *gossipstore.Machine) {
		isEstablished := func(o clusterd.Member) bool { return m.IsEstablished(o.UID) }
		only = len(staying) > 0 && !slices.ContainsFunc(staying, isEstablished) && m.HasTables()
	})
	return only && len(t.Stats()) > 0
}
