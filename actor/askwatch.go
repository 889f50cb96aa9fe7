package actor

import (
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"
)

// askWatchers are the actors that want to know when an ask has ended, so that they can stop
// working for an asker that has given up.
type askWatchers struct {
	sys           *System
	byCorrelation map[uint64][]*pa.PID
}

// watch has Terminated sent to who when the ask ends, or at once if it has ended.
func (a *askTable) watch(asker, who *pa.PID) {
	corr := correlationOf(asker.Id)
	if !a.shard(corr).watch(a.sys, corr, who) {
		a.sys.sendSystem(who, &pa.Terminated{Who: asker, Why: pa.TerminatedReason_NotFound})
	}
}

// watch returns false if the ask is not pending.
func (sh *askShard) watch(s *System, corr uint64, who *pa.PID) bool {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if _, ok := sh.pending[corr]; !ok {
		return false
	}
	if sh.watchers == nil {
		sh.watchers = &askWatchers{s, map[uint64][]*pa.PID{}}
	}
	if w := sh.watchers; !slices.ContainsFunc(w.byCorrelation[corr], who.Equal) {
		w.byCorrelation[corr] = append(w.byCorrelation[corr], who)
	}
	return true
}

func (a *askTable) unwatch(asker, who *pa.PID) {
	corr := correlationOf(asker.Id)
	sh := a.shard(corr)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if w := sh.watchers; w != nil {
		w.byCorrelation[corr] = slices.DeleteFunc(w.byCorrelation[corr], who.Equal)
		if len(w.byCorrelation[corr]) == 0 {
			delete(w.byCorrelation, corr)
		}
	}
}

// notify sends Terminated to the watchers of an ask. It does so on another goroutine, because the
// caller holds the shard's lock.
func (w *askWatchers) notify(corr uint64) {
	if w == nil || len(w.byCorrelation[corr]) == 0 {
		return
	}
	all := w.byCorrelation[corr]
	delete(w.byCorrelation, corr)
	w.sys.tasks.run(func() { w.sys.sendAll(all, &pa.Terminated{Who: askerPID(corr)}) })
}
