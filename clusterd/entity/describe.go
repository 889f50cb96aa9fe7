package entity

import (
	"errors"
	"reflect"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

func init() { typed.OutcomeOf, typed.EventTypes = outcomeBehind, eventTypes }

func outcomeBehind(err error) *durablepb.Outcome {
	if _, ok := errors.AsType[declaredError](err); ok {
		return failureOf(err)
	}
	if e, ok := errors.AsType[*outcomeError](err); ok {
		return e.outcome
	}
	return nil
}

func eventTypes(kind any) (name string, types map[string]reflect.Type, hasHistory bool) {
	decl := kind.(interface{ declaration() *kindDecl }).declaration()
	types = map[string]reflect.Type{}
	for _, e := range decl.events { // order: fills a map
		types[e.name] = e.value.Type()
	}
	return decl.stored, types, decl.history != 0
}

func (k *Kind[S]) declaration() *kindDecl { return k.decl }

// describeTo fills in a probe. d is nil for a method that is not declared.
func (d *methodDecl) describeTo(p *typed.Probe) {
	if d != nil {
		p.Kind, p.Method = d.kind.stored, d.name
	}
}
