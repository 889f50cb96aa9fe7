//go:build unix

package pgbanktest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
)

const accountCount = 16

func (b *cluster) nextID() string { return fmt.Sprint(b.serial.Add(1)) }

// nextTransfer prefers small amounts and sends. Otherwise most money would wait for permits, and the faults
// would hit rejections instead of debits.
func (b *cluster) nextTransfer(rng *rand.Rand) bank.Transfer {
	t := bank.RandomTransfer(rng, b.nextID(), accountCount, bank.ByCall)
	t.Cents = 1 + t.Cents%4
	if rng.IntN(4) > 0 {
		t.Via = bank.BySend
	}
	return t
}

// read reports whether a node has served a read.
func (b *cluster) read(ctx context.Context, n *node, action bank.Action, account int) bool {
	served := b.books.Call(ctx, n.call, bank.Request{Action: action, Account: fmt.Sprint(account)}).Handled()
	if served {
		b.reads.Add(1)
	}
	return served
}

// startLoad starts a writer for each account, and two readers for each node. Half of the writers repeat a
// transfer with an idempotency key until it is handled; the others never repeat one.
func (b *cluster) startLoad() (stop func()) {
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
		req := bank.Request{Action: bank.Debit, Account: fmt.Sprint(i), Keyed: i%2 == 1}
		repeat(i, func(rng *rand.Rand) {
			if req.Transfer.ID == "" {
				req.Transfer = b.nextTransfer(rng)
			}
			nodes := *b.serving.Load()
			if b.books.Call(b.Context(), nodes[rng.IntN(len(nodes))].call, req).Handled() || !req.Keyed {
				req.Transfer.ID = ""
			}
		})
	}
	for i, n := range b.nodes {
		repeat(i, func(rng *rand.Rand) { b.read(running, n, bank.Read, rng.IntN(accountCount)) })
		repeat(i, func(rng *rand.Rand) { b.read(running, n, bank.Reconcile, rng.IntN(accountCount)) })
	}
	return func() { finish(); group.Wait() }
}

// readAll reads all accounts through each of the nodes concurrently, and counts the successes.
func (b *cluster) readAll(ctx context.Context, nodes ...*node) int {
	var group sync.WaitGroup
	var successes atomic.Int64
	for _, n := range nodes {
		for i := range accountCount {
			group.Go(func() {
				if b.read(ctx, n, bank.Read, i) {
					successes.Add(1)
				}
			})
		}
	}
	group.Wait()
	return int(successes.Load())
}

// awaitProgress waits until every account has made several more transfers.
func (b *cluster) awaitProgress() {
	b.Helper()
	before := b.books.Debits()
	b.eventually(func() error {
		now := b.books.Debits()
		for i := range accountCount {
			if id := fmt.Sprint(i); now[id] < before[id]+3 {
				return fmt.Errorf("account %s makes no progress", id)
			}
		}
		return nil
	})
}
