package main

import (
	"fmt"
	"net/http"
	"time"

	"github.com/pando-go/pando/clusterd"
)

// Names of the server-sent events of GET /events.
const (
	eventSnapshot = "snapshot" // a clusterState: the first event, and again for a reader that lagged
	eventChange   = "change"   // a change
	eventRooms    = "rooms"    // a roomsState, when the list of rooms has changed
)

// change is one event of the cluster, with what a reader needs to keep its
// clusterState current.
type change struct {
	Kind      string       `json:"kind"`               // member, reachability, leader, view or removed
	Text      string       `json:"text"`               // for people
	Member    *memberState `json:"member,omitempty"`   // as it is now; status removed = take it off the list
	Previous  string       `json:"previous,omitempty"` // the member's status before; "" = was unknown
	ClusterID string       `json:"clusterId"`
	Leader    string       `json:"leader"`
	Converged bool         `json:"converged"`
}

// changeOf translates an event; v is the cluster at about that moment.
func changeOf(ev clusterd.Event, v clusterd.View) change {
	c := change{Text: ev.String(), ClusterID: v.ClusterID, Leader: v.Leader, Converged: v.Converged}
	switch ev := ev.(type) {
	case clusterd.MemberChanged:
		m := memberOf(ev.Member)
		c.Kind, c.Member = "member", &m
		if ev.Previous != 0 {
			c.Previous = ev.Previous.String()
		}
	case clusterd.ReachabilityChanged:
		m := memberOf(ev.Member)
		c.Kind, c.Member = "reachability", &m
	case clusterd.LeaderChanged:
		c.Kind, c.Leader = "leader", ev.Leader
	case clusterd.ViewActive:
		c.Kind = "view"
	case clusterd.SelfRemoved:
		c.Kind = "removed"
	default:
		c.Kind = "other"
	}
	return c
}

const (
	streamHeartbeat    = 10 * time.Second // a comment, so that both ends notice a dead connection
	streamWriteTimeout = 10 * time.Second // how long one write may take
)

// serveEvents streams the cluster's state and its changes, and the rooms.
func (s *server) serveEvents(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	ctx, cancel := s.untilClosed(r.Context())
	defer cancel()
	out := &stream{w: w, control: http.NewResponseController(w)}
	out.event(eventSnapshot, stateOf(s.cluster))

	events := make(chan clusterd.Event)
	done := make(chan struct{})
	go func() { // ends with ctx, which this call cancels, and is waited for
		defer close(done)
		for ev := range s.cluster.Events(ctx) {
			select {
			case events <- ev:
			case <-ctx.Done():
				return
			}
		}
	}()
	defer func() { cancel(); <-done }()

	rooms := s.rooms.subscribe()
	defer s.rooms.unsubscribe(rooms)
	beat := time.NewTicker(streamHeartbeat)
	defer beat.Stop()
	for out.err == nil {
		select {
		case ev := <-events:
			if _, snapshot := ev.(clusterd.Snapshot); snapshot {
				out.event(eventSnapshot, stateOf(s.cluster))
			} else {
				out.event(eventChange, changeOf(ev, s.cluster.View()))
			}
		case list := <-rooms:
			out.event(eventRooms, list)
		case <-beat.C:
			out.write(": beat\n\n")
		case <-done:
			return // the node has ended
		case <-ctx.Done():
			return
		}
	}
}

// stream writes server-sent events until the first error, which it keeps.
type stream struct {
	w       http.ResponseWriter
	control *http.ResponseController
	err     error
}

func (o *stream) event(name string, data any) {
	o.write(fmt.Sprintf("event: %s\ndata: %s\n\n", name, encode(data)))
}

func (o *stream) write(s string) {
	if o.err != nil {
		return
	}
	_ = o.control.SetWriteDeadline(time.Now().Add(streamWriteTimeout)) // a recorder in tests has none
	_, o.err = o.w.Write([]byte(s))
	if o.err == nil {
		o.err = o.control.Flush()
	}
}
