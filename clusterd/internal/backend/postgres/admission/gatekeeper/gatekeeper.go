// Package gatekeeper runs the rules of package admission on a node.
//
// It holds back the join messages of another process until a proof with it has succeeded, so nodes on
// different databases neither join nor merge with each other. A member without this backend can still let
// such a node into the cluster. The roster then keeps it pending.
package gatekeeper

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	serviceName    = "postgres.admission"
	processKey     = "entities.process" // in the metadata of members
	statusInterval = 250 * time.Millisecond
)

// Config configures a [Gatekeeper].
type Config struct {
	DB     *pgstore.DB
	Roster *admission.Roster
	Log    *slog.Logger
	// Admitted is called on the node's goroutine when the role is no longer pending. It must not block.
	Admitted func()
	// Available reports whether the node's renewals of the lease succeed. It must not block.
	Available func() bool
	// Meta is published with the process number, if the node's metadata has room.
	Meta []member.Pair
}

// Gatekeeper is the attached service of one node. Role and Waiting are safe for concurrent use.
type Gatekeeper struct {
	cfg     Config // the node's goroutine owns the roster
	node    *clusterd.Node
	command core.Command
	process uint64
	peers   peers
	suspension

	role    atomic.Uint32
	refusal atomic.Pointer[string] // of the latest proof that has failed

	inMemoryKinds bool                          // a member hosts kinds of package sharding; owned by the node's goroutine
	stranded      atomic.Pointer[strandedReply] // the latest one

	queue  chan step          // a full queue drops steps, whose proofs are repeated
	cancel context.CancelFunc // nil until the first step; owned by the node's goroutine
	worker sync.WaitGroup
}

var _ core.Gatekeeper = (*Gatekeeper)(nil)

// message travels as JSON, and has the process and one other field.
type message struct {
	Process  uint64            `json:"process"`
	Proof    *admission.Proof  `json:"proof,omitempty"`
	Status   *admission.Status `json:"status,omitempty"`
	Inquiry  bool              `json:"inquiry,omitempty"`
	Stranded bool              `json:"stranded,omitempty"`
}

// Install attaches a gatekeeper to a node.
func Install(n *clusterd.Node, cfg Config) (*Gatekeeper, error) {
	g := &Gatekeeper{cfg: cfg, node: n, process: uint64(pgstore.NewToken()), queue: make(chan step, maxSteps)}
	return g, n.ServiceHandle().Attach(serviceName, g)
}

// Of returns the gatekeeper of a node, which must have one.
func Of(n *clusterd.Node) *Gatekeeper { return n.ServiceHandle().Attachment(serviceName).(*Gatekeeper) }

// Role returns the node's role.
func (g *Gatekeeper) Role() admission.Role { return admission.Role(g.role.Load()) }

var _ clusterd.Starting = (*Gatekeeper)(nil)

// Waiting implements [clusterd.Starting].
func (g *Gatekeeper) Waiting() string {
	switch role, refusal := g.Role(), g.refusal.Load(); {
	case role == admission.OtherProgram:
		return "this program shares no kind with the running hosts or the stored data; give each program its own schema with Backend.Schema " +
			"(postgres.Config.Schema, or Database.Schema in package app), or set entity.Config.IgnoreMissingTypes if it replaces the other program"
	case role != admission.Pending:
		return ""
	case refusal != nil:
		return *refusal
	}
	return "this node has not confirmed yet that it shares its database with the cluster"
}

// SetCommand implements [core.Commander].
func (g *Gatekeeper) SetCommand(c core.Command) { g.command = c }

// Process implements [core.Gatekeeper].
func (g *Gatekeeper) Process() uint64 { return g.process }

// OptionalMeta implements [core.Gatekeeper].
func (g *Gatekeeper) OptionalMeta() []member.Pair {
	return append(slices.Clip(g.cfg.Meta), member.Pair{Key: processKey, Value: strconv.FormatUint(g.process, 16)})
}

// Screen implements [core.Gatekeeper].
func (g *Gatekeeper) Screen(p *core.Packet) (pass bool) {
	if p.Process == g.process || g.peers.screen(p) {
		return true
	}
	g.beginProof(admission.Peer{Node: p.From, Process: p.Process})
	return false
}

// ViewActive implements [clusterd.Attached].
func (g *Gatekeeper) ViewActive(v clusterd.ViewActive) {
	g.inMemoryKinds = slices.ContainsFunc(v.Members, func(m clusterd.Member) bool { return len(m.Info.Kinds) > 0 })
	self := member.Node{Address: g.node.System().Address(), UID: g.node.System().UID()}
	var members []admission.Peer
	for _, m := range (clusterd.Snapshot{Members: v.Members}).ByAge() {
		if m.Node == self {
			members = append(members, admission.Peer{Node: self, Process: g.process})
		} else if process, ok := processOf(m); ok {
			members = append(members, admission.Peer{Node: m.Node, Process: process})
			g.peers.noteMember(process)
		}
	}
	g.cfg.Roster.SetView(self, v.Number, members)
	g.decide()
}

// processOf returns false for a member without this backend or with full metadata.
func processOf(m clusterd.Member) (process uint64, ok bool) {
	i := slices.IndexFunc(m.Info.Meta, func(p member.Pair) bool { return p.Key == processKey })
	if i < 0 {
		return 0, false
	}
	process, err := strconv.ParseUint(m.Info.Meta[i].Value, 16, 64)
	return process, err == nil
}

// Receive implements [clusterd.Attached]. It ignores a malformed message.
func (g *Gatekeeper) Receive(from member.Node, payload []byte) {
	var m message
	switch err := json.Unmarshal(payload, &m); {
	case err != nil:
	case m.Inquiry:
		g.answerInquiry(from)
	case m.Stranded:
		g.stranded.Store(&strandedReply{from.Address, time.Now()})
	case m.Proof != nil:
		g.peers.noteProof(m.Process)
		g.enqueue(step{admission.Peer{Node: from, Process: m.Process}, *m.Proof})
	case m.Status != nil:
		if g.cfg.Roster.Receive(from, *m.Status) {
			g.postStatus(from)
		}
		g.decide()
	}
}

// Tick implements [clusterd.Attached].
func (g *Gatekeeper) Tick(now time.Time) time.Time {
	g.decide()
	if g.Role() != admission.Pending {
		return time.Time{}
	}
	for _, p := range g.cfg.Roster.Others() {
		g.postStatus(p.Node)
	}
	return now.Add(statusInterval)
}

// Removed implements [clusterd.Attached].
func (g *Gatekeeper) Removed(context.Context) error {
	g.cfg.Roster.Reset()
	g.role.Store(uint32(admission.Pending))
	g.refusal.Store(nil)
	return nil
}

// Stop implements [clusterd.Attached].
func (g *Gatekeeper) Stop(context.Context) {
	if g.cancel != nil {
		g.cancel()
		g.worker.Wait()
	}
}

// Leaving implements [clusterd.Attached]. There is nothing to hand off.
func (g *Gatekeeper) Leaving() { g.node.ServiceHandle().Drained(serviceName) }

// The other methods of [clusterd.Attached] do nothing, because all messages are repeated.

func (*Gatekeeper) SendFailed(member.Node, []byte, error) {}
func (*Gatekeeper) Fenced(bool)                           {}

func (g *Gatekeeper) decide() {
	for _, p := range g.cfg.Roster.Decide(g.peers.shares) {
		g.beginProof(p)
	}
	role := g.cfg.Roster.Status().Role
	if role == g.Role() {
		return
	}
	g.role.Store(uint32(role))
	if role == admission.OtherProgram {
		g.cfg.Log.Error("another program uses this database schema", "error", g.Waiting())
	}
	g.cfg.Admitted()
}

func (g *Gatekeeper) postStatus(to member.Node) {
	g.post(to, message{Status: new(g.cfg.Roster.Status())})
}

func (g *Gatekeeper) post(to member.Node, m message) {
	m.Process = g.process
	payload, _ := json.Marshal(m) // it has only numbers, booleans and strings
	g.node.ServiceHandle().Post(to, serviceName, payload)
}
