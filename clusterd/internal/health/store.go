package health

import (
	"sync/atomic"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/store"
)

// WatchStore logs the damage that a service's store finds, and reports it until the node stops. Like
// [Register], it may be called only while the node installs its services. s may be nil.
func WatchStore(sys *actor.System, s store.Store) {
	reporter, ok := s.(store.DamageReporter)
	if !ok {
		return
	}
	var found atomic.Pointer[Finding]
	reporter.OnDamage(func(err error) {
		sys.Log().Error("store is damaged; run pandoctl status before you stop any node", "error", err)
		// Package admin extends the remedy according to the health of the other nodes.
		found.Store(&Finding{Condition: StoreDamaged, Text: err.Error(), Remedy: "check its disk"})
	})
	Register(sys, func() []Finding {
		if f := found.Load(); f != nil {
			return []Finding{*f}
		}
		return nil
	})
}
