package admin

import (
	"fmt"
	"os"
	"strings"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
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
