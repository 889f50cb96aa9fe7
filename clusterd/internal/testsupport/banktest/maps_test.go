package banktest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/entity"
)

// This file has each account's statement, and an index of the accounts by their balance.

var (
	statement = entity.NewMap[string, int](accounts, "statement") // its items add up to the balance
	reconcile = entity.NewQuery[transfer, none](accounts, "reconcile")
	byBalance = entity.NewIndex[string](accounts, "by-balance")
)

// addToStatement keeps the statement short, by carrying amounts over from other items.
func addToStatement(c *turn, key string, cents int) {
	if len(c.State.Steps)%16 == 0 {
		cents += statementTotal(c, entity.Span[string]{})
		statement.Clear(c)
	} else if statement.Len(c) > 5 {
		first := statement.Page(c, entity.Span[string]{Limit: 1})[0]
		cents += first.Value
		statement.Delete(c, first.Key)
	}
	statement.Put(c, key, cents)
}

func statementTotal(r entity.Reader[account], span entity.Span[string]) (total int) {
	for page := statement.Page(r, span); len(page) > 0; page = statement.Page(r, span) {
		for _, item := range page {
			total, span.After = total+item.Value, &item.Key
		}
	}
	return total
}

func balanceEntry(id string, a *account) (group, order, value string) {
	order = fmt.Sprintf("%06d", a.Balance+overdraft)
	return []string{"", "one", "two"}[(a.Balance+overdraft)%3], order, fmt.Sprint(order, " ", id, " ", len(a.Steps)/4)
}

func mapHandlers() []entity.Handler {
	return []entity.Handler{
		byBalance.Handle(balanceEntry),
		reconcile.HandleView(func(v *entity.View[account], t transfer) (none, error) {
			dawdle(v, t)
			if total := statementTotal(v, entity.Span[string]{Limit: 2, Reverse: t.Via == bySend}); total != v.State.Balance {
				return none{}, fmt.Errorf("the statement adds up to %d, but the balance is %d", total, v.State.Balance)
			}
			return none{}, nil
		}),
	}
}

// checkStatement may run during faults.
func (s *scenario) checkStatement(ctx context.Context, via entity.Caller, t transfer) {
	if _, err := reconcile.Call(ctx, via, t.To, t); err != nil && !errors.Is(err, entity.ErrRetryable) {
		s.T.Error(err)
	}
}

// auditMaps checks every statement, and waits until the index equals a scan.
func (s *scenario) auditMaps() {
	scanned := map[string][]string{}
	for e, err := range accounts.List(s.T.Context(), s.Node(1)) {
		s.must(err)
		_, err = reconcile.Call(s.T.Context(), s.Node(1), e.ID, transfer{})
		s.must(err)
		group, _, value := balanceEntry(e.ID, e.State)
		scanned[group] = append(scanned[group], value)
	}
	for _, group := range []string{"one", "two"} {
		want := slices.Sorted(slices.Values(scanned[group]))
		s.Eventually("group "+group+" lists "+strings.Join(want, ", "), func() bool {
			page, err := byBalance.List.Call(s.T.Context(), s.Node(1), group, entity.Span[string]{})
			s.must(err)
			return slices.EqualFunc(page, want, func(item entity.Item[string, string], value string) bool { return item.Value == value })
		})
	}
}
