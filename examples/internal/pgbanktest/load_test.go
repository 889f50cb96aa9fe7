//go:build unix

package pgbanktest

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
)

const accountCount = 16

// books holds what the callers have been told.
type books struct {
	serial, reads atomic.Int64

	mu       sync.Mutex
	seen     map[string]int64  // by account, the highest number of transfers in any response
	outcomes map[int64]outcome // by serial number
}

func (k *books) snapshot() (seen map[string]int64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return maps.Clone(k.seen)
}

// call records the outcome of a request. It fails the test if the response lacks a transfer that any
// node had reported before.
func (b *bank) call(ctx context.Context, n *node, req request) response {
	k := &b.books
	atLeast := k.snapshot()[req.Account]
	res := n.call(ctx, req)
	k.mu.Lock()
	defer k.mu.Unlock()
	if req.Payment != nil && (k.outcomes[req.Payment.Serial] != unknown || res.Outcome == succeeded) {
		k.outcomes[req.Payment.Serial] = res.Outcome
	}
	switch {
	case res.Outcome == failed:
		b.Errorf("a call through %s failed: %s", n.address, res.Error)
	case res.Outcome != succeeded:
	case res.State.Transfers < atLeast:
		b.Errorf("stale response from %s: account %s has %d transfers, want at least %d", n.address, req.Account, res.State.Transfers, atLeast)
	case req.Payment == nil:
		k.reads.Add(1)
	}
	k.seen[req.Account] = max(k.seen[req.Account], res.State.Transfers)
	return res
}

// startLoad starts a writer for each account, and a reader for each node. Half of the writers repeat a
// transfer with an idempotency key until it succeeds; the others never repeat one.
func (b *bank) startLoad() (stop func()) {
	running, finish := context.WithCancel(b.Context())
	var group sync.WaitGroup
	repeat := func(seed int, step func(*rand.Rand)) {
		group.Go(func() {
			for rng := rand.New(rand.NewPCG(uint64(seed), 0)); running.Err() == nil; {
				step(rng)
				time.Sleep(time.Duration(rng.IntN(100)) * time.Millisecond)
			}
		})
	}
	for i := range accountCount {
		req := request{Account: fmt.Sprint(i), Keyed: i%2 == 1}
		repeat(i, func(rng *rand.Rand) {
			if req.Payment == nil {
				req.Payment = &payment{b.books.serial.Add(1), 1 + rng.Int64N(1000), fmt.Sprint(rng.IntN(accountCount))}
			}
			nodes := *b.serving.Load()
			if b.call(b.Context(), nodes[rng.IntN(len(nodes))], req).Outcome == succeeded || !req.Keyed {
				req.Payment = nil
			}
		})
	}
	for i, n := range b.nodes {
		repeat(i, func(rng *rand.Rand) { b.call(running, n, request{Account: fmt.Sprint(rng.IntN(accountCount))}) })
	}
	return func() { finish(); group.Wait() }
}

// readAll reads all accounts through each of the nodes concurrently, and counts the successes.
func (b *bank) readAll(ctx context.Context, nodes ...*node) int {
	var group sync.WaitGroup
	var successes atomic.Int64
	for _, n := range nodes {
		for i := range accountCount {
			group.Go(func() {
				if b.call(ctx, n, request{Account: fmt.Sprint(i)}).Outcome == succeeded {
					successes.Add(1)
				}
			})
		}
	}
	group.Wait()
	return int(successes.Load())
}

// awaitProgress waits until every account has made several more transfers.
func (b *bank) awaitProgress() {
	b.Helper()
	before := b.books.snapshot()
	b.eventually(func() error {
		now := b.books.snapshot()
		for i := range accountCount {
			if id := fmt.Sprint(i); now[id] < before[id]+3 {
				return fmt.Errorf("account %s makes no progress", id)
			}
		}
		return nil
	})
}

// audit compares the books, histories, states and projections. The load must have stopped.
func (b *bank) audit() (calls map[outcome]int) {
	const (
		states    = `SELECT id, (state->'Balance')::bigint AS balance, (state->'Transfers')::bigint FROM pando.entities WHERE kind = 'account'`
		histories = `SELECT id, sum((json_text::jsonb->'Cents')::bigint * CASE name WHEN 'debited' THEN -1 ELSE 1 END),
			count(*) FILTER (WHERE name = 'debited') FROM pando.history GROUP BY id`
	)
	b.awaitSQL(`NOT EXISTS (SELECT FROM pando.outbox)`)
	b.awaitSQL(`count(*) = $1 AND sum(balance) = 0 FROM (`+states+`) s`, accountCount)
	for _, derived := range []string{histories, `TABLE sums`, `TABLE copies`} {
		b.awaitSQL(`NOT EXISTS (` + states + ` EXCEPT ` + derived + `)`)
	}
	calls = map[outcome]int{}
	debits, credits := b.countEvents("debited"), b.countEvents("credited")
	for serial, told := range b.books.outcomes {
		calls[told]++
		if n := debits[serial]; n > 1 || n != credits[serial] || n == 0 && told == succeeded || n == 1 && told == refused {
			b.Errorf("transfer %d (%s) has %d debits and %d credits", serial, told, n, credits[serial])
		}
	}
	return calls
}

// countEvents counts the stored events of a name by their serial numbers.
func (b *bank) countEvents(name string) map[int64]int {
	var serial int64
	counts := map[int64]int{}
	rows, _ := b.db.Query(b.Context(), `SELECT (json_text::jsonb->'Serial')::bigint FROM pando.history WHERE name = $1`, name)
	_, err := pgx.ForEachRow(rows, []any{&serial}, func() error { counts[serial]++; return nil })
	b.must(err)
	return counts
}
