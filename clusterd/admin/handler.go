package admin

import (
	"cmp"
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// These limit the concurrent requests and streams, and the size of a request's body. Probes are exempt from
// the limits on concurrency.
const (
	maxRequests = 32
	maxStreams  = 16
	maxBody     = 64 << 10
)

// Handler serves the admin API of one node as an http.Handler, for programs that already have an
// HTTP server. Other programs use [Serve].
type Handler struct {
	node     *clusterd.Node
	cfg      Config
	log      *slog.Logger
	mux      *http.ServeMux
	relayMux *http.ServeMux // the routes that other nodes may relay to this one
	inflight chan struct{}  // semaphore for queries and commands
	streams  chan struct{}  // semaphore for event streams
	index    []string
	timeline timeline
	typeScan chan struct{} // semaphore for listings of stored types
	wasUp    atomic.Bool
	monitor  *monitor
	removals removalLog
}

// New returns the admin handler of a node. A node can have only one.
func New(node *clusterd.Node, cfg Config) (*Handler, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	h := &Handler{
		node: node, cfg: cfg, monitor: newMonitor(node), log: proclimit.Logger(node.System().Log()),
		mux: http.NewServeMux(), relayMux: http.NewServeMux(),
		typeScan: make(chan struct{}, 1),
		inflight: make(chan struct{}, maxRequests), streams: make(chan struct{}, maxStreams),
	}
	h.routes()
	if err := h.startRelayActor(); err != nil {
		return nil, fmt.Errorf("admin: cannot start; this node may already have an admin service: %w", err)
	}
	if err := h.routeClusterBackup(); err != nil {
		return nil, fmt.Errorf("admin: cannot start the backup agent: %w", err)
	}
	h.monitor.countLostRequests()
	h.timeline.start(node)
	h.cfg.drain(node)
	go h.removals.follow(node)
	go h.monitor.names.watch()
	go h.leaveIfDiskFails()
	go h.monitor.logProblems(node.System().Log())
	return h, nil
}

func (h *Handler) routes() {
	stopChecks := make(chan struct{}, maxStreams) // separate, so that open pages cannot fail a preStop hook
	h.routeProbe("/startup", "startup probe: 200 once this node has been Up", h.started)
	h.routeProbe("/ready", "readiness probe: 200 while this node accepts work", h.ready)
	h.routeProbe("/alive", "liveness probe: 200 unless the process needs a restart", h.node.Alive)
	h.routeLocal("GET /safe-to-stop", "200 if the cluster can do without this node, or without member=ADDRESS, and otherwise 409; wait=DURATION waits for that", limit(stopChecks, h.safeToStop))
	h.routeQuery("/cluster", "the leader and the members, with status, reachability, age, roles and version", h.cluster)
	h.routeQuery("/why", "member=ADDRESS: explains the state of a member, or of a node that has not joined", h.why, "member")
	h.routeQuery("/node", "this node's health, entities by kind, dead letters by reason, and store", func(*http.Request) (any, error) { return h.ownReport(), nil })
	h.routeQuery("/nodes", "the /node report of every member", func(r *http.Request) (any, error) { return h.reports(r.Context()), nil })
	h.routeQuery("/peers", "this node's connections: messages, queues and latency", func(*http.Request) (any, error) { return peersOf(h.node), nil })
	h.routeQuery("/shards", "slots per node, and shards with their replicas; kind=NAME: the slot ranges of one kind", h.shards, "kind")
	h.routeQuery("/topics", "the topics with the most subscribers; requires the token", h.topics)
	h.routeQuery("/tables", "replicated maps, sets and counters, with their size; requires the token", h.tables)
	h.routeQuery("/overview", "members, node reports and shards, with problems and suggested fixes", h.overview)
	h.routeLocal("GET /events", "membership changes, as server-sent events", limit(h.streams, h.events))
	h.routeCommand("/leave", "this node hands off its entities, leaves the cluster and stops", h.leave)
	h.routeJSON("POST /drain", "copies this node's replicas to other nodes; repeat it every few seconds until done is true, and then POST /leave", h.drain)
	h.routeCommand("/down", "member=ADDRESS: forcibly removes a member", h.down, "member")
	h.routeCommand("/finalize", "finalizes a rolling upgrade, after which nodes cannot roll back", h.finalize)
	h.routeCommand("/shutdown", "stops the whole cluster", h.shutdown)
	h.routeCommand("/recover", "continues without the unreachable members after the quorum is lost", h.recover)
	h.routeCommand("/yield", "dissolves this cluster and joins the other detected cluster of the same name", h.yield)
	h.routeCommand("/move", "shard=NUMBER, to=ADDRESS: makes another replica the primary of a shard; everything else is rebalanced automatically", h.move, "shard", "to")
	h.routeCommand("/loglevel", "level=debug, info, warn or error", h.logLevel, "level")
	h.routeLocal("POST /backup", "a backup of this node's store; store=NAME selects one of several", limit(h.inflight, h.backup))
	h.routeInspection()
	h.routeData()
	h.routeRepairs()
	h.routeIndexes()
	h.routeProjections()
	h.routeMetrics()
	h.routePage()
}

// ServeHTTP implements http.Handler.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Content-Type-Options", "nosniff") // responses contain users' text, which must not be interpreted as HTML
	w.Header().Set("Cache-Control", "no-store")
	if r.Method != http.MethodPost || r.URL.Path != "/replace-state" && r.URL.Path != "/purge" {
		h.serveForm(w, r, maxBody)
	} else if err := h.checkToken(r); err != nil { // a large form is kept in memory only for an operator
		_, _ = io.CopyN(io.Discard, r.Body, maxStateBody) // a client that is still sending could miss the response
		respond(w, nil, err)
	} else {
		h.serveForm(w, r, maxStateBody)
	}
}

// serveForm parses a request whose body has at most maxBytes, and routes it.
func (h *Handler) serveForm(w http.ResponseWriter, r *http.Request, maxBytes int64) {
	r.Body = http.MaxBytesReader(w, r.Body, maxBytes)
	if err := r.ParseForm(); err != nil { // a partly parsed form could mean a different command
		respond(w, nil, refuse(http.StatusBadRequest, "cannot parse the form: %s", err))
		return
	}
	if r.ContentLength != 0 {
		if n, _ := r.Body.Read(make([]byte, 1)); n > 0 { // ParseForm ignores a body that is not a form
			respond(w, nil, refuse(http.StatusBadRequest, "unsupported request body: put the arguments in the URL, or POST them as application/x-www-form-urlencoded"))
			return
		}
	}
	h.mux.ServeHTTP(w, r)
}

// serveIndex is what GET / answers to clients other than browsers.
func (h *Handler) serveIndex(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	fmt.Fprintf(w, "%s\n\nPOST requires the header Authorization: Bearer TOKEN; dry-run=true shows the effect without applying it.\n"+
		"at=ADDRESS relays the request to the member at that address.\n", strings.Join(h.index, "\n"))
}

func (h *Handler) addToIndex(pattern, about string) {
	h.index = append(h.index, fmt.Sprintf("%-18s %s", pattern, about))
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
			return adminapi.Effect{DryRun: dry, Text: text}, err
		}
		ctx, cancel := context.WithTimeout(r.Context(), commandTimeout)
		defer cancel()
		name := strings.TrimPrefix(path, "/")
		log := h.node.System().Log().With("command", name, "from", r.RemoteAddr, "effect", text) // never throttled
		if err = do(ctx); err != nil {
			log.Warn("admin command did not complete", "error", err,
				"remedy", "it may still take effect, so check the result before you repeat it")
		}
		if errors.Is(err, context.DeadlineExceeded) {
			return nil, fmt.Errorf("the command did not finish within %v and may still take effect: %w", commandTimeout, err)
		} else if err != nil {
			return nil, err
		}
		log.Info("admin command")
		h.timeline.logCommand(name, text)
		return adminapi.Effect{Text: text}, nil
	})
}

// authorize checks the token and the arguments, and reports whether the request is a dry run.
func (h *Handler) authorize(r *http.Request, args ...string) (dry bool, err error) {
	if err := h.checkToken(r); err != nil {
		return false, err
	}
	if err := checkArguments(r.Form, slices.Concat(args, []string{"at", "dry-run"})); err != nil {
		return false, err
	}
	return boolArgument(r, "dry-run")
}

// boolArgument returns an argument that is false by default.
func boolArgument(r *http.Request, name string) (bool, error) {
	v := r.FormValue(name)
	if v != "" && v != "true" && v != "false" {
		return false, refuse(http.StatusBadRequest, "%s=%.40q: want true or false", name, v)
	}
	return v == "true", nil
}

func (h *Handler) checkToken(r *http.Request) error {
	if h.cfg.Token == "" {
		return refuse(http.StatusForbidden, "%s does not accept commands: its program does not set admin.Config.Token, which the sample servers read from $PANDO_TOKEN", h.node.System().Address())
	}
	if subtle.ConstantTimeCompare([]byte(bearerToken(r)), []byte(h.cfg.Token)) != 1 {
		h.log.Warn("admin command refused: invalid token", "from", r.RemoteAddr,
			"remedy", "give pandoctl the node's token in PANDO_TOKEN or with -token-file")
		return refuse(http.StatusUnauthorized, "commands require this node's token: Authorization: Bearer TOKEN")
	}
	return nil
}

// bearerToken returns the token of a request. The scheme is case-insensitive (RFC 9110, section 11.1),
// and may be omitted.
func bearerToken(r *http.Request) string {
	header := r.Header.Get("Authorization")
	if scheme, token, _ := strings.Cut(header, " "); strings.EqualFold(scheme, "Bearer") {
		return strings.TrimLeft(token, " ")
	}
	return header
}

// checkArguments refuses unknown, empty and repeated arguments. A typo could otherwise turn a dry run
// into a real one, hit another node, or answer a different query.
func checkArguments(form url.Values, known []string) error {
	for _, name := range slices.Sorted(maps.Keys(form)) {
		switch values := form[name]; {
		case !slices.Contains(known, name):
			return refuse(http.StatusBadRequest, "unknown argument %q: this request accepts %s", name, strings.Join(known, ", "))
		case len(values) != 1:
			return refuse(http.StatusBadRequest, "%s is given %d times", name, len(values))
		case values[0] == "" && name != "key": // a map may have the empty key
			return refuse(http.StatusBadRequest, "%s is empty: set a value or omit it", name)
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
		case <-h.node.Done(): // the program may keep serving, but a stopped node's state is stale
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
		if host := h.entityHost(r); host != "" {
			r.Form.Set("at", host)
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
			respond(w, nil, refuse(http.StatusBadRequest, "this request cannot be relayed: send it directly to the admin address of %s", at))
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
			respond(w, nil, refuse(http.StatusServiceUnavailable, "%d requests are already in progress: try again", cap(places)))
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
		status, text = http.StatusInternalServerError, []byte(`{"error": "cannot encode the response as JSON"}`)
	}
	if status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(text, '\n')) // an error means that the client is gone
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
	return http.StatusConflict // the cluster refuses the request in its current state
}

// commandTimeout limits how long a command waits for the cluster.
const commandTimeout = 20 * time.Second
