package storewriter

import "github.com/pando-go/pando/clusterd/store"

// freeSpace handles a batch that does not fit. It drops the expendable jobs, including queued ones, and
// applies the deletions that would otherwise wait behind the batch forever. It returns the rest of
// the batch, and whether that may fit now.
func (w *Writer) freeSpace(batch []Job) (rest []Job, changed bool) {
	var frees []store.Op
	var dropped []Job
	filter := func(jobs []Job) (kept []Job) {
		for _, j := range jobs {
			frees, j.Frees = append(frees, j.Frees...), nil
			if j.Dropped == nil {
				kept = append(kept, j)
			} else {
				dropped = append(dropped, j)
			}
		}
		return kept
	}
	w.mu.Lock()
	rest, w.queue = filter(batch), filter(w.queue)
	w.mu.Unlock()
	for _, j := range dropped {
		j.Dropped()
	}
	if len(frees) > 0 {
		_ = w.cfg.Store.Apply(frees, false) // the jobs repeat these deletions in order
	}
	return rest, len(dropped)+len(frees) > 0
}

// split divides a batch into its atomic pieces. A copy-on-write store needs space for everything that
// a batch touches, so the pieces may fit one at a time.
func split(batch []Job) (pieces []Job) {
	for _, j := range batch {
		if j.GroupOf == nil || len(j.Ops) == 0 {
			pieces = append(pieces, j)
			continue
		}
		index := map[uint32]int{}
		for _, op := range j.Ops {
			group := j.GroupOf(op.Key)
			if _, ok := index[group]; !ok {
				index[group] = len(pieces)
				pieces = append(pieces, Job{Sync: j.Sync})
			}
			piece := &pieces[index[group]]
			piece.Ops = append(piece.Ops, op)
		}
		pieces[len(pieces)-1].Done = j.Done
	}
	return pieces
}
