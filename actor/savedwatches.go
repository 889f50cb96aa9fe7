package actor

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor/internal/actorpb"
)

// This file turns the watches of an entity into data, and back. The router of entities finds these methods by type
// assertion, and calls them on the actor's goroutine.
var _ interface {
	SaveWatches() []byte
	RestoreWatches(data []byte) error
	ResumeWatches()
} = (*core)(nil)

// SaveWatches encodes the watches that the behavior has yet to handle, except those of its descendants. It returns
// nil if there are none.
func (c *core) SaveWatches() []byte {
	if c.x == nil {
		return nil
	}
	watched := c.x.watched
	if c.x.watchedAtStop != nil {
		watched = c.x.watchedAtStop
	}
	var list []*actorpb.Watch
	for _, key := range slices.Sorted(maps.Keys(watched)) {
		if w := watched[key]; !w.child && !strings.HasPrefix(key, "/"+c.id()+"/") {
			ref, _ := refData{pid: w.pid, sys: c.sys}.MarshalJSON() // cannot fail
			list = append(list, &actorpb.Watch{Actor: ref, Ended: w.ended, Why: int32(w.why)})
		}
	}
	if list == nil {
		return nil
	}
	data, _ := proto.Marshal(&actorpb.Watches{Watches: list}) // it has no strings, which could be invalid
	return data
}

// RestoreWatches adds the watches that SaveWatches has encoded, unless they have outlasted a restart. It precedes
// Started, which may renew or cancel them. They do not end before ResumeWatches.
func (c *core) RestoreWatches(data []byte) error {
	var saved actorpb.Watches
	if err := proto.Unmarshal(data, &saved); err != nil {
		return err
	}
	var errs []error
	for _, r := range saved.GetWatches() {
		var ref refData
		if err := cmp.Or(ref.UnmarshalJSON(r.GetActor()), c.sys.BindRefs(&ref)); err != nil || ref.pid == nil {
			errs = append(errs, cmp.Or(err, ErrBadRef))
			continue
		}
		key, x := c.sys.watchKey(ref.pid), c.extra()
		if _, known := x.watched[key]; !known {
			x.addWatch(key, watchEntry{pid: ref.pid, exact: true, restored: true, ended: r.GetEnded(), why: pa.TerminatedReason(r.GetWhy())})
		}
	}
	return errors.Join(errs...)
}

// ResumeWatches begins the restored watches, or queues their Terminated if they had ended. An actor that has stopped
// in between is reported like any that does not exist.
func (c *core) ResumeWatches() {
	if c.x == nil {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(c.x.watched)) {
		switch w := c.x.watched[key]; {
		case !w.restored:
		case w.ended:
			w.restored, w.expected, w.uid = false, w.pid, c.sys.UID()
			c.x.watched[key] = w
			c.postUser(&queuedTerminated{Who: w.pid, Why: w.why})
		default:
			delete(c.x.watched, key)
			c.watch(w.pid)
		}
	}
}

// noteTerminated records that a watch has ended, while its Terminated waits in the user queue. A watch that only a
// rejoin of this node has ended is still valid on another.
func (c *core) noteTerminated(t *pa.Terminated) {
	if w, ok := c.watchEndedBy(t); ok && !c.sys.endedByRejoin(t, w.uid) {
		w.ended, w.why = true, t.Why
		c.x.watched[c.sys.watchKey(t.Who)] = w
	}
}
