// Package damage raises an alert when a store finds corrupted or missing files.
package damage

import (
	"sync/atomic"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/health"
	"github.com/pando-go/pando/clusterd/store"
)

// Watch logs the damage that a service's store finds, and reports it until the node stops. Like
// [health.Register], it may be called only while the node installs its services. s may be nil.
func Watch(sys *actor.System, s store.Store) {
	reporter, ok := s.(store.DamageReporter)
	if !ok {
		return
	}
	var found atomic.Pointer[health.Finding]
	reporter.OnDamage(func(err error) {
		sys.Log().Error("store is damaged; run pandoctl status before you stop any node", "error", err)
		// Package admin extends the remedy according to the health of the other nodes.
		found.Store(&health.Finding{Condition: health.StoreDamaged, Text: err.Error(), Remedy: "check its disk"})
	})
	health.Register(sys, func() []health.Finding {
		if f := found.Load(); f != nil {
			return []health.Finding{*f}
		}
		return nil
	})
}
