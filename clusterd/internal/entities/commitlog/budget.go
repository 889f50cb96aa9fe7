package commitlog

import (
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

const (
	// BudgetBytes is the size of a [Budget].
	BudgetBytes = 8 << 20
	// itemCost is added for each change, timer and send, since a small one takes time too.
	itemCost = 1 << 10
)

// Budget bounds the unapplied changes of all shards of a node. It is safe for concurrent use.
//
// One goroutine of the Raft backend applies all changes, and also answers heartbeats. With every shard at
// its own limit, one round of that goroutine would outlast the leases. A shard may always use its equal
// share, so a busy shard starves no other.
type Budget struct {
	equalShare   int
	receiptBytes int // the limit of each shard's Receipts
	used         atomic.Int64
}

// NewBudget returns the budget for a node of a cluster with this many shards.
func NewBudget(shards int) *Budget {
	return &Budget{equalShare: BudgetBytes / shards, receiptBytes: max(totalReceiptBytes/shards, minReceiptBytes)}
}

// Used returns how much of the budget is in use.
func (b *Budget) Used() int { return int(b.used.Load()) }

// costOf returns what a change of size bytes takes of the budget.
func costOf(ch *durablepb.Change, size int) int {
	return size + itemCost*(1+len(ch.Timers)+len(ch.Sends))
}

// load accounts for the unapplied commands of one shard.
type load struct {
	budget *Budget
	// inflight holds the weights of the submitted commands, in order.
	inflight []weight
	// batchCost is the cost of the command that is not submitted yet.
	batchCost int
	// total is the sum of inflight and batchCost.
	total weight
}

// weight is what a command takes of the shard's limit and of the node's budget.
type weight struct{ bytes, cost int }

// charge adds to the cost of the batch.
func (l *load) charge(cost int) {
	l.batchCost += cost
	l.total.cost += cost
	l.budget.used.Add(int64(cost))
}

// submitted records that the batch has become a command of this size.
func (l *load) submitted(bytes int) {
	l.inflight, l.batchCost = append(l.inflight, weight{bytes, l.batchCost}), 0
	l.total.bytes += bytes
}

// applied frees the n oldest commands.
func (l *load) applied(n int) {
	n = min(n, len(l.inflight))
	for _, w := range l.inflight[:n] {
		l.total = weight{l.total.bytes - w.bytes, l.total.cost - w.cost}
		l.budget.used.Add(-int64(w.cost))
	}
	if n == len(l.inflight) {
		l.inflight = l.inflight[:0] // keeps the capacity for the next command
	} else {
		l.inflight = l.inflight[n:]
	}
}

func (l *load) full() bool {
	return len(l.inflight) >= MaxInflight || l.total.bytes >= MaxInflightBytes
}

func (l *load) overBudget() bool {
	return l.total.cost >= l.budget.equalShare && l.budget.Used() >= BudgetBytes
}

func (l *load) close() {
	l.budget.used.Add(-int64(l.total.cost))
	*l = load{budget: l.budget}
}
