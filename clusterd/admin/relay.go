package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

// actorName is the actor of each node that answers other nodes. Package remote chooses its lane by this name.
const actorName = "pando.admin"

// relayTimeout is how long another node may take to respond. It slightly exceeds commandTimeout.
const relayTimeout = commandTimeout + 2*time.Second

// pingTimeout bounds the query that precedes a relayed command. With relayTimeout it fits into
// requestTimeout.
const pingTimeout = 5 * time.Second

// maxRelayedBytes is just below the transport's default message limit of 4 MiB.
const maxRelayedBytes = 4<<20 - 4<<10

// Relayed requests and responses are sent between nodes as JSON. For compatibility, fields may only be
// added.
type (
	relayedRequest struct {
		Method string
		Path   string // without the query
		Form   url.Values
		Token  string // the header Authorization
		// CheckNames makes the member look up the names that it needs, before it handles the request.
		CheckNames bool
		// MeasureHeap makes the member bring the figures of its heap up to date.
		MeasureHeap bool
		// MeasureStates asks for BytesToMove.
		MeasureStates bool
	}
	relayedResponse struct {
		Status int
		Body   json.RawMessage
		// BytesToMove is how much memory the member's in-memory entities need on other nodes.
		BytesToMove uint64
	}
)

// relay forwards a request to the member that its at argument names, and copies the response.
func (h *Handler) relay(w http.ResponseWriter, r *http.Request) {
	at := r.FormValue("at")
	if n := len(r.Form["at"]); n > 1 { // the member that checks the other arguments does not get this one
		respond(w, nil, refuse(http.StatusBadRequest, "at is given %d times", n))
		return
	}
	r.Form.Del("at")
	pass := h.roundTrip
	if r.Method == http.MethodPost {
		pass = h.relayCommand
	}
	a, err := pass(r.Context(), at, relayedRequest{Method: r.Method, Path: r.URL.Path, Form: r.Form, Token: "Bearer " + bearerToken(r)})
	if err != nil {
		respond(w, nil, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(a.Status)
	_, _ = w.Write(a.Body) // an error means that the client is gone
}

// relayCommand relays a command only after the member has answered a query. A sent command cannot be
// cancelled: it would stay queued, and run whenever the member is reachable again.
func (h *Handler) relayCommand(ctx context.Context, at string, command relayedRequest) (relayedResponse, error) {
	first, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	if a, err := h.roundTrip(first, at, relayedRequest{Method: http.MethodGet, Path: "/peers"}); err != nil {
		return a, err
	}
	a, err := h.roundTrip(ctx, at, command)
	if err != nil && statusOf(err) != http.StatusRequestEntityTooLarge {
		err = fmt.Errorf("%w; the command was sent, and may still take effect", err)
	}
	return a, err
}

// noAdminError tells that a member has no admin service, which says nothing of its health.
type noAdminError struct{ error }

func (e noAdminError) Unwrap() error { return e.error }

func (h *Handler) roundTrip(ctx context.Context, at string, request relayedRequest) (a relayedResponse, err error) {
	question, invalid := json.Marshal(request)
	m, err := h.findMember(ctx, at)
	if err = errors.Join(invalid, err); err != nil {
		return a, err
	}
	if len(question) > maxRelayedBytes {
		return a, refuse(http.StatusRequestEntityTooLarge, "the request is too large to relay: send it directly to the admin address of %s", at)
	}
	timeout := relayTimeout
	if !m.Reachable { // it may still answer this node
		timeout = h.reportTimeout()
	}
	sys := h.node.System()
	to := actor.RefOf[[]byte](sys, pa.NewPID(at, actorName))
	raw, err := actor.Ask[[]byte](ctx, to.With(question).Within(timeout))
	switch {
	case errors.Is(err, actor.ErrNoActor), errors.Is(err, actor.ErrNotExposed):
		return a, noAdminError{refuse(http.StatusBadGateway, "%s has no admin service: its program does not start one", at)}
	case errors.Is(err, context.DeadlineExceeded) && !m.Reachable:
		return a, refuse(http.StatusBadGateway, "%s is unreachable: its process has exited or is paused, or the network is partitioned", at)
	case errors.Is(err, context.DeadlineExceeded):
		return a, refuse(http.StatusBadGateway, "%s did not respond in time", at)
	case err != nil:
		return a, refuse(http.StatusBadGateway, "%s did not respond: %s", at, err)
	}
	if err := json.Unmarshal(raw, &a); err != nil || a.Status < 200 || a.Status > 599 {
		return a, refuse(http.StatusBadGateway, "%s sent a response that this node cannot decode", at)
	}
	return a, nil
}

// countLostRequests counts the requests that became dead letters because their member was removed. An open
// page causes some in every crash, and they are none of the program's messages.
func (m *monitor) countLostRequests() {
	m.node.System().Subscribe(func(event any) {
		if l, ok := event.(*actor.DeadLetter); ok && l.To.GetId() == actorName && errors.Is(l.Reason, actor.ErrNodeRemoved) {
			m.lostRequests.Add(1)
		}
	})
}

// deadLetters returns the node's counts without the lost requests.
func (m *monitor) deadLetters() actor.DeadLetterCounts {
	lost := m.lostRequests.Load() // first, because the system counts a dead letter before it publishes it
	counts := m.node.System().DeadLetters()
	counts.NodeRemoved -= lost
	return counts
}

// startRelayActor starts the actor that answers other nodes.
func (h *Handler) startRelayActor() error {
	_, err := actor.Spawn(h.node.System(), actorName, actor.Func(func(c *actor.Context[[]byte], raw []byte) error {
		answer, from := c.Replier(), c.Proto().Sender().GetAddress()
		actor.Go(c, func(ctx context.Context) ([]byte, error) {
			return h.handleRelayed(ctx, from, raw)
		}, func(text []byte, err error) []byte {
			if err != nil {
				answer.Fail(err)
			} else {
				answer.Reply(text)
			}
			return c.None()
		})
		return nil
	}))
	if err == nil {
		h.node.Expose(actorName)
	}
	return err
}

func (h *Handler) handleRelayed(ctx context.Context, from string, raw []byte) ([]byte, error) {
	var q relayedRequest
	if err := json.Unmarshal(raw, &q); err != nil {
		return nil, fmt.Errorf("admin: malformed relayed request: %w", err)
	}
	r, err := http.NewRequestWithContext(ctx, q.Method, (&url.URL{Path: q.Path}).String(), http.NoBody)
	if err != nil {
		return nil, fmt.Errorf("admin: malformed relayed request: %w", err)
	}
	r.Form, r.PostForm, r.RemoteAddr = q.Form, url.Values{}, from
	r.Header.Set("Authorization", q.Token)
	if q.CheckNames {
		h.monitor.names.run(ctx)
	}
	if q.MeasureHeap {
		h.node.System().ServiceHandle().Memory().Refresh()
	}
	w := &recorder{header: http.Header{}, status: http.StatusOK}
	h.relayMux.ServeHTTP(w, r)
	switch {
	case w.body.Len() > maxRelayedBytes:
		w = badGateway("the response is too large to relay: send the request directly to that node's admin address")
	case !json.Valid(w.body.Bytes()): // ServeMux has replied with a plain-text error
		w = badGateway("that node does not support this request; it may run a different release")
	}
	a := relayedResponse{Status: w.status, Body: w.body.Bytes()}
	if q.MeasureStates {
		a.BytesToMove = h.bytesToMove(ctx, h.node.Self().Address)
	}
	return json.Marshal(a)
}

func badGateway(why string) *recorder {
	w := &recorder{header: http.Header{}}
	respond(w, nil, refuse(http.StatusBadGateway, "%s", why))
	return w
}

// recorder buffers the response to a relayed request.
type recorder struct {
	header http.Header
	status int
	body   bytes.Buffer
}

// Header implements http.ResponseWriter.
func (w *recorder) Header() http.Header { return w.header }

// WriteHeader implements http.ResponseWriter.
func (w *recorder) WriteHeader(status int) { w.status = status }

// Write implements http.ResponseWriter.
func (w *recorder) Write(b []byte) (int, error) { return w.body.Write(b) }
