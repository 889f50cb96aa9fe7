package admin

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/seedjoin/member"
)

func memoryOf(n *clusterd.Node) adminapi.Memory {
	var heap, machine adminapi.Memory
	heap.Used, heap.Limit = n.System().ServiceHandle().Memory().Reading()
	machine.Used, machine.Limit = proclimit.Machine(os.DirFS("/"))
	if machine.Fraction() > heap.Fraction() {
		return machine
	}
	return heap
}

func heapOf(n *clusterd.Node) *adminapi.Heap {
	gauge := n.System().ServiceHandle().Memory()
	if live, limit := gauge.Reading(); limit > 0 {
		return &adminapi.Heap{Live: live, Room: gauge.Room()}
	}
	return nil
}

// measureHeaps precedes a survey for overflowRisks. A heap may have doubled since its last garbage collection. A
// member that does not finish in time reports its former figures.
func (h *Handler) measureHeaps(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	var asking errgroup.Group
	asking.SetLimit(maxParallelReports)
	for _, m := range h.node.View().Members {
		if m.Reachable && len(m.Info.Kinds) > 0 {
			asking.Go(func() error {
				_, err := h.roundTrip(ctx, m.Address, relayedRequest{Method: http.MethodGet, Path: "/peers", MeasureHeap: true})
				return err
			})
		}
	}
	_ = asking.Wait() // the survey reports the members that fail
}

// overflowRisks returns a risk if the other hosts lack the memory for a member's in-memory entities. The member
// measures those only if its whole heap would not fit.
func (h *Handler) overflowRisks(ctx context.Context, o adminapi.Overview, address string) []string {
	own := o.Report(address)
	room, known := roomWithout(o, own)
	if !known || own.Heap == nil || own.Heap.Live <= room || o.Cluster.ShuttingDown {
		return nil
	}
	if needed := h.bytesToMove(ctx, address); needed > room {
		return []string{fmt.Sprintf("its in-memory entities need about %d MB, and the other hosts have room for %d MB, so a leave would lose states; add a node first", needed>>20, room>>20)}
	}
	return nil
}

// roomWithout adds up the room of the other members that host any of a member's running in-memory kinds. It is unknown
// if there is none, or if one has no limit.
func roomWithout(o adminapi.Overview, own adminapi.Report) (room uint64, known bool) {
	runsOnOwn := func(k adminapi.Kind) bool {
		return !k.Durable && slices.ContainsFunc(own.Kinds, func(own adminapi.Kind) bool { return own.Kind == k.Kind && own.Entities > 0 })
	}
	for _, n := range o.Nodes {
		switch {
		case n.Address == own.Address:
		case n.NoAdmin:
			return 0, false
		case n.Status != member.Up.String() || !slices.ContainsFunc(n.Kinds, runsOnOwn):
		case n.Heap == nil:
			return 0, false
		default:
			room, known = room+n.Heap.Room, true
		}
	}
	return room, known
}

// bytesToMove returns 0 if the member does not answer, because its own faults are no reason against stopping it.
func (h *Handler) bytesToMove(ctx context.Context, address string) uint64 {
	if address == h.node.Self().Address {
		return router.Of(h.node.System()).BytesToMove(ctx)
	}
	a, _ := h.roundTrip(ctx, address, relayedRequest{Method: http.MethodGet, Path: "/peers", MeasureStates: true})
	return a.BytesToMove
}

const (
	// slowBacklog is the length from which a queue may be what fills the memory.
	slowBacklog = 16
	// manyEntities is the number of entities from which a kind is named beside a slow receiver.
	manyEntities = 1000
)

// memoryFindings reports a node that is short of memory, with the likely causes.
func memoryFindings(n *clusterd.Node, m adminapi.Memory) []health.Finding {
	gauge := n.System().ServiceHandle().Memory()
	condition, texts := health.MemoryHigh, []string{fmt.Sprintf("its process uses %d of %d MB of memory", m.Used>>20, m.Limit>>20)}
	if gauge.Full() {
		condition = health.MemoryFull
		live, limit := gauge.Reading()
		texts[0] = fmt.Sprintf("its live heap takes %d of %d MB, so it refuses new entities, and messages for receivers with a backlog", live>>20, limit>>20)
	} else if !m.High() {
		return nil
	}
	var remedies []string
	receiver, waiting := slowestReceiver(n)
	if waiting >= slowBacklog {
		texts = append(texts, fmt.Sprintf("%d messages are waiting for %s", waiting, receiver))
		remedies = append(remedies, "make that receiver faster, or slow its senders down with Ask")
	}
	if kind, count := router.Of(n.System()).LargestKind(); count >= manyEntities || count > 0 && waiting < slowBacklog {
		texts = append(texts, fmt.Sprintf("the kind %s has the most in-memory entities (%d)", kind, count))
		remedies = append(remedies, "stop unused entities of that kind with sharding.AtMost or sharding.PassivateAfter")
	}
	remedies = append(remedies, "give the node more memory, or add nodes")
	return []health.Finding{{Condition: condition, Text: strings.Join(texts, "; "), Remedy: strings.Join(remedies, "; or ")}}
}

// slowestReceiver describes the actor or entity for which the most messages are known to wait, without its ID.
func slowestReceiver(n *clusterd.Node) (name string, waiting int) {
	name, waiting = n.System().ServiceHandle().FullestMailbox()
	for _, q := range backlogOf(n).Queues {
		if q.Messages > waiting {
			name, waiting = describeReceiver(q), q.Messages
		}
	}
	return name, waiting
}
