// Package damage raises an alert when a store finds corrupted or missing files.
package damage

import (
	"log/slog"
	"sync/atomic"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/store"
)

// Watcher holds the first damage that was found in a store. It is safe for concurrent use.
type Watcher struct {
	log   *slog.Logger
	found atomic.Pointer[health.Finding]
}

// Watch logs the damage that a service's store finds, and reports it until the node stops. Like
// [health.Register], it may be called only while the node installs its services. s may be nil.
func Watch(sys *actor.System, s store.Store) *Watcher {
	w := &Watcher{log: sys.Log()}
	if reporter, ok := s.(store.DamageReporter); ok {
		reporter.OnDamage(w.Report)
	}
	health.Register(sys, w.findings)
	return w
}

// Report records damage that the service has found itself, such as a missing record.
func (w *Watcher) Report(err error) {
	// Package admin extends the remedy according to the health of the other nodes.
	if w.found.CompareAndSwap(nil, &health.Finding{Condition: health.StoreDamaged, Text: err.Error(), Remedy: "check its disk"}) {
		w.log.Error("store is damaged; run pandoctl status before you stop any node", "error", err)
	}
}

// Found reports whether there is damage.
func (w *Watcher) Found() bool { return w.found.Load() != nil }

func (w *Watcher) findings() []health.Finding {
	if f := w.found.Load(); f != nil {
		return []health.Finding{*f}
	}
	return nil
}
