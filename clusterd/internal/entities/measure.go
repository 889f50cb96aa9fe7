package entities

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
)

// measurements is what a runtime records for operators.
type measurements struct {
	// These maps are fixed before traffic.
	kinds   map[*Kind]*meter.Kind
	methods map[*typed.Method]*meter.Method

	decoders atomic.Int32     // running calls of decodeState
	failures inspect.Failures // of typed handlers

	mu      sync.Mutex
	running map[*userCall]time.Time // typed handlers and task attempts, with their start
}

func (ms *measurements) init(rt *Runtime) {
	ms.kinds, ms.methods, ms.running = map[*Kind]*meter.Kind{}, map[*typed.Method]*meter.Method{}, map[*userCall]time.Time{}
	for name, k := range rt.kinds { // order: into a map
		ms.kinds[k] = rt.groups.Meter.Kind(name)
	}
	for name, k := range rt.host.Kinds { // order: into a map
		for _, m := range k.Methods {
			if builtInQuery := m.Role == typed.Query && m.IsBuiltIn(); !IsBookkeeping(name) && !builtInQuery {
				ms.methods[m] = rt.groups.Meter.Kind(name).Method(m.Name)
			}
		}
	}
}

// meterOf returns the measurements of a durable kind. It takes no lock for a configured one.
func (rt *Runtime) meterOf(k *Kind) *meter.Kind {
	if m := rt.measurements.kinds[k]; m != nil {
		return m
	}
	return rt.groups.Meter.Kind(k.Name)
}

// runTyped calls a typed handler or a task attempt, which may panic.
func (ms *measurements) runTyped(c *userCall, began time.Time, f func() *durablepb.Outcome) (outcome *durablepb.Outcome) {
	ms.mu.Lock()
	ms.running[c] = began
	ms.mu.Unlock()
	defer func() {
		ms.mu.Lock()
		defer ms.mu.Unlock()
		delete(ms.running, c)
	}()
	if method := ms.methods[c.method]; method != nil && !c.isAttempt {
		if call, measured := method.Begin(); measured {
			defer call.End(c.key.ID)
		}
		defer func() {
			if status := outcome.GetStatus(); status == durablepb.Outcome_REJECTED {
				method.Rejected()
			} else if status != durablepb.Outcome_OK {
				method.Failed()
			}
		}()
	}
	meter.Run(c, func() { outcome = f() })
	return outcome
}

// measure calls a durable behavior, which may panic.
func (c *Context) measure(handler func(*Context, any) error, msg any) (err error) {
	kind := c.run.rt.meterOf(c.entity.kind)
	var method *meter.Method
	if _, starts := msg.(startEntity); starts {
		method = kind.Method(meter.Lifecycle)
	} else {
		method = kind.MethodOf(msg)
	}
	if call, measured := method.Begin(); measured {
		defer call.End(c.ID())
	}
	returned := false
	defer func() {
		if !returned || c.fault != nil {
			method.Failed()
		} else if err != nil || slices.ContainsFunc(c.out, func(o output) bool { return o.fail != nil }) {
			method.Rejected()
		}
	}()
	err = handler(c, msg)
	returned = true
	return err
}
