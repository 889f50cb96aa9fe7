package bank

import (
	"context"
	"maps"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
)

// Books records the responses that a test's callers have received.
type Books struct {
	t       testing.TB
	program *Program
	lossy   atomic.Bool

	mu       sync.Mutex
	debits   map[string]int     // by account, the highest number in any response
	outcomes map[string]Outcome // by transfer
}

// NewBooks returns empty books, which report violations to t.
func NewBooks(t testing.TB, p *Program) *Books {
	return &Books{t: t, program: p, debits: map[string]int{}, outcomes: map[string]Outcome{}}
}

// Call makes a request, and records its outcome. It fails the test if the response lacks a debit that any
// node had reported before. Only a keyed debit may be repeated.
func (b *Books) Call(ctx context.Context, teller Teller, req Request) Response {
	atLeast, lossy := b.Debits()[req.Account], b.lossy.Load()
	res := teller(ctx, req)
	outcome := res.Outcome
	if outcome == Failed {
		b.t.Errorf("%+v has failed: %s", req, res.Error)
	} else if outcome == Succeeded && res.Account.Debits < atLeast {
		b.t.Errorf("stale response to %+v: got %d debits, want at least %d", req, res.Account.Debits, atLeast)
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	if outcome == Succeeded && (lossy || b.lossy.Load()) {
		outcome = atRisk
	} else if outcome == Succeeded {
		b.debits[req.Account] = max(b.debits[req.Account], res.Account.Debits)
	}
	if req.Action == Debit && (res.Handled() || b.outcomes[req.Transfer.ID] != Unknown) {
		b.outcomes[req.Transfer.ID] = outcome
	}
	return res
}

// Transfer debits a [RandomTransfer] from a random account, and returns the response. It then sometimes
// reads that account, or reconciles the receiver.
func (b *Books) Transfer(ctx context.Context, teller Teller, rnd *rand.Rand, id string, accounts int, last Route) Response {
	from, t := strconv.Itoa(rnd.IntN(accounts)), RandomTransfer(rnd, id, accounts, last)
	res := b.Call(ctx, teller, Request{Action: Debit, Account: from, Transfer: t, Keyed: rnd.IntN(4) == 0})
	if rnd.IntN(4) == 0 {
		b.Call(ctx, teller, Request{Action: Read, Account: from})
	}
	if t.Cents%4 == 0 {
		b.Call(ctx, teller, Request{Action: Reconcile, Account: t.To, Transfer: t})
	}
	return res
}

// AllowLoss begins or ends a period whose acknowledged transfers may be lost, though only as a whole.
func (b *Books) AllowLoss(allow bool) { b.lossy.Store(allow) }

// Debits returns the highest number of debits that each account has reported.
func (b *Books) Debits() map[string]int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.debits)
}

// Outcomes counts the transfers by their outcome.
func (b *Books) Outcomes() map[Outcome]int {
	b.mu.Lock()
	defer b.mu.Unlock()
	counts := map[Outcome]int{}
	for _, outcome := range b.outcomes {
		counts[outcome]++
	}
	return counts
}

// Mark is what the callers knew at one moment.
type Mark struct {
	debits   map[string]int
	outcomes map[string]Outcome
}

// Mark returns what has been acknowledged so far. Call it before a backup begins.
func (b *Books) Mark() Mark {
	b.mu.Lock()
	defer b.mu.Unlock()
	return Mark{maps.Clone(b.debits), maps.Clone(b.outcomes)}
}

// RollBack prepares the audit of a restored backup that began after m. Transfers that were acknowledged
// later may be lost, though only as a whole.
func (b *Books) RollBack(m Mark) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.debits = maps.Clone(m.debits)
	for id, outcome := range b.outcomes {
		if outcome == Succeeded && m.outcomes[id] != Succeeded {
			b.outcomes[id] = atRisk
		}
	}
}
