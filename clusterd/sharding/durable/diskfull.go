package durable

import "github.com/pando-go/pando/clusterd/store"

// This file is what the disk's goroutine tries before it waits for room.

// makeRoom is for a batch that does not fit. It fails the jobs that may be left out, queued ones
// too, and applies the deletions that would otherwise wait behind the batch for ever. It returns
// the rest of the batch, and whether that may fit now.
func (d *disk) makeRoom(batch []job) (left []job, retry bool) {
	var frees []store.Op
	var failed []job
	sift := func(jobs []job) (left []job) {
		for _, j := range jobs {
			frees, j.frees = append(frees, j.frees...), nil
			if j.fail == nil {
				left = append(left, j)
			} else {
				failed = append(failed, j)
			}
		}
		return left
	}
	d.mu.Lock()
	left, d.queue = sift(batch), sift(d.queue)
	d.mu.Unlock()
	for _, j := range failed {
		j.fail()
	}
	if len(frees) > 0 {
		_ = d.store.Apply(frees, false) // the jobs repeat them in their turn
	}
	return left, len(failed)+len(frees) > 0
}

// splitJobs cuts a batch into its atomic pieces. A store that copies on write needs room for all
// that a batch touches, so the pieces may fit one by one.
func splitJobs(batch []job) (pieces []job) {
	for _, j := range batch {
		if !j.perShard || len(j.ops) == 0 {
			pieces = append(pieces, j)
			continue
		}
		at := map[uint32]int{}
		for _, op := range j.ops {
			shard := shardOfKey(op.Key)
			if _, ok := at[shard]; !ok {
				at[shard] = len(pieces)
				pieces = append(pieces, job{sync: j.sync})
			}
			piece := &pieces[at[shard]]
			piece.ops = append(piece.ops, op)
		}
		pieces[len(pieces)-1].done = j.done
	}
	return pieces
}

// writeEach is like write, with one batch for each job.
func (d *disk) writeEach(jobs []job) bool {
	for _, j := range jobs {
		if !d.write([]job{j}) {
			return false
		}
	}
	return true
}
