package sharding

import (
	"fmt"
	"reflect"
	"strconv"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// serviceName is the name under which the services of all nodes find each other.
const serviceName = "slots"

// nodeState is the part of [clusterd.Node] that this package uses.
type nodeState interface {
	System() *actor.System
	MayAct() bool
	Finalized() uint32
	Self() clusterd.Member
	View() clusterd.View
}

// node adds the part of [clusterd.ServiceHandle] that this package uses. Tests replace it with a fake.
type node interface {
	nodeState
	Host(kind string) error
	PublishMeta(key, value string) error
	Compare(key, value string) error
	Attach(name string, s clusterd.Attached) error
	Attachment(name string) clusterd.Attached
	Post(to member.Node, service string, payload []byte)
	Poke(service string)
	Drained(service string)
	MayBeReplaced() bool
}

// wrapNode combines n and its service handle.
func wrapNode(n *clusterd.Node) node {
	return struct {
		nodeState
		clusterd.ServiceHandle
	}{n, n.ServiceHandle()}
}

// Host returns a service for clusterd.Config.Services that makes the node run entities of kind k.
// clusterd.Start fails if the kind is hosted twice, its name is invalid, or the options conflict.
func Host[M any](k actor.Kind[M], opts ...Option) clusterd.Service { return hostService[M]{k, opts} }

// Proxy returns a service that lets a node send messages to entities without hosting any. It has no
// effect on a node that also uses [Host].
func Proxy() clusterd.Service { return proxyService{} }

type hostService[M any] struct {
	kind actor.Kind[M]
	opts []Option
}

// Install is called by clusterd.Start.
func (h hostService[M]) Install(n *clusterd.Node) error { return h.install(wrapNode(n)) }

func (h hostService[M]) install(n node) error {
	if h.kind.New == nil {
		return fmt.Errorf("sharding: kind %q has no constructor", h.kind.Name)
	}
	plainjson.Declare(reflect.TypeFor[M]()) // the kind may be a literal
	opts, err := applyOptions(h.kind.Name, h.opts)
	if err != nil {
		return err
	}
	s, err := serviceOf(n)
	if err != nil {
		return err
	}
	if !opts.matchesRole(n.Self().Info.Roles) {
		s.roles[h.kind.Name] = opts.role
		return nil
	}
	if err := n.Host(h.kind.Name); err != nil {
		return fmt.Errorf("sharding: %w", err)
	}
	if err := n.Compare("kind."+h.kind.Name, "memory"); err != nil { // a durable kind has its level there
		return fmt.Errorf("sharding: %w", err)
	}
	if count := countNumbered(opts.Always); count > 1 {
		if err := n.PublishMeta(numberedKey+h.kind.Name, strconv.Itoa(count)); err != nil {
			return fmt.Errorf("sharding: %w", err)
		}
	}
	opts.StateOf, opts.Encode = stateOf, encodeState
	movables := &movableKind{name: h.kind.Name, sys: n.System(), finalized: n.Finalized}
	health.Register(n.System(), movables.findings)
	opts.Prepare = movables.prepare
	router.Host(s.tokens, h.kind, opts.Options)
	return nil
}

var _ core.Checker = (*service)(nil)

// CheckInstalled implements core.Checker.
func (s *service) CheckInstalled() error { return s.tokens.CheckSaving() }

type proxyService struct{}

// Install is called by clusterd.Start.
func (proxyService) Install(n *clusterd.Node) error {
	_, err := serviceOf(wrapNode(n))
	return err
}

// serviceOf returns the node's one service, which the first call attaches.
func serviceOf(n node) (*service, error) {
	if s, ok := n.Attachment(serviceName).(*service); ok {
		return s, nil
	}
	s, err := newService(n)
	if err != nil {
		return nil, err
	}
	if err := n.Attach(serviceName, s); err != nil {
		return nil, fmt.Errorf("sharding: %w", err)
	}
	return s, nil
}

// Ref returns a ref to the entity of kind k with the given id. The ref stays valid when the entity
// moves. It is shorthand for k.Ref(n.System(), id).
func Ref[M any](n *clusterd.Node, k actor.Kind[M], id string) actor.Ref[M] {
	return k.Ref(n.System(), id)
}

// Home returns the address of the node that hosts or would host the entity, as far as n knows. For
// a durable kind, that is the primary of the entity's shard. It returns "" if no member hosts the
// kind, if sharding is not installed on n, and for the typed kinds of package entity.
func Home(n *clusterd.Node, kind, id string) string { return home(n, kind, id) }

func home(n nodeState, kind, id string) string { return locate(n, kind, slots.Of(id)).Address }
