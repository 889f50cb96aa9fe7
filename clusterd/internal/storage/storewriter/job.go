package storewriter

import "github.com/pando-go/pando/clusterd/store"

// Job is one atomic write. All fields are optional.
type Job struct {
	// Ops are the changes to apply.
	Ops []store.Op
	// Sync makes this job and all earlier ones durable before Done is called.
	Sync bool
	// Write replaces Ops and Sync for a job whose content may change between attempts. It is called
	// once per attempt, and the job shares its batch with no other.
	Write func(store.Store) error
	// Done is called when the job has been written.
	Done func()

	// Dropped marks the job as expendable. If this job or an earlier one does not fit on the disk, the
	// job is discarded and Dropped is called instead of Done.
	Dropped func()
	// Frees are deletions from Ops that may be applied out of order to make space for an earlier job.
	Frees []store.Op
	// GroupOf relaxes atomicity on a full disk: only the Ops whose keys are in the same group must then
	// be applied together.
	GroupOf func(key []byte) uint32
}

// A batch ends with the job that reaches one of these limits. A much larger batch would take so long
// that the disk would appear to hang.
const (
	maxBatchOps   = 1 << 14
	maxBatchBytes = 16 << 20
)

// batchLen returns how many jobs from the front of a queue form the next batch.
func batchLen(queue []Job) int {
	n, ops, bytes := 0, 0, 0
	for ; n < len(queue) && ops < maxBatchOps && bytes < maxBatchBytes; n++ {
		if queue[n].Write != nil {
			return max(n, 1)
		}
		for _, op := range queue[n].Ops {
			bytes += len(op.Value)
		}
		ops += len(queue[n].Ops)
	}
	return n
}

// apply makes one attempt to write a batch.
func apply(s store.Store, batch []Job) error {
	if len(batch) == 1 && batch[0].Write != nil {
		return batch[0].Write(s)
	}
	if len(batch) == 1 {
		return s.Apply(batch[0].Ops, batch[0].Sync)
	}
	n, sync := 0, false
	for _, j := range batch {
		n, sync = n+len(j.Ops), sync || j.Sync
	}
	ops := make([]store.Op, 0, n)
	for _, j := range batch {
		ops = append(ops, j.Ops...)
	}
	return s.Apply(ops, sync)
}
