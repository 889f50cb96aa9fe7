package storeformat

import (
	"errors"
	"sync"
)

// Alarm reports the first damage of a store, as store.DamageReporter requires. The zero value is ready
// to use.
type Alarm struct {
	mu     sync.Mutex
	damage error
	report func(error)
}

// Notify sets the function that receives the damage.
func (a *Alarm) Notify(f func(error)) {
	a.mu.Lock()
	damage := a.damage
	a.report = f
	a.mu.Unlock()
	if damage != nil && f != nil {
		f(damage)
	}
}

// Observe raises the alarm if err matches [ErrDamaged].
func (a *Alarm) Observe(err error) {
	if !errors.Is(err, ErrDamaged) {
		return
	}
	var report func(error)
	a.mu.Lock()
	if a.damage == nil {
		a.damage, report = err, a.report
	}
	a.mu.Unlock()
	if report != nil {
		report(err)
	}
}
