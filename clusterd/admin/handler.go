package admin

import (
	"cmp"
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/remote/throttle"
)

// The limits of requests: how many are handled at a time, beside probes, and how long
// the body of one may be.
const (
	maxRequests = 32
	maxStreams  = 16
	maxBody     = 64 << 10
)

// Handler is one node's service as an http.Handler, for a program that has an HTTP server. [Serve]
// starts a server too.
type Handler struct {
	node     *clusterd.Node
	cfg      Config
	log      *slog.Logger
	mux      *http.ServeMux
	relayMux *http.ServeMux // what other nodes may ask for
	inflight chan struct{}  // semaphore for queries and commands
	streams  chan struct{}  // semaphore for event streams
	index    []string
	wasUp    atomic.Bool
}

// New creates the service of a node. A node can have only one.
func New(node *clusterd.Node, cfg Config) (*Handler, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	h := &Handler{
		node: node, cfg: cfg, log: throttle.Logger(node.System().Log()),
		mux: http.NewServeMux(), relayMux: http.NewServeMux(),
		inflight: make(chan struct{}, maxRequests), streams: make(chan struct{}, maxStreams),
	}
	h.routes()
	if err := h.startRelayActor(); err != nil {
		return nil, fmt.Errorf("admin: does this node have an admin service already? %w", err)
	}
	h.cfg.drain(node)
	return h, nil
}

func (h *Handler) routes() {
	h.routeProbe("/startup", "200 once this node was Up", h.started)
	h.routeProbe("/ready", "200 while this node wants work", h.ready)
	h.routeProbe("/alive", "200 unless only a restart of the process helps", h.node.Alive)
	h.routeQuery("/cluster", "the members: status, reachability, age, roles, version, who leads", func(r *http.Request) (any, error) {
		return clusterOf(h.node.Self().Address, snapshotOf(r.Context(), h.node)), nil
	})
	h.routeQuery("/why", "member=ADDRESS: why a member, or a node that is none, is in its state", h.why, "member")
	h.routeQuery("/node", "this node: health, entities by kind, dead letters by reason, its store", func(*http.Request) (any, error) { return h.ownReport(), nil })
	h.routeQuery("/nodes", "the same of all members", func(r *http.Request) (any, error) { return h.reports(r.Context()), nil })
	h.routeQuery("/peers", "the connections of this node: messages, queues, latency", func(*http.Request) (any, error) { return peersOf(h.node), nil })
	h.routeQuery("/shards", "kind=NAME: where slots are; without it how many each node has, and durable shards with their copies", h.shards, "kind")
	h.routeQuery("/topics", "the topics with the most subscribers", h.topics)
	h.routeQuery("/tables", "replicated maps, sets and counters, with their size", h.tables)
	h.routeQuery("/overview", "members, reports and shards at once, with what is wrong and what helps", h.overview)
	h.routeLocal("GET /events", "what changes, as server-sent events", limit(h.streams, h.events))
	h.routeCommand("/leave", "drains this node: it hands over what it runs, leaves and ends", h.leave)
	h.routeCommand("/down", "member=ADDRESS: removes a member without its doing", h.down, "member")
	h.routeCommand("/finalize", "ends the upgrade of the whole cluster", h.finalize)
	h.routeCommand("/shutdown", "stops the whole cluster", h.shutdown)
	h.routeCommand("/recover", "goes on without the unreachable members when there is no quorum", h.recover)
	h.routeCommand("/yield", "this cluster ends, and joins the other one of the same name that it has met", h.yield)
	h.routeCommand("/move", "shard=NUMBER, to=ADDRESS: another node that keeps a durable shard leads it; all else rebalances by itself", h.move, "shard", "to")
	h.routeCommand("/loglevel", "level=debug, info, warn or error", h.logLevel, "level")
	h.routeLocal("POST /backup", "a copy of this node's store; store=NAME: of one of several", limit(h.inflight, h.backup))
	h.routeMetrics()
	h.routePage()
}

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Content-Type-Options", "nosniff") // names are users' text, never a page
	w.Header().Set("Cache-Control", "no-store")
	r.Body = http.MaxBytesReader(w, r.Body, maxBody)
	if err := r.ParseForm(); err != nil { // half a form could be another command
		respond(w, nil, refuse(http.StatusBadRequest, "the form cannot be read: %s", err))
		return
	}
	if r.ContentLength != 0 {
		if n, _ := r.Body.Read(make([]byte, 1)); n > 0 { // ParseForm passes over what is no form
			respond(w, nil, refuse(http.StatusBadRequest, "the body is not read: put the arguments into the URL, or POST them as application/x-www-form-urlencoded"))
			return
		}
	}
	h.mux.ServeHTTP(w, r)
}

// serveIndex is what GET / answers to clients other than browsers.
func (h *Handler) serveIndex(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	fmt.Fprintf(w, "%s\n\nPOST needs the header Authorization: Bearer TOKEN; dry-run=true only tells what it would do.\n"+
		"at=ADDRESS asks the member at that address.\n", strings.Join(h.index, "\n"))
}

func (h *Handler) addToIndex(pattern, about string) {
	h.index = append(h.index, fmt.Sprintf("%-15s %s", pattern, about))
}

// statusError is an error with an HTTP status.
type statusError struct {
	status int
	text   string
}

func (e *statusError) Error() string { return e.text }

func refuse(status int, format string, args ...any) error {
	return &statusError{status, fmt.Sprintf(format, args...)}
}

// routeQuery registers a GET route that responds with what f returns; args are its arguments.
func (h *Handler) routeQuery(path, about string, f func(r *http.Request) (any, error), args ...string) {
	h.routeJSON("GET "+path, about, func(r *http.Request) (any, error) {
		if err := checkArguments(r.Form, slices.Concat(args, []string{"at"})); err != nil {
			return nil, err
		}
		return f(r)
	})
}

// Effect is the response to a command.
type Effect struct {
	DryRun bool   `json:"dry_run"`
	Text   string `json:"text"` // what is done, or would be
}

// routeCommand registers a POST route. f returns the description and the effect; args are its
// arguments.
func (h *Handler) routeCommand(path, about string, f func(r *http.Request) (string, effect, error), args ...string) {
	h.routeJSON("POST "+path, about, func(r *http.Request) (any, error) {
		dry, err := h.authorize(r, args...)
		if err != nil {
			return nil, err
		}
		text, do, err := f(r)
		if err != nil || dry {
			return Effect{dry, text}, err
		}
		ctx, cancel := context.WithTimeout(r.Context(), commandTimeout)
		defer cancel()
		if err := do(ctx); errors.Is(err, context.DeadlineExceeded) {
			return nil, fmt.Errorf("not done within %v, and it may still take effect: %w", commandTimeout, err)
		} else if err != nil {
			return nil, err
		}
		h.log.Info("admin command", "command", strings.TrimPrefix(path, "/"), "from", r.RemoteAddr, "effect", text)
		return Effect{Text: text}, nil
	})
}

// authorize lets nobody pass without the token, checks the arguments, and reads whether it is a dry run.
func (h *Handler) authorize(r *http.Request, args ...string) (dry bool, err error) {
	if h.cfg.Token == "" {
		return false, refuse(http.StatusForbidden, "%s takes no commands: its program sets no admin.Config.Token, which the samples take from $PANDO_TOKEN", h.node.System().Address())
	}
	token, _ := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if subtle.ConstantTimeCompare([]byte(token), []byte(h.cfg.Token)) != 1 {
		h.log.Warn("admin command refused: not the token", "from", r.RemoteAddr)
		return false, refuse(http.StatusUnauthorized, "a command needs the token of this node: Authorization: Bearer TOKEN")
	}
	if err := checkArguments(r.Form, slices.Concat(args, []string{"at", "dry-run"})); err != nil {
		return false, err
	}
	switch v := r.FormValue("dry-run"); v {
	case "", "false":
		return false, nil
	case "true":
		return true, nil
	default:
		return false, refuse(http.StatusBadRequest, "dry-run=%q: want true or false", v)
	}
}

// checkArguments refuses unknown, empty and repeated arguments. A typo could otherwise turn a dry run
// into a real one, hit another node, or answer a different query.
func checkArguments(form url.Values, known []string) error {
	for _, name := range slices.Sorted(maps.Keys(form)) {
		switch values := form[name]; {
		case !slices.Contains(known, name):
			return refuse(http.StatusBadRequest, "this request has no argument %q: it takes %s", name, strings.Join(known, ", "))
		case len(values) != 1:
			return refuse(http.StatusBadRequest, "%s is given %d times", name, len(values))
		case values[0] == "":
			return refuse(http.StatusBadRequest, "%s is empty: give it a value, or leave it out", name)
		}
	}
	return nil
}

// routeJSON registers a JSON route, served here or relayed to the member that the request names.
// Requests that need the table of durable shards go to a member that has it.
func (h *Handler) routeJSON(pattern, about string, f func(r *http.Request) (any, error)) {
	h.addToIndex(pattern, about)
	local := func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-h.node.Done(): // in a program that serves on, it knows nothing new
			respond(w, nil, clusterd.ErrStopped)
		default:
			v, err := f(r)
			respond(w, v, err)
		}
	}
	h.relayMux.HandleFunc(pattern, limit(h.inflight, local))
	h.mux.HandleFunc(pattern, limit(h.inflight, func(w http.ResponseWriter, r *http.Request) {
		if !r.Form.Has("at") && (pattern == "GET /shards" || pattern == "POST /move") && h.lacksShards() {
			r.Form.Set("at", cmp.Or(shardsHost(h.reports(r.Context())), h.node.Self().Address))
		}
		if at := r.FormValue("at"); at != "" && at != h.node.Self().Address {
			h.relay(w, r)
			return
		}
		local(w, r)
	}))
}

// routeLocal registers a route that cannot be relayed: streams, probes and metrics.
func (h *Handler) routeLocal(pattern, about string, f http.HandlerFunc) {
	h.addToIndex(pattern, about)
	h.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		if at := r.FormValue("at"); at != "" && at != h.node.Self().Address {
			respond(w, nil, refuse(http.StatusBadRequest, "this cannot be passed on: ask %s itself, at its admin address", at))
			return
		}
		f(w, r)
	})
}

// limit responds with 503 while the semaphore is full.
func limit(places chan struct{}, f http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		select {
		case places <- struct{}{}:
			defer func() { <-places }()
			f(w, r)
		default:
			w.Header().Set("Retry-After", "1")
			respond(w, nil, refuse(http.StatusServiceUnavailable, "%d requests are in hand already: try again", cap(places)))
		}
	}
}

// respond writes v as JSON, or the error with the status that suits it.
func respond(w http.ResponseWriter, v any, err error) {
	status := http.StatusOK
	if err != nil {
		status, v = statusOf(err), map[string]string{"error": err.Error()}
	}
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		status, text = http.StatusInternalServerError, []byte(`{"error": "the answer is no JSON"}`)
	}
	if status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(text, '\n')) // whoever asked is gone
}

func statusOf(err error) int {
	var r *statusError
	switch {
	case errors.As(err, &r):
		return r.status
	case errors.Is(err, context.DeadlineExceeded):
		return http.StatusGatewayTimeout
	case errors.Is(err, clusterd.ErrNotMember), errors.Is(err, clusterd.ErrStopped):
		return http.StatusServiceUnavailable
	}
	return http.StatusConflict // the cluster does not do it now, and says why
}

// commandTimeout bounds how long a command may take that waits for the cluster.
const commandTimeout = 20 * time.Second
