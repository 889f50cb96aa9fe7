package admin

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// diskUser is a service with a store, and a call that uses the stores of all nodes.
type diskUser struct {
	host func(store.Store) clusterd.Service
	use  func(ctx context.Context, n *clusterd.Node, key string) error
}

var (
	diskRows   = ring.NewTable[*wrapperspb.Int64Value]("rows")
	diskVisits = replicated.NewCounter("visits")

	diskUsers = map[string]diskUser{
		"durable": {
			host: func(s store.Store) clusterd.Service {
				return durable.Host(durable.Config{Store: s, Shards: 4}, accounts)
			},
			use: func(ctx context.Context, n *clusterd.Node, key string) error {
				_, err := durable.Ask[*wrapperspb.Int64Value](ctx, durable.Ref(n, accounts, key).With(wrapperspb.Int64(1)))
				return err
			},
		},
		"typed": {
			host: func(s store.Store) clusterd.Service {
				return entity.Host(embedded.New(durable.Config{Store: s, Shards: 4}), diskTouch.Handle(func(c *entity.Context[diskTally], n int) (int, error) {
					c.State.N += n
					return c.State.N, nil
				}))
			},
			use: func(ctx context.Context, n *clusterd.Node, key string) error {
				_, err := diskTouch.Call(ctx, n, key, 1)
				return err
			},
		},
		"ring": {
			host: func(s store.Store) clusterd.Service { return ring.Host(ring.Config{Store: s}) },
			use: func(ctx context.Context, n *clusterd.Node, key string) error {
				return diskRows.At(n).Put(ctx, key, wrapperspb.Int64(1))
			},
		},
		"replicated": {
			host: func(s store.Store) clusterd.Service { return replicated.Host(replicated.StoredIn(s)) },
			use:  func(ctx context.Context, n *clusterd.Node, key string) error { return diskVisits.At(n).Add(1) },
		},
	}
)

type diskTally struct{ N int }

var diskTouch = entity.NewMethod[int, int](entity.Define[diskTally]("disk-tally"), "touch")

// diskRig is a cluster with faulty disks. Its slices are indexed by the number of the node.
type diskRig struct {
	*rig
	user  diskUser
	disks []*faultydisk.Disk
	calls int
	// writeErr fails the writes of node 3.
	writeErr atomic.Pointer[error]
}

func runWithDisks(t *testing.T, n int, user string, f func(r *diskRig)) {
	r := &diskRig{user: diskUsers[user], disks: make([]*faultydisk.Disk, n+1)}
	runNodes(t, n, func(i int) clusterd.Config {
		r.disks[i] = faultydisk.New(&store.Memory{Fault: func([]store.Op, bool) error {
			if err := r.writeErr.Load(); err != nil && i == 3 {
				return *err
			}
			return nil
		}})
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{r.user.host(r.disks[i])}}
	}, nil, func(base *rig) {
		r.rig = base
		if err := r.load(20 * time.Second); err != nil {
			r.T.Fatal(err)
		}
		f(r)
	})
}

func (r *diskRig) inject(kind faultydisk.Kind, d time.Duration, nodes ...int) {
	for _, i := range nodes {
		r.disks[i].Inject(faultydisk.Fault{Kind: kind, Until: time.Now().Add(d), Delay: 3 * time.Second})
	}
}

// load calls node 1 with new keys, and returns the result of the last call.
func (r *diskRig) load(d time.Duration) (err error) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		ctx, cancel := context.WithTimeout(r.T.Context(), 5*time.Second)
		r.calls++
		err = r.user.use(ctx, r.Node(1), fmt.Sprint("key", r.calls))
		cancel()
	}
	return err
}

func (r *diskRig) stopped() (nodes []int) {
	for i := 1; i <= r.Len(); i++ {
		select {
		case <-r.Node(i).Done():
			nodes = append(nodes, i)
		default:
		}
	}
	return nodes
}

func (r *diskRig) wantStopped(want ...int) {
	r.T.Helper()
	if got := r.stopped(); !slices.Equal(got, want) {
		r.T.Fatalf("got the stopped nodes %v, want %v", got, want)
	}
}

// wantReplaced checks that only node 3 has stopped, that it has left gracefully, and that the others serve.
func (r *diskRig) wantReplaced() {
	r.T.Helper()
	r.wantStopped(3)
	if err := r.Node(3).Run(r.T.Context()); !strings.Contains(fmt.Sprint(err), "the disk keeps failing") || errors.Is(err, clusterd.ErrRemoved) {
		r.T.Errorf("Run: got %v, want the error of the disk", err)
	}
	var o adminapi.Overview
	r.ask(1, "GET", "/overview", &o)
	if gone := o.Cluster.Removed; len(gone) != 1 || gone[0].Cause != "left" {
		r.T.Errorf("got the removals %+v, want one leave", gone)
	}
	if err := r.load(time.Second); err != nil {
		r.T.Error(err)
	}
}

func TestNodeWithAFailingDiskLeaves(t *testing.T) {
	for _, c := range []struct {
		user string
		kind faultydisk.Kind
	}{
		{"durable", faultydisk.FailsWrites},
		{"durable", faultydisk.FailsSyncs},
		{"typed", faultydisk.FailsReads},
		{"ring", faultydisk.FailsWrites},
		{"ring", faultydisk.FailsReads},
		{"replicated", faultydisk.FailsWrites},
	} {
		t.Run(c.user+" "+string(c.kind), func(t *testing.T) {
			runWithDisks(t, 3, c.user, func(r *diskRig) {
				r.inject(c.kind, time.Hour, 3)
				_ = r.load(50 * time.Second)
				r.wantStopped()
				_ = r.load(30 * time.Second)
				r.wantReplaced()
			})
		})
	}
}

func TestSpareNodeTakesTheReplicasOfAFailingDisk(t *testing.T) {
	runWithDisks(t, 4, "durable", func(r *diskRig) {
		r.writeErr.Store(new(error(&fs.PathError{Op: "write", Path: "log", Err: syscall.EIO})))
		_ = r.load(80 * time.Second)
		r.wantReplaced()
		if err := r.Node(3).Err(); !errors.Is(err, syscall.EIO) {
			r.T.Errorf("got %v, want EIO", err)
		}
		r.Eventually("no replica is missing", lack(r.Kit, 0))
	})
}

func TestNodeStaysAfterOtherFaultsOfItsDisk(t *testing.T) {
	for name, c := range map[string]struct {
		user  string
		fault func(r *diskRig)
	}{
		"brief write errors": {"durable", func(r *diskRig) {
			for range 2 {
				r.inject(faultydisk.FailsWrites, 45*time.Second, 3)
				_ = r.load(50 * time.Second)
			}
		}},
		"brief read errors": {"typed", func(r *diskRig) {
			r.inject(faultydisk.FailsReads, 50*time.Second, 3)
			_ = r.load(90 * time.Second)
		}},
		"full shards": {"durable", func(r *diskRig) { r.inject(faultydisk.RefusesAll, time.Hour, 3); _ = r.load(90 * time.Second) }},
		"full ring":   {"ring", func(r *diskRig) { r.inject(faultydisk.RefusesAll, time.Hour, 3); _ = r.load(90 * time.Second) }},
		"slow":        {"durable", func(r *diskRig) { r.inject(faultydisk.SlowToWrite, 90*time.Second, 3); _ = r.load(100 * time.Second) }},
		"no descriptors": {"durable", func(r *diskRig) {
			r.writeErr.Store(new(error(&fs.PathError{Op: "open", Path: "log", Err: syscall.EMFILE})))
			_ = r.load(90 * time.Second)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			runWithDisks(t, 3, c.user, func(r *diskRig) {
				c.fault(r)
				r.wantStopped()
			})
		})
	}
}

func TestNodesStayWhileAllDisksFail(t *testing.T) {
	for _, c := range []struct {
		user string
		kind faultydisk.Kind
	}{
		{"durable", faultydisk.FailsWrites},
		{"typed", faultydisk.FailsReads},
		{"ring", faultydisk.FailsWrites},
		{"replicated", faultydisk.FailsWrites},
	} {
		t.Run(c.user, func(t *testing.T) {
			runWithDisks(t, 3, c.user, func(r *diskRig) {
				r.inject(c.kind, 90*time.Second, 1, 2, 3)
				if err := r.load(110 * time.Second); err != nil {
					r.T.Errorf("after the fault: %v", err)
				}
				r.wantStopped()
			})
		})
	}
}

func TestNodeWithAFailingDiskStaysWhileItIsNeeded(t *testing.T) {
	runWithDisks(t, 3, "durable", func(r *diskRig) {
		r.inject(faultydisk.FailsWrites, time.Hour, 3)
		r.inject(faultydisk.FailsWrites, 100*time.Second, 2)
		_ = r.load(90 * time.Second)
		r.wantStopped()
		_ = r.load(40 * time.Second)
		r.wantReplaced()
	})
}
