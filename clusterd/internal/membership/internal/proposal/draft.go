package proposal

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/roster"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config holds the settings that views are built with.
type Config struct {
	Self        member.Node
	Downing     downing.Strategy
	Minimums    Minimums
	MaxMessage  int           // about how many bytes a message has
	Tombstones  time.Duration // for how long a removed UID is remembered
	BatchWindow time.Duration // for how long a batch of joiners is open
	Without     rules.Set
}

// Situation is what a leader knows when it asks for the next view.
type Situation struct {
	roster.Roster
	Now           time.Time
	Views         *viewchain.Chain
	RosterSize    int                            // members and joiners
	AllReachable  bool                           // everybody in the last view can be reached
	DueForDowning []member.Node                  // the members that have been unreachable for long enough, sorted
	CanBecomeUp   func(*memberstate.Record) bool // whether a joiner may become Up
}

// Builder builds views, and holds what a leader remembers between two. The zero value is ready to
// use.
type Builder struct {
	batchDeadline time.Time // when the batch of joiners is closed; zero = there is none
	lastNoop      draftInputs
}

// ResetBatch ends the wait for more joiners.
func (b *Builder) ResetBatch() { b.batchDeadline = time.Time{} }

// Next returns the next view, or nil when there is nothing to decide yet; then due is when
// to ask again without any news, zero for never. The term is left to the caller.
func (b *Builder) Next(cfg *Config, s *Situation) (next *memberstate.View, due time.Time) {
	converged := s.Views.DecidedIsActive() && s.AllReachable
	inputs := draftInputs{base: s.View, converged: converged, dueForDowning: s.DueForDowning, factsSeq: s.Facts.Seq()}
	if b.lastNoop.equal(&inputs) && (!converged || b.batchOpen(s)) {
		if converged {
			due = b.batchDeadline
		}
		return nil, due
	}
	d := &draft{Config: cfg, Situation: s, builder: b, converged: converged, next: *s.View, finalized: s.View.Required()}
	d.next.Number++
	d.next.Members = make([]member.Entry, 0, len(s.View.Members))
	d.build()
	if !d.changed {
		b.lastNoop = inputs
		return nil, d.due
	}
	d.finish()
	view := d.next // a pointer into the draft would keep the last view alive, and so all before it
	return &view, d.due
}

// draftInputs identifies what a draft was built from. The builder skips inputs that last gave no
// change, since a draft costs O(n) and each of n members may trigger one.
type draftInputs struct {
	base          *memberstate.View
	converged     bool
	dueForDowning []member.Node
	factsSeq      uint64 // the last change of the table
}

func (v *draftInputs) equal(o *draftInputs) bool {
	return v.base == o.base && v.converged == o.converged && v.factsSeq == o.factsSeq && slices.Equal(v.dueForDowning, o.dueForDowning)
}

// batchOpen reports whether the batch of joiners stays open even if all of them become ready: they
// are too few to close it early.
func (b *Builder) batchOpen(s *Situation) bool {
	return !b.batchDeadline.IsZero() && s.Now.Before(b.batchDeadline) && s.RosterSize-len(s.View.Members) < s.View.Voters()
}

// draft is the next view in the making.
type draft struct {
	*Config
	*Situation
	builder   *Builder
	converged bool // the last view is active and everybody in it reachable
	next      memberstate.View
	removed   []memberstate.Tombstone
	joiners   []*memberstate.Record
	changed   bool
	due       time.Time

	nonVotingAllowed bool // see allowsNonVoting
	versions         versionRange
	finalized        uint32 // the version that the view requires; 0 = none yet
}

func (d *draft) build() {
	d.keepOrRemove()
	d.versions = d.memberVersions()
	d.applyShutdown()
	// A node in a crash loop leaves a joiner to remove at each start. That must neither
	// overtake a view that is not active yet, nor keep others from coming and going.
	if d.converged || d.changed {
		d.classifyJoiners()
	}
	if !d.converged || len(d.next.Members) < len(d.View.Members) {
		return
	}
	d.nonVotingAllowed = d.allowsNonVoting()
	if d.keepsOwnVote() {
		return
	}
	if !d.reassignVotes() {
		d.advanceLeavers()
		d.admit()
	}
	d.changed = d.changed || d.Views.Prunable(d.Now, d.Tombstones) || d.versions.finalized > d.finalized
	d.finalized = d.versions.finalized
}

// applyShutdown sets Shutdown in the view if a member has requested it.
func (d *draft) applyShutdown() {
	if d.next.Shutdown {
		return
	}
	for r := range d.Facts.Records() {
		if r.Live() && r.Own.Halt {
			d.next.Shutdown, d.changed = true, true
			return
		}
	}
}

// finish sorts the members, adds the tombstones, and opens the cluster once enough members
// are there.
func (d *draft) finish() {
	v := &d.next
	slices.SortFunc(v.Members, func(a, b member.Entry) int { return a.Node.Compare(b.Node) })
	for i := range v.Members {
		v.Members[i].Info.Finalized = d.finalized
	}
	v.Open = v.Open || d.Minimums.Met(v.Members, nil)
	v.Floor = d.lowWatermark()
	v.Removed = d.tombstones()
}

// lowWatermark returns up to which view tombstones are pruned. The proposal names each of them
// and is not divided, so what goes beyond one message is left to the next views.
func (d *draft) lowWatermark() uint64 {
	floor, size := d.Views.LowWatermark(d.Now, d.Tombstones), 0
	var due []memberstate.Tombstone
	for _, t := range d.View.Removed {
		if t.View <= floor {
			due = append(due, t)
		}
	}
	slices.SortFunc(due, func(a, b memberstate.Tombstone) int { return cmp.Compare(a.View, b.View) })
	for _, t := range due {
		size += len(t.Address)
		if size > d.MaxMessage {
			return t.View
		}
	}
	return floor
}

// tombstones returns those of this view, and those of the last one that are not pruned, nor
// replaced by later incarnations.
func (d *draft) tombstones() []memberstate.Tombstone {
	byAddress := func(a, b *memberstate.Tombstone) int { return member.CompareAddress(a.Address, b.Address) }
	slices.SortFunc(d.removed, func(a, b memberstate.Tombstone) int { return a.Node.Compare(b.Node) })
	carried := d.View.Removed
	if d.Without.Has(rules.Floor) || d.Without.Has(rules.V1Removed) {
		carried = nil
	}
	list := make([]memberstate.Tombstone, 0, len(carried)+len(d.removed))
	for old, gone := range member.Pairs(carried, member.Each(d.removed), byAddress) {
		if t := cmp.Or(gone, old); t.View > d.next.Floor && d.next.At(t.Address) == nil {
			list = append(list, *t)
		}
	}
	if len(list) == 0 {
		return nil // as in the view that the others make of the difference
	}
	return list
}
