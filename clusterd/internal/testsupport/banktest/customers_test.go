package banktest

import (
	"context"
	"fmt"
	"strings"

	"github.com/pando-go/pando/clusterd/entity"
)

// This file has the part of the program that TestRoutine changes: customers with a credit limit. Their IDs
// begin with their branch, which is also their group in the indexes.

// release describes one variant of the program.
type release struct {
	// It writes version, and reads those from oldest to version+1. Odd ones have euros, and even ones cents.
	oldest, version int
	wideRows        bool // the rows of the first index have another field
	secondIndex     bool
	descending      bool   // only the function of the indexes differs
	defect          defect // may be empty
}

// defect keeps a program from reading the stored customers.
type defect string

const (
	missingKind      defect = "missing kind"
	missingConverter defect = "missing converter"
	renamedField     defect = "renamed field"
	retypedField     defect = "retyped field"
	retypedRow       defect = "retyped row"
)

var defects = []defect{missingKind, retypedField, missingConverter, retypedRow, renamedField}

type (
	customer  struct{ Limit int }
	narrowRow struct {
		ID    string
		Limit int
	}
	wideRow struct {
		narrowRow
		Daily int
	}
)

func unitsPerEuro(version int) int { return [2]int{100, 1}[version%2] }

// customerProgram holds the declarations of a release.
type customerProgram struct {
	release
	enrollment[customer]
	setLimit entity.Command[int, customer] // in euros
	indexes  []customerIndex
	handlers []entity.Handler
}

// customerIndex lists and computes rows as text, because their type varies.
type customerIndex struct {
	name  string
	list  func(ctx context.Context, via entity.Caller, branch string) ([]string, error)
	rowOf func(id string, c customer) string
}

func (rel release) program(g *registry) *customerProgram {
	p := &customerProgram{release: rel}
	switch rel.defect {
	case missingKind:
	case renamedField:
		_, _, p.handlers = declareCustomers(rel, g, func(limit int) struct{ Credit int } { return struct{ Credit int }{limit} })
	case retypedField:
		_, _, p.handlers = declareCustomers(rel, g, func(limit int) struct{ Limit string } { return struct{ Limit string }{fmt.Sprint(limit)} })
	default:
		p.enrollment, p.setLimit, p.handlers = declareCustomers(rel, g, func(limit int) customer { return customer{limit} })
		p.addIndexes()
	}
	return p
}

func declareCustomers[S comparable](rel release, g *registry, stateOf func(limit int) S) (enrollment[S], entity.Command[int, S], []entity.Handler) {
	if rel.defect == missingConverter {
		rel.oldest, rel.version = rel.version+1, rel.version+1
	}
	units := unitsPerEuro(rel.version)
	options := []entity.KindOption{entity.Version(rel.version), entity.KeepHistory(2)}
	for v := rel.oldest; v <= rel.version+1; v++ {
		if v != rel.version {
			options = append(options, entity.ReadVersion(v, func(from *customer, to *S) { *to = stateOf(from.Limit / unitsPerEuro(v) * units) }))
		}
	}
	kind := entity.Define[S]("customer", options...)
	setLimit, limitSet := entity.NewCommand[int](kind, "set-limit"), entity.NewEvent[int](kind, "limit-set")
	e := newEnrollment(kind)
	return e, setLimit, append(e.handlers(g), setLimit.Handle(func(c *entity.Context[S], euros int) error {
		*c.State = stateOf(euros * units)
		limitSet.Emit(c, euros)
		return nil
	}))
}

func (p *customerProgram) addIndexes() {
	type textRow struct{ ID, Limit string }
	narrow := func(id string, c customer) narrowRow { return narrowRow{id, c.Limit} }
	switch {
	case p.defect == retypedRow:
		addIndex(p, "first", func(id string, c customer) textRow { return textRow{id, fmt.Sprint(c.Limit)} })
	case p.wideRows:
		addIndex(p, "first", func(id string, c customer) wideRow { return wideRow{narrow(id, c), 1 + c.Limit/30} })
	default:
		addIndex(p, "first", narrow)
	}
	if p.secondIndex {
		addIndex(p, "second", narrow)
	}
}

func addIndex[V comparable](p *customerProgram, name string, rowOf func(string, customer) V) {
	index := entity.NewIndex[V](p.kind, name)
	p.handlers = append(p.handlers, index.Handle(func(id string, c *customer) (string, string, V) {
		branch, _, _ := strings.Cut(id, "/")
		return branch, p.orderOf(*c), rowOf(id, *c)
	}))
	list := func(ctx context.Context, via entity.Caller, branch string) (rows []string, _ error) {
		page, err := index.List.Call(ctx, via, branch, entity.Span[string]{})
		for _, item := range page {
			rows = append(rows, fmt.Sprint(item.Value))
		}
		return rows, err
	}
	p.indexes = append(p.indexes, customerIndex{name, list, func(id string, c customer) string { return fmt.Sprint(rowOf(id, c)) }})
}

func (rel release) orderOf(c customer) string {
	if rel.descending {
		return fmt.Sprintf("%06d", 999_999-c.Limit)
	}
	return fmt.Sprintf("%06d", c.Limit)
}
