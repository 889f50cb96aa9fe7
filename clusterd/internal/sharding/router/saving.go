package router

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// This file is what package saved and the router know of each other. The router decides when an entity loads and
// saves; see [saver]. Package saved encodes the state, and keeps the copy in a typed entity.

// Saving makes the entities of a kind keep a copy of their state and timers.
type Saving struct {
	Interval time.Duration                                 // how long a change may wait for its write
	Store    string                                        // the name of the typed kind that has the copies
	Open     func(kind, id string, sys *actor.System) Copy // is called once for each run of an entity
	Check    func(*actor.System) error                     // is called once all services of the node are installed
	SetState func(state, restored any)                     // replaces a state; both are pointers of one type
	KeepLive bool                                          // passivation spares entities that have something that is not saved
}

// SavingOption is the option of package saved. It cannot implement the sealed sharding.Option, so it embeds a nil one.
type SavingOption interface{ Saving() *Saving }

// Copy is the stored copy of one entity. Only Write may be called concurrently.
type Copy interface {
	// Accepts returns an error unless state is a pointer to the type that the copy stores.
	Accepts(state any) error
	// Encode returns the same JSON for equal states. It returns the version even with an error.
	Encode(state any) (version int, data []byte, err error)
	// Decode returns a pointer to a new state. Version 0 stands for that of Encode.
	Decode(ctx context.Context, version int, data []byte) (state any, err error)
	// Fits returns an error if the content is too large to be stored.
	Fits(Content) error

	// Read returns the content, and the fence of its last claim or write.
	Read(ctx context.Context) (Content, Fence, error)
	// Claim makes token the only one that may write. It returns [ErrReplaced] unless the copy still has the fence
	// that was read. If the copy has timers, it wakes the entity after wakeIn.
	Claim(ctx context.Context, token uint64, read Fence, wakeIn time.Duration) error
	// Write returns nil once w or a later write with its token is committed.
	Write(ctx context.Context, w Write) error
}

// Content is what a copy holds.
type Content struct {
	Version int
	State   []byte // nil if none is stored
	Timers  []byte // nil if there are none
}

// Fence orders the writes to a copy. The zero Fence is that of a copy that does not exist.
type Fence struct {
	Token uint64 // identifies a run of the entity
	Seq   uint64 // counts its writes
}

// Write changes a copy. Its State is nil if that is unchanged.
type Write struct {
	Content
	Fence
	Replaces []uint64      // the other tokens that the copy may have
	WakeIn   time.Duration // when to call [Wake], if there are timers
	Last     bool          // the token is no longer needed, so a copy without a content can be removed
	Delete   bool
}

var (
	// ErrReplaced means that a copy has another token, or none.
	ErrReplaced = errors.New("saved: another instance has loaded the entity, or its saved state was deleted")
	// ErrUnstorable means that retrying a write would not help.
	ErrUnstorable = errors.New("saved: the state cannot be stored")
)

// Wake starts a saved entity without a message, or makes a running one renew the time of its wake.
func Wake(sys *actor.System, kind, id string) {
	Of(sys).route(target{kind: kind, id: id}, &shardpb.Arrived{Wake: true})
}

// isStrayWake reports whether msg would start an entity that this node runs without its copy. Callers hold the lock.
func (s *slot) isStrayWake(msg any) bool {
	marker, _ := msg.(*shardpb.Arrived)
	return marker.GetWake() && s.state != away && s.host != nil && s.host.Saving == nil
}

// ReachesStores reports whether this node can call typed entities. r may be nil.
func (r *Router) ReachesStores() bool { return r != nil && r.groups != nil }

// Saves reports whether this node hosts a saved kind.
func (t *Tokens) Saves() bool {
	return slices.ContainsFunc(t.Kinds(), func(name string) bool { return t.kinds[name].Saving != nil })
}

// CheckSaving returns an error if a kind could not save its entities.
func (t *Tokens) CheckSaving() error {
	users := map[string]string{}
	for _, name := range t.Kinds() {
		s := t.kinds[name].Saving
		if s == nil {
			continue
		}
		if other, taken := users[s.Store]; taken {
			return fmt.Errorf("saved: the kinds %q and %q are saved to the same typed kind; define one for each", other, name)
		}
		users[s.Store] = name
		if err := s.Check(t.sys); err != nil {
			return fmt.Errorf("saved: kind %q: %w", name, err)
		}
	}
	return nil
}

// UnsavedStates describes the entities of a saved kind that may have changes that are not committed.
type UnsavedStates struct {
	Kind     string
	Interval time.Duration
	Age      time.Duration // of the oldest change; 0 if there is none
	Failing  int           // the entities whose last save has failed
}

// Unsaved describes each saved kind of a node, in the order of their names. Any goroutine may call it.
func Unsaved(sys *actor.System) (all []UnsavedStates) {
	r := Of(sys)
	if !r.RoutesEntities() {
		return nil
	}
	for _, name := range r.tokens.Kinds() {
		if k := r.tokens.kinds[name]; k.Saving != nil {
			u := k.unsaved.describe(time.Now())
			u.Kind, u.Interval = name, k.Saving.Interval
			all = append(all, u)
		}
	}
	return all
}

// unsavedSet holds the entities of a kind that may have unsaved changes. It is safe for concurrent use.
type unsavedSet struct {
	mu          sync.Mutex
	members     map[*saver]unsavedChange
	committedAt time.Time // of the kind's last write
}

type unsavedChange struct {
	since  time.Time
	failed bool // the last save has failed
}

// add records a change, unless the entity has an older one.
func (u *unsavedSet) add(s *saver, at time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.members == nil {
		u.members = map[*saver]unsavedChange{}
	}
	if _, found := u.members[s]; !found {
		u.members[s] = unsavedChange{since: at}
	}
}

// fail records a failed save, and reports whether the one before it had succeeded.
func (u *unsavedSet) fail(s *saver) (isFirst bool) {
	u.add(s, time.Now())
	u.mu.Lock()
	defer u.mu.Unlock()
	old := u.members[s]
	u.members[s] = unsavedChange{old.since, true}
	return !old.failed
}

// reset records that an entity has no change before the given time, or none at all if that is zero.
func (u *unsavedSet) reset(s *saver, since time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if since.IsZero() {
		delete(u.members, s)
	} else {
		u.members[s] = unsavedChange{since: since}
	}
}

func (u *unsavedSet) has(s *saver) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	_, found := u.members[s]
	return found
}

func (u *unsavedSet) noteCommit() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.committedAt = time.Now()
}

func (u *unsavedSet) lastCommit() time.Time {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.committedAt
}

func (u *unsavedSet) describe(now time.Time) (d UnsavedStates) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, change := range u.members { // order: a maximum and a count
		if d.Age = max(d.Age, now.Sub(change.since)); change.failed {
			d.Failing++
		}
	}
	return d
}
