package proposal

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/internal/roster"
	"github.com/pando-go/pando/clusterd/engine/internal/viewchain"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// Config is what a leader goes by.
type Config struct {
	Self       member.Node
	Downing    downing.Strategy
	Minimums   Minimums
	MaxMessage int           // about how many bytes a message has
	Tombstones time.Duration // for how long a removed UID is remembered
	Gather     time.Duration // for how long a batch of joiners is open
	Without    rules.Set
}

// Situation is what a leader knows when it asks for the next view.
type Situation struct {
	roster.Roster
	Now   time.Time
	Views *viewchain.Chain
	Count int                       // how many the roster has
	Whole bool                      // everybody in the last view can be reached
	Lost  []member.Node             // who has been unreachable for long enough, sorted
	Fit   func(*member.Record) bool // whether a joiner may become Up
}

// Drafts is what a leader remembers between two views. The zero value is ready to use.
type Drafts struct {
	gather time.Time // when the batch of joiners is closed; zero = there is none
	vain   vain
}

// Rest tells that there is nobody on the way in or out.
func (a *Drafts) Rest() { a.gather = time.Time{} }

// Next returns the next view, or nil when there is nothing to decide yet; then due is when
// to ask again without any news, zero for never. The term is left to the caller.
func (a *Drafts) Next(cfg *Config, s *Situation) (next *member.View, due time.Time) {
	calm := s.Views.Settled() && s.Whole
	made := vain{base: s.View, calm: calm, lost: s.Lost, facts: s.Facts.Seq()}
	if a.vain.equal(&made) && (!calm || a.open(s)) {
		if calm {
			due = a.gather
		}
		return nil, due
	}
	d := &draft{Config: cfg, Situation: s, drafts: a, calm: calm, next: *s.View, finalized: s.View.Finalized()}
	d.next.Number++
	d.next.Members = make([]member.Entry, 0, len(s.View.Members))
	d.write()
	if !d.changed {
		a.vain = made
		return nil, d.due
	}
	d.finish()
	view := d.next // a pointer into the draft would keep the last view alive, and so all before it
	return &view, d.due
}

// vain is what a draft was made of in which nothing was to be decided. A leader of
// thousands makes drafts of thousands, and hears something new of each.
type vain struct {
	base  *member.View
	calm  bool
	lost  []member.Node
	facts uint64 // the last change of the table
}

func (v *vain) equal(o *vain) bool {
	return v.base == o.base && v.calm == o.calm && v.facts == o.facts && slices.Equal(v.lost, o.lost)
}

// open reports whether the batch of joiners is open, and will be however many of them
// become fit meanwhile: they are too few to close it.
func (a *Drafts) open(s *Situation) bool {
	return !a.gather.IsZero() && s.Now.Before(a.gather) && s.Count-len(s.View.Members) < s.View.Voters()
}

// draft is the next view in the making.
type draft struct {
	*Config
	*Situation
	drafts  *Drafts
	calm    bool // the last view is active and everybody in it reachable
	next    member.View
	gone    []member.Tombstone
	joiners []*member.Record
	changed bool
	due     time.Time

	spared    bool   // members that ask for no vote get none: see spares
	span      span   // of the protocol's versions
	finalized uint32 // the version that the view says is finalized
}

func (d *draft) write() {
	d.keepOrRemove()
	d.span = d.spanned()
	d.halt()
	// A node in a crash loop leaves a joiner to remove at each start. That must neither
	// overtake a view that is not active yet, nor keep others from coming and going.
	if d.calm || d.changed {
		d.sortJoiners()
	}
	if !d.calm || len(d.next.Members) < len(d.View.Members) {
		return
	}
	if d.spared = d.spares(); d.keepsOwnVote() {
		return
	}
	if !d.shiftVotes() {
		d.leave()
		d.admit()
	}
	d.changed = d.changed || d.Views.Prunable(d.Now, d.Tombstones) || d.span.finalized > d.finalized
	d.finalized = d.span.finalized
}

// halt says to all that somebody asked the whole cluster to stop.
func (d *draft) halt() {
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
	var due []member.Tombstone
	for _, t := range d.View.Removed {
		if t.View <= floor {
			due = append(due, t)
		}
	}
	slices.SortFunc(due, func(a, b member.Tombstone) int { return cmp.Compare(a.View, b.View) })
	for _, t := range due {
		if size += len(t.Address); size > d.MaxMessage {
			return t.View
		}
	}
	return floor
}

// tombstones returns those of this view, and those of the last one that are not pruned, nor
// replaced by later incarnations.
func (d *draft) tombstones() []member.Tombstone {
	byAddress := func(a, b *member.Tombstone) int { return member.CompareAddress(a.Address, b.Address) }
	slices.SortFunc(d.gone, func(a, b member.Tombstone) int { return a.Node.Compare(b.Node) })
	carried := d.View.Removed
	if d.Without.Has(rules.Floor) || d.Without.Has(rules.V1Removed) {
		carried = nil
	}
	list := make([]member.Tombstone, 0, len(carried)+len(d.gone))
	for old, gone := range member.Pairs(carried, member.Each(d.gone), byAddress) {
		if t := cmp.Or(gone, old); t.View > d.next.Floor && d.next.At(t.Address) == nil {
			list = append(list, *t)
		}
	}
	if len(list) == 0 {
		return nil // as in the view that the others make of the difference
	}
	return list
}
