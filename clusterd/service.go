package clusterd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// Service extends a node, as sharding.Host and durable.Host do.
type Service interface {
	// Install is called once, before the node listens and joins. It may use
	// the node's actor system and its [ServiceHandle]. An error makes Start fail.
	Install(n *Node) error
}

// Attached is implemented by a service that follows membership views and exchanges messages with
// its counterparts on other nodes; see [ServiceHandle.Attach]. Its methods are called on the node's
// goroutine, one at a time. Only Removed and Stop may block.
type Attached interface {
	// ViewActive delivers each view that becomes active here, in order.
	ViewActive(v ViewActive)
	// Receive delivers a control message of the same service on another
	// member. The payload belongs to the callee.
	Receive(from member.Node, payload []byte)
	// SendFailed reports that a posted message probably did not arrive.
	SendFailed(to member.Node, payload []byte, err error)
	// Leaving asks the service to hand off its work. It is called after the ViewActive in which
	// this node is Leaving. The service calls [ServiceHandle.Drained] when it has finished.
	Leaving()
	// Fenced reports that the node has lost or regained its lease: hosted actors pause or resume. The
	// call may come late, so the service must still check [Node.MayAct] before each message.
	Fenced(fenced bool)
	// Tick is called at the time that it last returned, and after [ServiceHandle.Poke]. The zero
	// time schedules no call. Tick may also be called at other times.
	Tick(now time.Time) (next time.Time)
	// Removed reports that the cluster has removed this incarnation of the node. Other nodes have
	// taken over, so the service must immediately stop all work that has to be unique, and drop its
	// ownership state. It may keep outgoing messages until the next view.
	//
	// Removed may block until running handlers return or ctx is done. Returning an error stops the
	// node, because a running entity must not survive into the next incarnation. After it returns
	// nil, all further calls belong to the next incarnation, whose UID System.UID returns.
	Removed(ctx context.Context) error
	// Stop stops the service, and may block until ctx is done. No method is called after it.
	Stop(ctx context.Context)
}

// Starting is implemented by an [Attached] service that may still be waiting for other nodes after
// its own node is Up.
type Starting interface {
	// Waiting describes what the service is waiting for and how to fix that, or returns "" if the
	// service is ready. It must be safe for concurrent use.
	Waiting() string
}

// ServiceHandle is the part of a node's API that only the implementation of a [Service] needs.
// Applications do not use it. A handle is a small value that stays valid for the life of its node,
// even when the node rejoins its cluster.
//
// Methods that change what the node announces when it joins may be called only during
// [Service.Install], and return an error afterwards.
type ServiceHandle struct{ node *Node }

// ServiceHandle returns the node's API for service authors. If n is nil, as it is for an actor that
// is tested without a node, only Attachment, Loading and ShardOptions may be called on the result.
func (n *Node) ServiceHandle() ServiceHandle { return ServiceHandle{n} }

// attachment is an Attached service and its place in the loop.
type attachment struct {
	name    string
	service Attached
	tickAt  time.Time // when Tick is due; zero = never. Owned by the loop.
	drained bool      // owned by the loop
}

// memberService is the name under which the membership protocol itself travels.
const memberService = "member"

// errStarted is returned by calls that belong into a service's Install.
var errStarted = errors.New("clusterd: this method may be called only during Service.Install")

// maxKindName is the limit in bytes that actor.Kind documents.
const maxKindName = 128

// Host announces to all members that this node hosts entities of kind. Call it during Install.
func (h ServiceHandle) Host(kind string) error {
	n := h.node
	if n.started {
		return errStarted
	}
	if kind == "" || len(kind) > maxKindName || !utf8.ValidString(kind) || strings.ContainsAny(kind, "/#$") {
		return fmt.Errorf("clusterd: kind %q: want 1 to %d bytes of UTF-8 without '/', '#' or '$'", kind, maxKindName)
	}
	if slices.Contains(n.kinds, kind) {
		return fmt.Errorf("clusterd: kind %q is hosted twice", kind)
	}
	n.kinds = append(n.kinds, kind)
	return nil
}

// PublishMeta adds a key-value pair to Config.Meta, which is published to all members. The pair
// counts toward the size limit of Meta. Call it during Install.
func (h ServiceHandle) PublishMeta(key, value string) error {
	n := h.node
	if n.started {
		return errStarted
	}
	if _, taken := n.cfg.Meta[key]; taken {
		return fmt.Errorf("clusterd: %q is published twice", key)
	}
	with := Config{Meta: map[string]string{key: value}}
	maps.Copy(with.Meta, n.cfg.Meta)
	if err := with.checkMeta(); err != nil {
		return fmt.Errorf("clusterd: publish: %w", err)
	}
	n.cfg.Meta, n.serviceMeta[key] = with.Meta, value
	return nil
}

// republish lets services replace their published values, once all of them are installed.
func (n *Node) republish() {
	for _, a := range n.attached {
		if s, ok := a.service.(core.Republisher); ok {
			value := s.Republish()
			n.cfg.Meta[a.name], n.serviceMeta[a.name] = value, value
		}
	}
}

// abortServices notifies the services that were installed before Start failed.
func (n *Node) abortServices() {
	for _, a := range n.attached {
		if s, ok := a.service.(core.Aborter); ok {
			s.Abort()
		}
	}
}

// Compare makes the cluster refuse a node that has a different value for key, with an error that
// names both values. A node without the key, for example because it lacks the service,
// is admitted. Use it for settings on which nodes must agree to avoid losing or duplicating state.
// Prefix the key with the service's name, as in "durable.shards". Call it during Install.
func (h ServiceHandle) Compare(key, value string) error {
	n := h.node
	if n.started {
		return errStarted
	}
	if slices.ContainsFunc(n.serviceSettings, func(s seedjoin.Setting) bool { return s.Key == key }) {
		return fmt.Errorf("clusterd: two services of this node use %q; rename one of them", key)
	}
	n.serviceSettings = append(n.serviceSettings, seedjoin.Setting{Key: key, Value: value, Rule: seedjoin.MayMiss})
	return nil
}

// Attach registers s under name, which must be the same on all nodes. Call it during Install.
func (h ServiceHandle) Attach(name string, s Attached) error {
	n := h.node
	if n.started {
		return errStarted
	}
	if !validName(name) || name == memberService {
		return fmt.Errorf("clusterd: service name %q is not allowed", name)
	}
	if s == nil {
		return fmt.Errorf("clusterd: service %q is nil", name)
	}
	if h.Attachment(name) != nil {
		return fmt.Errorf("clusterd: service %q is attached twice", name)
	}
	if g, ok := s.(core.Gatekeeper); ok {
		n.gatekeeper = g
		g.SetCommand(n.command)
		g.SetFence(n.fence)
	}
	n.attached = append(n.attached, &attachment{name: name, service: s})
	return nil
}

// Attachment returns the service that is attached under name. It returns nil if there is none, or
// if the node is nil. It is safe for concurrent use once [Start] has returned; before that, only
// the goroutine that calls Install may use it.
func (h ServiceHandle) Attachment(name string) Attached {
	if h.node == nil {
		return nil
	}
	if a := h.node.attachment(name); a != nil {
		return a.service
	}
	return nil
}

func (n *Node) attachment(name string) *attachment {
	for _, a := range n.attached {
		if a.name == name {
			return a
		}
	}
	return nil
}

// Post sends a control message to the named service on another member. It never blocks, and reports
// undeliverable messages to [Attached.SendFailed]. It is safe for concurrent use, but must not be
// called during Install.
func (h ServiceHandle) Post(to member.Node, service string, payload []byte) {
	h.node.incarnation.Load().remote.Post(remote.Node(to), service, payload)
}

// Poke schedules a call of the named service's Tick method. It is safe for concurrent use.
func (h ServiceHandle) Poke(service string) { h.node.inbox.Put(tickRequest{service}, 0) }

// Drained reports that the named service has finished the hand-off that [Attached.Leaving]
// requested. It is safe for concurrent use.
func (h ServiceHandle) Drained(service string) { h.node.inbox.Put(serviceDrained{service}, 0) }

// MayBeReplaced reports whether other nodes may have taken over this node's work, in which case a
// service must not save state when it stops. It is the opposite of [Node.MayAct], except that it stays
// false in a cluster shutdown and when the last member leaves. It is safe for concurrent use.
func (h ServiceHandle) MayBeReplaced() bool { return !h.node.MayAct() && !h.node.fence.final.Load() }

// RequireMessageSize returns an error if Config.Transport limits messages to less than the given
// size. A service calls it during Install so that it fails early instead of waiting forever for
// messages that the transport drops.
func (h ServiceHandle) RequireMessageSize(bytes int) error {
	if limit := h.node.cfg.Transport.MaxMessage; limit != 0 && limit < bytes {
		return fmt.Errorf("the transport's MaxMessage is %d, want at least %d", limit, bytes)
	}
	return nil
}

// Simulated reports whether the node runs in a test's simulated network, where services need no store.
func (h ServiceHandle) Simulated() bool { return h.node.cfg.Harness.Listen != nil }

// ShardOptions returns the options with which to spawn the actor of a shard of typed or durable entities.
//
// Shards have their own workers, since a pool replaces only a limited number of blocked ones. If they shared the pool
// of the program's actors, that many actors that wait for a shard would keep it from answering.
func (h ServiceHandle) ShardOptions() []actor.SpawnOption {
	if h.node == nil || h.node.shardPool == nil {
		return nil
	}
	return []actor.SpawnOption{actor.WithDispatcher(h.node.shardPool)}
}
