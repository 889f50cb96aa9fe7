package entityhttp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const cursorHeader = "Last-Event-ID"

// Events returns a route for GET that streams an entity's events with [entity.Kind.Follow]. The kind
// must keep a history. Each message has its cursor as its ID, and an object with "name", "time" and
// "value" as its data.
//
// The stream resumes after the cursor in the header Last-Event-ID, or else in the parameter "after".
// Without one it begins with the oldest retained event. If the cursor matches no retained event, the
// stream sends an event named "gap", and continues with the oldest one.
func Events[S any](pattern string, k *entity.Kind[S]) Route {
	return Route{pattern, readMethods, eventsRoute[S]{kind: k}.bind}
}

type eventsRoute[S any] struct {
	kind  *entity.Kind[S]
	types map[string]apijson.Type // by the event's name
}

// eventsRequest is an alias, so that it does not become a definition in the OpenAPI document.
type eventsRequest = struct {
	After string `json:"after"`
}

type eventMessage struct {
	Name  string          `json:"name"`
	Time  time.Time       `json:"time"`
	Value json.RawMessage `json:"value"`
}

func (e eventsRoute[S]) bind(h *handler, p pattern) (endpoint, error) {
	declared, hasHistory := typed.EventTypes(e.kind)
	if !hasHistory || len(declared) == 0 {
		return nil, errors.New("the kind needs events, and the option entity.KeepHistory")
	}
	s, err := newSignature[eventsRequest, entity.None](h.document.schemas, p, http.StatusOK)
	if err != nil {
		return nil, err
	}
	e.types = map[string]apijson.Type{}
	for _, name := range slices.Sorted(maps.Keys(declared)) {
		if e.types[name], err = apijson.For(declared[name]); err != nil {
			return nil, err
		}
	}
	h.document.addEvents(s, e.types)
	return func(w http.ResponseWriter, r *http.Request) error {
		var req eventsRequest
		return h.serveStream(w, r, s, &req, func(ctx context.Context, id string, out *stream) error {
			return e.follow(ctx, h.via, id, entity.Cursor(cmp.Or(r.Header.Get(cursorHeader), req.After)), out)
		})
	}, nil
}

func (e eventsRoute[S]) follow(ctx context.Context, via entity.Caller, id string, after entity.Cursor, out *stream) error {
	var gap bool
	// An answer without events yields nothing, but shows that the guards have admitted the user.
	ctx = typed.WithObserver(ctx, func(_ typed.Request, o *durablepb.Outcome) {
		if o.Status != durablepb.Outcome_OK {
			return
		}
		if out.open(); gap {
			out.send("event: gap\nid:\ndata: {}\n\n") // the empty ID makes the client forget its cursor
			gap = false
		}
	})
	for ; ; after, gap = "", true {
		err := e.followUntilGap(ctx, via, id, after, out)
		if malformed := after != "" && errors.Is(err, entity.ErrBadCall); !malformed && !errors.Is(err, entity.ErrGap) {
			return err
		}
	}
}

func (e eventsRoute[S]) followUntilGap(ctx context.Context, via entity.Caller, id string, after entity.Cursor, out *stream) error {
	for record, err := range e.kind.Follow(ctx, via, id, after) {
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
		out.send("id: %s\ndata: %s\n\n", record.Cursor(), data)
	}
	return nil
}
