package bank

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/entity"
)

// This file has each account's statement, and an index of the accounts by their balance.

// addToStatement keeps the statement short, by carrying amounts over from other items.
func (p *Program) addToStatement(c *turn, b booking) {
	cents := b.Cents
	if b.Number%16 == 0 {
		cents += p.statementTotal(c, entity.Span[string]{})
		p.statement.Clear(c)
	} else if p.statement.Len(c) > 5 {
		first := p.statement.Page(c, entity.Span[string]{Limit: 1})[0]
		cents += first.Value
		p.statement.Delete(c, first.Key)
	}
	p.statement.Put(c, fmt.Sprint(b.Transfer, " ", b.Debit), cents)
}

func (p *Program) statementTotal(r entity.Reader[Account], span entity.Span[string]) (total int) {
	for page := p.statement.Page(r, span); len(page) > 0; page = p.statement.Page(r, span) {
		for _, item := range page {
			total, span.After = total+item.Value, &item.Key
		}
	}
	return total
}

func (p *Program) checkStatement(v *entity.View[Account], reverse bool) error {
	if total := p.statementTotal(v, entity.Span[string]{Limit: 2, Reverse: reverse}); total != v.State.Balance {
		return fmt.Errorf("the statement adds up to %d, but the balance is %d", total, v.State.Balance)
	}
	return nil
}

// indexGroups begins with the empty group, whose accounts are not indexed.
var indexGroups = []string{"", "one", "two"}

func balanceEntry(id string, a *Account) (group, order, value string) {
	order = fmt.Sprintf("%06d", a.Balance+overdraft)
	return indexGroups[(a.Balance+overdraft)%len(indexGroups)], order, fmt.Sprint(order, " ", id, " ", a.Bookings/4)
}
