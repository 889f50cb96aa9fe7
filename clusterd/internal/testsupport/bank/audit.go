package bank

import (
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// patience bounds each wait of an audit, in real or virtual time.
const patience = 3 * time.Minute

// Audit waits for the transfers in transit. It then compares the books with the states, histories,
// statements and the index, and checks that all permits are released. It returns how many acknowledged
// transfers were lost where [Books.AllowLoss] or [Books.RollBack] allowed that.
func (b *Books) Audit(via entity.Caller) (lost int) {
	b.t.Helper()
	b.eventually(func() error { return b.Settled(via) })
	accounts := b.list(via)
	b.auditAccounts(via, accounts)
	lost = b.auditHistories(via, accounts)
	b.eventually(func() error { return b.checkIndex(via, accounts) })
	b.eventually(func() error { return b.checkPermits(via) })
	return lost
}

// Settled returns an error if money is in transit, lost or duplicated.
func (b *Books) Settled(via entity.Caller) error {
	var total, debits, credits int
	for id, a := range b.list(via) {
		if a.Balance < -overdraft {
			b.t.Fatalf("account %s is overdrawn to %d", id, a.Balance)
		}
		total, debits, credits = total+a.Balance, debits+a.Debits, credits+a.Bookings-a.Debits
	}
	if total != 0 || debits != credits {
		return fmt.Errorf("the balances add up to %d after %d debits and %d credits", total, debits, credits)
	}
	return nil
}

func (b *Books) list(via entity.Caller) map[string]Account {
	accounts := map[string]Account{}
	for e, err := range b.program.accounts.List(b.t.Context(), via) {
		b.must(err)
		if _, ok := accounts[e.ID]; ok {
			b.t.Errorf("account %s is listed twice", e.ID)
		}
		accounts[e.ID] = *e.State
	}
	return accounts
}

func (b *Books) auditAccounts(via entity.Caller, accounts map[string]Account) {
	for id, want := range b.Debits() {
		if got := accounts[id].Debits; got < want {
			b.t.Errorf("account %s has %d debits, but has reported %d", id, got, want)
		}
	}
	for id, want := range accounts {
		if got, err := b.program.reconcile.Call(b.t.Context(), via, id, Transfer{}); got != want || err != nil {
			b.t.Errorf("reconcile account %s: got %+v, %v, want %+v", id, got, err, want)
		}
	}
}

// steps sums up the bookings of one transfer.
type steps struct{ debits, credits, cents int }

func (b *Books) auditHistories(via entity.Caller, accounts map[string]Account) (lost int) {
	transfers := map[string]steps{}
	for id, state := range accounts {
		if replayed := b.replay(via, id, transfers); replayed != state {
			b.t.Errorf("account %s is %+v, but its history adds up to %+v", id, state, replayed)
		}
	}
	for id, outcome := range b.outcomes {
		switch got := transfers[id]; {
		case got == steps{} && outcome == atRisk:
			lost++
		case got == steps{} && outcome != Succeeded:
		case got == steps{debits: 1, credits: 1} && outcome != Rejected && outcome != Refused:
		default:
			b.t.Errorf("transfer %s (%s) has %+v", id, outcome, got)
		}
		delete(transfers, id)
	}
	if len(transfers) > 0 {
		b.t.Errorf("no caller has made these transfers: %+v", transfers)
	}
	return lost
}

// replay computes an account from its history, and adds its bookings to their transfers.
func (b *Books) replay(via entity.Caller, id string, transfers map[string]steps) (a Account) {
	for record, err := range b.program.accounts.History(b.t.Context(), via, id) {
		b.must(err)
		event, _ := b.program.booked.From(record) // there is no other event
		a.add(event)
		s := transfers[event.Transfer]
		s.cents += event.Cents
		if event.Debit {
			s.debits++
		} else {
			s.credits++
		}
		transfers[event.Transfer] = s
	}
	return a
}

// checkIndex compares the index with a recomputation.
func (b *Books) checkIndex(via entity.Caller, accounts map[string]Account) error {
	computed := map[string][]string{}
	for id, a := range accounts {
		group, _, value := balanceEntry(id, &a)
		computed[group] = append(computed[group], value)
	}
	for _, group := range indexGroups[1:] {
		page, err := b.program.byBalance.List.Call(b.t.Context(), via, group, entity.Span[string]{})
		b.must(err)
		want := slices.Sorted(slices.Values(computed[group]))
		if !slices.EqualFunc(page, want, func(item entity.Item[string, string], value string) bool { return item.Value == value }) {
			return fmt.Errorf("group %s of the index lists %q, want the values %q", group, page, want)
		}
	}
	return nil
}

// An entity of semaphores exists only while it counts a task.
var semaphores = entity.Define[struct{ Running, Admitted, Last int }](typed.DeclaredName(typed.LimitKind))

func (b *Books) checkPermits(via entity.Caller) error {
	for e, err := range semaphores.List(b.t.Context(), via) {
		return fmt.Errorf("the permits of %q are not released: %+v, %v", e.ID, e.State, err)
	}
	return nil
}

// eventually fails the test unless check succeeds in time. It does not wait if the test has already failed.
func (b *Books) eventually(check func() error) {
	b.t.Helper()
	err := check()
	for began := time.Now(); err != nil && time.Since(began) < patience && !b.t.Failed(); err = check() {
		time.Sleep(100 * time.Millisecond)
	}
	if err != nil {
		b.t.Error(err)
	}
}

func (b *Books) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}
