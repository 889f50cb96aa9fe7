package heldread

import (
	"crypto/sha256"
	"slices"
	"time"
)

// entity decides which reads of one entity need an evaluation. The table's lock guards it.
type entity struct {
	version uint64
	groups  map[[sha256.Size]byte]*group
	waiting []*group // that have current reads
	due     []*group // that wait for a worker, oldest first
	urgent  []*group // like due, with reserved reads, which have been through that queue once

	workers int
	timer   *time.Timer
	ticks   int // of the timer
}

// group holds the reads of one query, except those in an evaluation.
type group struct {
	query   Query
	current []Read // whose callers have the result at the entity's version
	stale   []Read // that need an evaluation
	busy    bool   // the group is due, or is being evaluated
}

// evaluation is one run of a query, with the entity's version and ticks at its start.
type evaluation struct {
	group   *group
	reads   []Read
	version uint64
	ticks   int
}

func newEntity(version uint64) *entity {
	return &entity{version: version, groups: map[[sha256.Size]byte]*group{}}
}

func (e *entity) group(q Query) *group {
	g := e.groups[q.Key]
	if g == nil {
		g = &group{query: q}
		e.groups[q.Key] = g
	}
	return g
}

func (e *entity) add(g *group, r Read) {
	if r.Version != e.version {
		g.stale = append(g.stale, r)
		e.update(g)
	} else {
		g.current = append(g.current, r)
		if len(g.current) == 1 {
			e.waiting = append(e.waiting, g)
		}
	}
}

// update queues a group that needs an evaluation, and removes one that is empty.
func (e *entity) update(g *group) {
	switch {
	case g.busy:
	case slices.ContainsFunc(g.stale, func(r Read) bool { return r.Reserved }):
		g.busy, e.urgent = true, append(e.urgent, g)
	case len(g.stale) > 0:
		g.busy, e.due = true, append(e.due, g)
	case len(g.current) == 0:
		delete(e.groups, g.query.Key)
	}
}

func (e *entity) changed() {
	for _, g := range e.waiting {
		g.stale, g.current = append(g.current, g.stale...), nil
		e.update(g)
	}
	e.version, e.waiting = e.version+1, nil
}

func (e *entity) hasDue() bool { return len(e.urgent)+len(e.due) > 0 }

// begin takes the stale reads of the next group that is due. It returns nil if there is none.
func (e *entity) begin() *evaluation {
	for e.hasDue() {
		queue := &e.due
		if len(e.urgent) > 0 {
			queue = &e.urgent
		}
		g := (*queue)[0]
		(*queue)[0], *queue = nil, (*queue)[1:]
		ev := &evaluation{g, g.stale, e.version, e.ticks}
		g.stale = nil
		if len(ev.reads) > 0 {
			return ev
		}
		e.end(ev)
	}
	return nil
}

func (e *entity) end(ev *evaluation) {
	for _, r := range ev.reads {
		e.add(ev.group, r)
	}
	ev.group.busy = false
	e.update(ev.group)
}

// takeAll removes the reads of all groups. Those groups that are due keep their place for the next reads
// of their callers, or the end of a long queue would never be reached.
func (e *entity) takeAll() (reads []Read) {
	for _, g := range e.groups { // order: readers are independent
		reads = append(append(reads, g.current...), g.stale...)
		g.current, g.stale = nil, nil
		e.update(g)
	}
	e.waiting = nil
	return reads
}
