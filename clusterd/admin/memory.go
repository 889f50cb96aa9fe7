package admin

import (
	"fmt"
	"os"
	"strings"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Memory compares the memory that a process cannot give back with the limit that it is closest to:
// either its anonymous memory with the size of its container or machine, which is known on Linux
// only, or its live heap with GOMEMLIMIT or the default that replaces it.
type Memory struct {
	Used  uint64 `json:"used_bytes"`
	Limit uint64 `json:"limit_bytes"` // 0 if no limit is known
}

func (m Memory) fraction() float64 {
	if m.Limit == 0 {
		return 0
	}
	return float64(m.Used) / float64(m.Limit)
}

func (m Memory) high() bool { return m.fraction() > 0.9 }

func memoryOf(n *clusterd.Node) Memory {
	var heap, machine Memory
	heap.Used, heap.Limit = n.System().ServiceHandle().Memory().Reading()
	machine.Used, machine.Limit = proclimit.Machine(os.DirFS("/"))
	if machine.fraction() > heap.fraction() {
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
func memoryFindings(n *clusterd.Node, m Memory) []health.Finding {
	gauge := n.System().ServiceHandle().Memory()
	texts := []string{fmt.Sprintf("its process uses %d of %d MB of memory", m.Used>>20, m.Limit>>20)}
	if gauge.Full() {
		live, limit := gauge.Reading()
		texts[0] = fmt.Sprintf("its live heap takes %d of %d MB, so it refuses new entities, and messages for receivers with a backlog", live>>20, limit>>20)
	} else if !m.high() {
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
	return []health.Finding{{Condition: health.MemoryHigh, Text: strings.Join(texts, "; "), Remedy: strings.Join(remedies, "; or ")}}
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
