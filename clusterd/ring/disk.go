package ring

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health/ioerrors"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/internal/storage/storewriter"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/store"
)

// disk performs the machine's reads and writes in the background, and puts their outcomes into the event
// loop's inbox. It retries them until they succeed; in the meantime the ring works without this store.
type disk struct {
	inbox  *inbox.Inbox
	reader diskReader
	writer *storewriter.Writer
	writes ioMonitor
	stats  atomic.Pointer[storewriter.Stats] // the latest measurement, until the loop takes it

	started bool // owned by the node's goroutine

	// Owned by the event loop, which clears them when it receives the outcome.
	reading, writing bool
}

func newDisk(n *clusterd.Node, s store.Store, log *slog.Logger, in *inbox.Inbox) *disk {
	d := &disk{
		inbox:  in,
		writes: ioMonitor{kind: "a write", report: func(why string) { log.Error("cannot write to ring store; retrying", "error", why) }},
		reader: diskReader{
			store: s, outcomes: ioerrors.Watch(n.System()), requests: make(chan []replica.DiskRead, 1), exited: make(chan struct{}),
			monitor: ioMonitor{kind: "a read", report: func(why string) { log.Error("cannot read from ring store; retrying", "error", why) }},
			deliver: func(results readsDone) { in.Put(results, 0) },
		},
	}
	d.writer = storewriter.New(storewriter.Config{Store: s, Errors: ioerrors.Watch(n.System()), OnStats: func(st storewriter.Stats) { d.stats.Store(&st) }})
	return d
}

// start starts the goroutines, unless they are running. The reader exits when quit is closed.
func (d *disk) start(quit <-chan struct{}) {
	if !d.started {
		d.started = true
		d.writer.Start()
		go d.reader.run(quit)
	}
}

// read starts reads. The inbox receives a readsDone.
func (d *disk) read(reads []replica.DiskRead) {
	d.reading = true
	d.reader.requests <- reads
}

// write starts to write a batch. The inbox receives the batch when it is durable or does not fit.
func (d *disk) write(b *batch) {
	d.writing = true
	d.writes.begin()
	d.writer.Put(storewriter.Job{
		Write: func(s store.Store) error {
			err := b.writeTo(s)
			if err != nil {
				d.writes.fail(err)
			}
			return err
		},
		Done: func() {
			d.writes.succeed()
			d.inbox.Put(b, 0)
		},
	})
}

// fault returns why the store cannot be used, or "" if it can or d is nil. Any goroutine may call it.
func (d *disk) fault() string {
	if d == nil {
		return ""
	}
	return cmp.Or(d.writes.fault(), d.reader.monitor.fault())
}

// close closes the store once the goroutines have exited. If they outlast ctx, it returns an error and
// the store is closed later.
func (d *disk) close(ctx context.Context) error {
	if !d.started {
		return d.writer.Stop(ctx)
	}
	select {
	case <-d.reader.exited:
		return d.writer.Stop(ctx)
	case <-ctx.Done():
		go func() {
			<-d.reader.exited
			_ = d.writer.Stop(ctx) // the caller has already received an error
		}()
		return context.Cause(ctx)
	}
}
