package protocluster

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/seedjoin/member"
)

// topology publishes Pando's membership as protoactor-go's member list.
type topology struct {
	cluster   *cluster.Cluster
	current   atomic.Pointer[roster]
	published chan struct{} // closed after the first update of the member list
}

// roster is an immutable list of the members that host grains.
type roster struct {
	members   cluster.Members
	kinds     map[string]bool // the entity kinds of their owners; nil until this node has joined
	addresses map[string]bool // the gRPC addresses of all nodes, including clients and joining nodes
}

func newTopology(c *cluster.Cluster) *topology {
	t := &topology{cluster: c, published: make(chan struct{})}
	t.current.Store(&roster{})
	return t
}

// follow updates the member list until n stops. The program's subscribers run on this goroutine.
func (t *topology) follow(n *clusterd.Node) {
	var joinedAs member.Node
	for range n.Events(context.Background()) {
		members, self := n.View().Members, n.Self().Node
		if !slices.ContainsFunc(members, func(m clusterd.Member) bool { return m.Node == self && isListed(m) }) {
			continue // a joining node may not know all members yet
		}
		next := newRoster(members)
		last := t.current.Swap(next)
		if !slices.EqualFunc(last.members, next.members, func(a, b *cluster.Member) bool { return a.Id == b.Id }) {
			t.cluster.MemberList.UpdateClusterTopology(slices.Clone(next.members)) // it sorts its argument
		}
		if last.kinds == nil {
			close(t.published)
		} else if self != joinedAs {
			// Grains did not report their termination to this client while it was removed.
			for _, m := range next.members {
				t.cluster.PidCache.RemoveByMember(m)
			}
		}
		joinedAs = self
	}
}

// await waits until the member list has been published or ctx is done.
func (t *topology) await(ctx context.Context) {
	select {
	case <-t.published:
	case <-ctx.Done():
	}
}

// lacks reports whether this node has joined a cluster in which no member hosts an entity kind.
func (t *topology) lacks(kind string) bool {
	kinds := t.current.Load().kinds
	return kinds != nil && !kinds[kind]
}

// includes reports whether a node of the cluster has announced a gRPC address.
func (t *topology) includes(address string) bool { return t.current.Load().addresses[address] }

// broadcast is like MemberList.BroadcastEvent, but does not race with updates of the list.
func (t *topology) broadcast(event proto.Message) {
	for _, m := range t.current.Load().members {
		t.cluster.ActorSystem.Root.Send(pa.NewPID(m.Address(), "eventstream"), event)
	}
}

func newRoster(members []clusterd.Member) *roster {
	r := &roster{kinds: map[string]bool{}, addresses: map[string]bool{}}
	for _, m := range members {
		entry := parseAnnouncement(m.Info, serviceName)
		if node := cmp.Or(entry, parseAnnouncement(m.Info, clientKey)); node != nil && m.Status < member.Down {
			r.addresses[node.Address()] = true
		}
		if entry == nil || !isListed(m) {
			continue
		}
		for _, name := range m.Info.Kinds {
			if kind, ok := grainKind(name); ok {
				entry.Kinds = append(entry.Kinds, kind)
				r.kinds[name] = true
			}
		}
		r.members = append(r.members, entry)
	}
	return r
}

// isListed includes unreachable and leaving members, because protoactor-go permanently blocks a
// member that was omitted once.
func isListed(m clusterd.Member) bool { return m.Status >= member.Up && m.Status < member.Down }

// clientKey is the key of a client's announcement. Nodes that announce under serviceName are members.
const clientKey = "protoclient"

// announcement is the service that publishes a node's gRPC address and system ID.
type announcement struct {
	key    string
	system *pa.ActorSystem
}

// Install is called by clusterd.Start.
func (a announcement) Install(n *clusterd.Node) error {
	err := n.ServiceHandle().PublishMeta(a.key, a.system.Address()+" "+a.system.ID)
	if a.key == clientKey {
		return nil // a client whose own Meta leaves no space works without an announcement
	}
	return err
}

// parseAnnouncement returns nil if the node has no announcement under key.
func parseAnnouncement(info member.Info, key string) *cluster.Member {
	i := slices.IndexFunc(info.Meta, func(p member.Pair) bool { return p.Key == key })
	if i < 0 {
		return nil
	}
	address, id, _ := strings.Cut(info.Meta[i].Value, " ")
	host, port, ok := splitAddress(address)
	if !ok {
		return nil
	}
	return &cluster.Member{Id: id, Host: host, Port: port}
}

// splitAddress keeps the brackets of an IPv6 host, because cluster.Member.Address does not add them.
func splitAddress(address string) (host string, port int32, ok bool) {
	i := strings.LastIndexByte(address, ':')
	n, err := strconv.ParseUint(address[i+1:], 10, 16)
	return address[:max(i, 0)], int32(n), i >= 0 && err == nil
}
