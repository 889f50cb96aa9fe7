// Package storewriter writes to a store on a separate goroutine, so that the event loop of a service
// never waits for a disk.
//
//	w := storewriter.New(storewriter.Config{Store: s})
//	w.Start()
//	w.Put(storewriter.Job{Ops: ops, Sync: true, Done: func() { inbox.Put(stored{}, 0) }})
//	err := w.Stop(ctx)
//
// Jobs are written in order. All jobs that arrive during one write share the next write and its sync
// (group commit). A failed write is retried until it succeeds or the writer stops, and no later job is
// written in the meantime. Each service chooses what happens on a full disk through the fields of [Job].
//
// # Concurrency
//
// Put, Fault, Elapsed and Stuck may be called from any goroutine, including from callbacks. All
// callbacks run on the writer's goroutine, with no lock held, and delay the next write.
//
// # Not promised
//
// The queue is not bounded: a service must limit the jobs that it has outstanding. Jobs that are
// still queued when the writer stops may not be written.
package storewriter
