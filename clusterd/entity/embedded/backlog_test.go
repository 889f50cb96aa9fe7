package embedded_test

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

var (
	keyCount  = flag.Int("keys", 7000, "idempotency keys that one entity takes")
	backlogMB = flag.Int("backlog-mb", 5, "megabytes of events that wait for a stopped projection")
)

// callMany calls f for each number below n, from 64 goroutines.
func callMany(t *testing.T, n int, f func(ctx context.Context, i int) error) {
	t.Helper()
	calls, ctx := errgroup.WithContext(t.Context())
	calls.SetLimit(64)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		calls.Go(func() error { return f(ctx, i) })
	}
	check(t, calls.Wait())
}

// logUsage returns the size of a directory without its reserve, and logs it with the live heap.
func logUsage(t *testing.T, dir, when string) (size int64) {
	t.Helper()
	check(t, filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Name() != "RESERVE" { // compactions remove files meanwhile
			size += info.Size()
		}
		return nil
	}))
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	t.Logf("%s %s: %d MB on disk, %d MB of heap", time.Now().Format(time.TimeOnly), when, size/1e6, m.HeapAlloc/1e6)
	return size
}

func TestOneEntityTakesManyKeys(t *testing.T) {
	longtest.Only(t)
	dir := t.TempDir()
	for _, when := range []string{"after the calls", "after repeating them on a restarted node"} {
		node := startDev(t, dir)
		callMany(t, *keyCount, func(ctx context.Context, i int) error {
			_, err := add.Call(ctx, node, "shop", 1, entity.Key(fmt.Sprintf("%036d", i)))
			return err
		})
		if sum, err := add.Call(t.Context(), node, "shop", 0); sum != *keyCount {
			t.Fatalf("%s: got %d, %v; want %d", when, sum, err, *keyCount)
		}
		logUsage(t, dir, when)
		check(t, node.Close())
	}
}

func TestStoppedProjectionCatchesUp(t *testing.T) {
	longtest.Only(t)
	type payment struct {
		Number int
		Noise  []byte
	}
	const eventsPerCall, eventBytes = 10, 1000
	orders, ledger := entity.Define[int]("order"), entity.NewProjection("ledger")
	pay, paid := entity.NewCommand[entity.None](orders, "pay"), entity.NewEvent[payment](orders, "paid")
	var repaired atomic.Bool
	var handled atomic.Int64
	dir, events := t.TempDir(), *backlogMB*1e6/eventBytes
	node, err := embedded.StartDev(t.Context(), dir,
		pay.Handle(func(c *entity.Context[int], _ entity.None) error {
			for range eventsPerCall {
				*c.State++
				p := payment{*c.State, make([]byte, eventBytes*3/4)} // JSON encodes it in base64
				rand.Read(p.Noise)
				paid.Emit(c, p)
			}
			return nil
		}),
		ledger.Handle(entity.OnEvent(paid, func(_ *entity.Attempt, r entity.Record[payment]) error {
			if !repaired.Load() {
				return errors.New("the reporting database is down")
			}
			handled.CompareAndSwap(int64(r.Value.Number-1), int64(r.Value.Number)) // a gap stops the count
			return nil
		})))
	check(t, err)
	defer node.Close()
	logUsage(t, dir, "at the start")
	callMany(t, events/eventsPerCall, func(ctx context.Context, _ int) error { return pay.Call(ctx, node, "order-1", entity.None{}) })
	t.Logf("%d attempts were refused", entities.Of(node.System()).TypedStats().Refused)
	peak := logUsage(t, dir, "with the backlog")

	repaired.Store(true)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	if err := ledger.WaitAll(ctx, node); err != nil || handled.Load() != int64(events) {
		t.Fatalf("got %d events in order, %v; want %d", handled.Load(), err, events)
	}
	const writeBuffers = 150e6 // the store keeps their files
	for logUsage(t, dir, "after catching up") > max(peak/4, writeBuffers) {
		check(t, ctx.Err())
		time.Sleep(10 * time.Second)
	}
}
