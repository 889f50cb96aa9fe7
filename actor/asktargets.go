package actor

import pa "github.com/asynkron/protoactor-go/actor"

// TrackAsks returns a function that reports whether all asks have ended that now wait for a matching
// target; see [ServiceHandle.SetAskTarget]. That function is not safe for concurrent use. A client
// uses it to keep a leaving gateway until its replies arrive.
func (h ServiceHandle) TrackAsks(match func(target *pa.PID) bool) (ended func() bool) {
	a := h.sys.asks
	var open []uint64
	for i := range a.shards {
		sh := &a.shards[i]
		sh.mu.Lock()
		for corr, c := range sh.pending { // order: all have to end
			if c.to != nil && match(c.to) {
				open = append(open, corr)
			}
		}
		sh.mu.Unlock()
	}
	return func() bool {
		for len(open) > 0 && !a.isPending(open[0]) {
			open = open[1:]
		}
		return len(open) == 0
	}
}

func (a *askTable) isPending(corr uint64) bool {
	sh := a.shard(corr)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	_, ok := sh.pending[corr]
	return ok
}
