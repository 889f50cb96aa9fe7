package clusterbackup

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup/cut"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// The keys that services publish in a member's metadata. The first is also the name of its service.
const (
	durableKey  = "durable"
	ringKey     = "ring"
	externalKey = "entities.external"
)

// maxSessions limits concurrent backups, each of which keeps old states.
const maxSessions = 4

// Config configures an [Agent].
type Config struct {
	// Name is the name of the agent's actor, which must be the same on all nodes.
	Name string
	// Token must be the same on all nodes that have data.
	Token string
	// Disabled makes the agent refuse to give out any data.
	Disabled bool
	// Stores holds the snapshot function of each store. A node's only store may have the name "".
	Stores map[string]func() (store.Snapshot, error)
}

// shardHost is the service of durable entities.
type shardHost interface {
	cut.Host
	storeformat.Host
}

// shardHostOf returns nil unless the node hosts durable shards.
func shardHostOf(node *clusterd.Node) shardHost {
	if host, ok := node.ServiceHandle().Attachment(durableKey).(shardHost); ok && host.HostedShards() > 0 {
		return host
	}
	return nil
}

// EntitySnapshot returns the snapshot function of the store that holds a node's entities, or nil if there
// is none.
func EntitySnapshot(node *clusterd.Node) func() (store.Snapshot, error) {
	if host := shardHostOf(node); host != nil {
		if s, ok := host.HostedStore().(storeformat.Snapshotter); ok {
			return s.Snapshot
		}
	}
	return nil
}

// Agent serves one node's data to the coordinators of backups, and can coordinate backups itself.
type Agent struct {
	node   *clusterd.Node
	cfg    Config
	shards shardHost // nil unless the node hosts durable shards

	// durable remembers the name of the store of the durable shards, because even an unused snapshot can be costly.
	durable atomic.Pointer[string]

	mu       sync.Mutex
	sessions map[uint64]*session
}

// operation is what a coordinator asks of an agent. Each reply is a frame.
type operation string

const (
	opOpen      operation = "open"       // opens or renews a session; the reply is an inventory
	opRenew     operation = "renew"      // keeps the session from expiring
	opCut       operation = "cut"        // the reply is a cutReply
	opReadShare operation = "read share" // the reply is the next frame of the frozen shards
	opReadStore operation = "read store" // the reply is the next frame of a store
	opClose     operation = "close"
)

type request struct {
	Op        operation
	Session   uint64
	Token     string
	Cut       cut.Request `json:",omitzero"`
	Store     string
	ChunkSize int // the most data that the coordinator can receive in one frame
}

// inventory lists the data of a node.
type inventory struct {
	Shards     int // the number of shards in the cluster, or 0 if the node hosts none
	Stores     []string
	Replicated bool
	Denied     bool // the token is wrong, and no session was opened
}

func (i inventory) hasData() bool { return i.Shards > 0 || len(i.Stores) > 0 }

type cutReply struct {
	cut.Reply
	Frozen *cut.Frozen
}

// Start starts an agent, which stops with its node.
func Start(node *clusterd.Node, cfg Config) (*Agent, error) {
	cfg.Stores = maps.Clone(cfg.Stores)
	a := &Agent{node: node, cfg: cfg, shards: shardHostOf(node), sessions: map[uint64]*session{}}
	if _, err := actor.Spawn(node.System(), cfg.Name, actor.Func(a.receive)); err != nil {
		return nil, err
	}
	node.Expose(cfg.Name)
	return a, nil
}

func (a *Agent) receive(c *actor.Context[[]byte], raw []byte) error {
	replier, from := c.Replier(), c.Proto().Sender().GetAddress()
	actor.Go(c, func(ctx context.Context) (frame, error) {
		return a.handle(ctx, from, raw)
	}, func(f frame, err error) []byte {
		if err != nil {
			f = encodeError(err)
		}
		replier.Reply([]byte(f))
		return c.None()
	})
	return nil
}

func (a *Agent) handle(ctx context.Context, from string, raw []byte) (frame, error) {
	// Clients must not pause or copy the cluster. A caller on this node has a reserved address.
	if !strings.HasPrefix(from, "$") && !isMember(a.node.View(), from) {
		return nil, errors.New("it does not know the coordinating node as a member")
	}
	var req request
	if err := json.Unmarshal(raw, &req); err != nil {
		return nil, fmt.Errorf("malformed request: %w", err)
	}
	if req.Op == opOpen {
		return a.open(ctx, req)
	}
	a.mu.Lock()
	s := a.sessions[req.Session]
	a.mu.Unlock()
	if s == nil || !a.accepts(req.Token) {
		return nil, errNoSession
	}
	return s.handle(req)
}

func (a *Agent) accepts(token string) bool {
	return !a.cfg.Disabled && subtle.ConstantTimeCompare([]byte(token), []byte(a.cfg.Token)) == 1
}

// open starts a session that ends with ctx at the latest.
func (a *Agent) open(ctx context.Context, req request) (frame, error) {
	replicated := tables.Of(a.node).Stats() // none if the service is not installed
	inv := inventory{Stores: slices.Sorted(maps.Keys(a.cfg.Stores)), Replicated: len(replicated) > 0, Denied: !a.accepts(req.Token)}
	if a.shards != nil {
		inv.Shards = a.shards.HostedShards()
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	switch s := a.sessions[req.Session]; {
	case inv.Denied || !inv.hasData():
	case s != nil:
		s.renew()
	case len(a.sessions) >= maxSessions:
		return nil, fmt.Errorf("%d other backups are in progress", maxSessions)
	default:
		a.sessions[req.Session] = newSession(ctx, a, req)
	}
	return encodeValue(inv), nil
}

func (a *Agent) forget(session uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.sessions, session)
}

// chunkSize returns the most data that this node puts into a frame or can receive in one.
func (a *Agent) chunkSize() int {
	size := 1 << 20
	for size > minChunkSize && a.node.ServiceHandle().RequireMessageSize(2*size) != nil {
		size /= 2
	}
	return size
}

const minChunkSize = 512

func isMember(v clusterd.View, address string) bool {
	return slices.ContainsFunc(v.Members, func(m clusterd.Member) bool { return m.Address == address })
}
