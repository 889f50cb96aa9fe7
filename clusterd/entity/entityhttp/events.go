package entityhttp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	cursorHeader    = "Last-Event-ID"
	cursorParameter = "lastEventId"
	afterNow        = "now"

	// Browsers discard a message without data. An empty ID makes the client forget its cursor.
	gapFormat      = "event: gap\ndata: {}\nid: %s\n\n"
	positionFormat = "event: position\ndata: {}\nid: %s\n\n"
)

// Events returns a route for GET that streams an entity's events with [entity.Kind.Follow]. The kind
// must keep a history. Each message has its cursor as its ID, and an object with "name", "time" and
// "value" as its data.
//
// The stream resumes after the cursor in the header Last-Event-ID, or else in the parameter "lastEventId" or
// "after". Without one it begins with the oldest retained event, or with the next new one if "after" is
// "now". If events after the cursor may have been dropped, the stream sends an event named "gap", and
// continues as it would without a cursor. The cursor of an empty history does not detect events that were
// both emitted and erased after it.
//
// An event named "position" only carries a cursor. It replaces a heartbeat, or ends the stream, if the
// history is empty or ends with hidden events. If "after" is "now", or "lastEventId" is present, the stream
// also begins with one unless it has another message, so that the client knows that the entity has answered.
func Events[S any](pattern string, k *entity.Kind[S]) Route {
	return Route{pattern, readMethods, eventsRoute{kind: k}.bind}
}

// eventSource is an [entity.Kind] with any type of state.
type eventSource interface {
	Follow(ctx context.Context, via entity.Caller, id string, after entity.Cursor) iter.Seq2[entity.Record[any], error]
}

type eventsRoute struct {
	kind  eventSource
	types map[string]apijson.Type // by the event's name
}

// eventsRequest is an alias, so that it does not become a definition in the OpenAPI document.
type eventsRequest = struct {
	After       string `json:"after"`
	LastEventID string `json:"lastEventId"`
}

type eventMessage struct {
	Name  string          `json:"name"`
	Time  time.Time       `json:"time"`
	Value json.RawMessage `json:"value"`
}

func (e eventsRoute) bind(h *handler, p pattern) (endpoint, error) {
	kind, declared, hasHistory := typed.EventTypes(e.kind)
	if !hasHistory || len(declared) == 0 {
		return nil, errors.New("the kind needs events, and the option entity.KeepHistory")
	}
	s, err := newSignature(h, p, typesOf[eventsRequest, entity.None](), http.StatusOK)
	if err != nil {
		return nil, err
	}
	e.types = map[string]apijson.Type{}
	for _, name := range slices.Sorted(maps.Keys(declared)) {
		if e.types[name], err = apijson.For(declared[name]); err != nil {
			return nil, err
		}
	}
	h.document.addEvents(s, h.allowedEvents(p, kind, e.types))
	return func(w http.ResponseWriter, r *http.Request) error {
		var req eventsRequest
		return h.serveStream(w, r, s, &req, func(ctx context.Context, id string, out *stream) error {
			return e.follow(ctx, h.via, id, newEventStream(out, r, req))
		})
	}, nil
}

func (e eventsRoute) follow(ctx context.Context, via entity.Caller, id string, out *eventStream) error {
	for {
		err := e.followUntilGap(ctx, via, id, out)
		if malformed := out.cursor != "" && errors.Is(err, entity.ErrBadCall); !malformed && !errors.Is(err, entity.ErrGap) {
			return err
		}
		out.cursor, out.gap = "", true
	}
}

func (e eventsRoute) followUntilGap(ctx context.Context, via entity.Caller, id string, out *eventStream) error {
	ctx = caller.WithTracker(ctx, caller.Tracker{FromNewest: out.fromNow && out.cursor == "", Reached: out.reached})
	for record, err := range e.kind.Follow(ctx, via, id, entity.Cursor(out.cursor)) {
		if err != nil {
			return err
		}
		value, err := e.types[record.Name].Encode(record.Value)
		if err != nil {
			return err
		}
		data, err := json.Marshal(eventMessage{record.Name, record.Time.UTC(), value})
		if err != nil {
			return err
		}
		if err := accountOf(ctx).reserveMessage(ctx, data); err != nil {
			return err
		}
		out.sendEvent(data, record.Cursor())
	}
	return nil
}

// eventStream is a stream that keeps its client's cursor current.
type eventStream struct {
	*stream
	cursor  string
	fromNow bool
	gap     bool // the client has not been told of a gap yet
	waiting bool // the client waits for its first message
}

func newEventStream(out *stream, r *http.Request, req eventsRequest) *eventStream {
	s := &eventStream{stream: out, cursor: cmp.Or(r.Header.Get(cursorHeader), req.LastEventID), fromNow: req.After == afterNow}
	s.waiting = s.fromNow || r.URL.Query().Has(cursorParameter)
	if !s.fromNow {
		s.cursor = cmp.Or(s.cursor, req.After)
	}
	return s
}

func (s *eventStream) sendEvent(data []byte, cursor entity.Cursor) {
	if s.gap {
		s.send(gapFormat, "")
	}
	s.send("data: %s\nid: %s\n\n", data, cursor)
	s.cursor, s.gap, s.waiting = string(cursor), false, false
}

// reached is called only after the guards have admitted the user.
func (s *eventStream) reached(cursor string) {
	s.open()
	switch {
	case s.gap:
		s.send(gapFormat, cursor)
	case s.waiting:
		s.send(positionFormat, cursor)
	case cursor != s.cursor:
		s.sendLater(positionFormat, cursor)
	}
	s.cursor, s.gap, s.waiting = cursor, false, false
}
