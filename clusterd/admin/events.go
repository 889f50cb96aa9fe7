package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// keepAliveEvery is the interval between keepalive comments on an event stream.
const keepAliveEvery = 15 * time.Second

func (h *Handler) events(w http.ResponseWriter, r *http.Request) {
	if err := checkArguments(r.Form, []string{"at"}); err != nil {
		respond(w, nil, err)
		return
	}
	if cannotOutlastWriteTimeout(w, r) {
		respond(w, nil, refuse(http.StatusInternalServerError, "cannot stream, because a middleware's ResponseWriter has no Unwrap method"))
		return
	}
	ctx, cancel := context.WithCancel(r.Context())
	news := make(chan clusterd.Event)
	var following sync.WaitGroup
	following.Go(func() {
		defer close(news)
		for e := range h.node.Events(ctx) {
			select {
			case news <- e:
			case <-ctx.Done():
			}
		}
	})
	defer func() { cancel(); following.Wait() }()

	w.Header().Set("Content-Type", "text/event-stream")
	out := newStreamWriter(w)
	tick := time.NewTicker(keepAliveEvery)
	defer tick.Stop()
	for {
		text := ": still here\n\n"
		select {
		case e, ok := <-news:
			if !ok {
				return
			}
			text = h.eventText(e)
		case <-tick.C:
		}
		if _, err := io.WriteString(out, text); err != nil {
			return // the client has disconnected or stopped reading
		}
	}
}

// cannotOutlastWriteTimeout reports whether the server would break a stream, because w hides its deadline.
func cannotOutlastWriteTimeout(w http.ResponseWriter, r *http.Request) bool {
	server, ok := r.Context().Value(http.ServerContextKey).(*http.Server)
	return ok && server.WriteTimeout > 0 && errors.Is(http.NewResponseController(w).SetWriteDeadline(time.Now().Add(requestTimeout)), http.ErrNotSupported)
}

func (h *Handler) eventText(e clusterd.Event) string {
	self := h.node.Self()
	ev := eventOf(self.Address, e)
	switch budget := leavetime.Of(h.node.System()); e := e.(type) {
	case clusterd.MemberChanged:
		ev.Lost = budget.HasLossOf(e.Member.Address, e.Member.UID)
	case engine.SelfRemoved:
		ev.Lost = budget.HasLossOf(self.Address, self.UID)
	}
	data, err := json.Marshal(ev)
	if err != nil {
		return fmt.Sprintf(": cannot encode %s\n\n", ev.Type)
	}
	return fmt.Sprintf("event: %s\ndata: %s\n\n", ev.Type, data)
}

func eventOf(node string, e clusterd.Event) adminapi.Event {
	ev := adminapi.Event{Type: strings.TrimPrefix(fmt.Sprintf("%T", e), "engine."), Text: e.String()}
	about := func(m clusterd.Member) { row := memberOf(m); ev.Member = &row }
	switch e := e.(type) {
	case clusterd.Snapshot:
		c := clusterOf(node, e)
		ev.Cluster = &c
	case clusterd.MemberChanged:
		about(e.Member)
		ev.Cause = e.Cause
	case engine.SelfRemoved:
		ev.Cause = e.Cause
	case clusterd.ReachabilityChanged:
		about(e.Member)
	case engine.InfoChanged:
		about(e.Member)
	}
	return ev
}
