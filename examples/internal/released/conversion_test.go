package released

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// faultyStore lets a test refuse batches, and report less space than the disk has.
type faultyStore struct {
	store.Store
	admit func([]store.Op) error
	space func() store.Space
}

func (s faultyStore) Apply(ops []store.Op, sync bool) error {
	if err := s.admit(ops); err != nil {
		return err
	}
	return s.Store.Apply(ops, sync)
}

func (s faultyStore) Space() (store.Space, error) { return s.space(), nil }

// logBuffer collects the log of a cluster.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) logger() *slog.Logger { return slog.New(slog.NewTextHandler(b, nil)) }

func (b *logBuffer) count(text string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return strings.Count(b.text.String(), text)
}

// beginEarly starts all nodes on faulty disks, and lets them run until shortly before upgradeTime.
func (c *cluster) beginEarly() {
	time.Sleep(time.Until(upgradeTime.Add(-50 * time.Second)))
	for range nodeCount {
		c.Begin()
	}
	time.Sleep(20 * time.Second)
}

// restartWithoutFaults checks all data in a new run. A new program does not remember the projected events.
func (c *cluster) restartWithoutFaults(t *testing.T) {
	c.wrapDurable, c.logger = nil, nil
	if c.typed != nil {
		c.typed = upgradedAppWith(c.typed.features)
	}
	c.run(t, func() {
		c.checkData()
		c.checkMissed()
	})
}

// stallProjections keeps the events for the run that checks them.
func (c *cluster) stallProjections() {
	if c.typed != nil {
		c.typed.stalled.Store(true)
	}
}

// TestCrashAfterEachBatchOfConversion cuts the power of all nodes once they have written a number of batches
// together. It raises that number until all of them have completed the conversion before the cut. The
// data must be whole after a restart, and after a restore.
func TestCrashAfterEachBatchOfConversion(t *testing.T) {
	proctest.LongOnly(t)
	step := int64(16)
	if os.Getenv("PANDO_TEST_LONG") == "1" {
		step = 1
	}
	for batches, done := step, false; !done && !t.Failed(); batches += step {
		done = true
		t.Run(fmt.Sprint(batches), func(t *testing.T) {
			forEachLagging(t, func(t *testing.T, c *cluster) {
				var log logBuffer
				var written atomic.Int64
				c.logger, c.wrapDurable = log.logger(), func(_ int, s store.Store) store.Store {
					return faultyStore{s, func([]store.Op) error {
						if written.Add(1) > batches {
							return errors.New("the power is off")
						}
						return nil
					}, func() store.Space { return store.Space{Free: 1 << 40} }}
				}
				adoptStores(t, c.dir)
				c.stallProjections()
				c.run(t, c.beginEarly)
				done = done && log.count("replicas are converted to rows") == nodeCount
				restored := restoreNodes(t, c.dir, "3", "2", "1")
				c.restartWithoutFaults(t)
				if batches%16 == 0 {
					c.dir = restored
					c.restartWithoutFaults(t)
				}
			})
		})
		if batches > 500 {
			t.Fatal("the conversion does not end")
		}
	}
}

// TestConversionOnFullDisks leaves too little space on all disks. The nodes name the remedy, and complete the
// conversion once there is space, with or without a restart.
func TestConversionOnFullDisks(t *testing.T) {
	for _, stage := range []struct {
		name    string
		free    int64
		restart bool
	}{
		{"no space", 0, false}, {"no space, restart", 0, true},
		{"space for the log", 50_000, false}, {"space for the log, restart", 50_000, true},
		{"space for one shard", 300_000, false}, {"space for one shard, restart", 300_000, true},
	} {
		t.Run(stage.name, func(t *testing.T) {
			if stage.free != 50_000 {
				proctest.LongOnly(t)
			}
			forEachLagging(t, func(t *testing.T, c *cluster) {
				var log logBuffer
				var free [nodeCount + 1]atomic.Int64
				c.logger, c.wrapDurable = log.logger(), func(node int, s store.Store) store.Store {
					return limitSpace(s, &free[node])
				}
				setFree := func(bytes int64) {
					for i := range free {
						free[i].Store(bytes)
					}
				}
				setFree(stage.free)
				adoptStores(t, c.dir)
				c.stallProjections()
				c.run(t, func() {
					c.beginEarly()
					if log.count("the disk is too full to convert replicas to rows; free space") == 0 {
						c.T.Errorf("the log lacks the remedy:\n%s", &log.text)
					}
					if !stage.restart {
						setFree(1 << 40)
						time.Sleep(20 * time.Second)
						equal(c.T, "converted nodes", log.count("replicas are converted to rows"), nodeCount)
						c.checkMissed()
					}
				})
				c.restartWithoutFaults(t)
			})
		})
	}
}

// limitSpace returns a store whose writes use up the free bytes. Deletions free none, as before a compaction.
func limitSpace(s store.Store, free *atomic.Int64) store.Store {
	return faultyStore{s, func(ops []store.Op) error {
		var size int64
		for _, op := range ops {
			size += int64(len(op.Value))
		}
		if size > free.Load() {
			return store.ErrFull
		}
		free.Add(-size)
		return nil
	}, func() store.Space { return store.Space{Used: 500_000, Free: free.Load()} }}
}

type tally struct{ Sum int }

var (
	tallies    = entity.Define[tally]("tally")
	addToTally = entity.NewMethod[int, int](tallies, "add")
)

// TestReservedKindsAreRenamed opens and restores the store of one finalized node with 8 shards. Its durable kinds
// typed:note, typed:journal and typed:inbox kept the release from converting them. It also has one typed entity.
func TestReservedKindsAreRenamed(t *testing.T) {
	forEachArchive(t, "reserved-kinds.zip", nil, func(t *testing.T, dir string) {
		stored, restored := filepath.Join(dir, "1", "durable"), t.TempDir()
		set, err := backup.Open(t.Context(), []string{stored}, nil)
		must(t, err)
		must(t, set.Restore(t.Context(), []string{restored}, backup.Options{}))
		must(t, set.Close())
		checkRenamed(t, restored, nil)

		var log logBuffer
		adoptStores(t, dir)
		checkRenamed(t, stored, log.logger())
		equal(t, "mentions of the new name", log.count("kind=typed:note new_name=typed~note"), 1)
	})
}

func checkRenamed(t *testing.T, dir string, log *slog.Logger) {
	renamedNotes, renamedJournals, renamedInboxes := keyedNotes, journals, inboxes(true)
	renamedNotes.Name, renamedJournals.Name, renamedInboxes.Name = "typed~note", "typed~journal", "typed~inbox"
	add := addToTally.Handle(func(c *entity.Context[tally], n int) (int, error) { return c.State.Sum + n, nil })
	config := func(int) clusterd.Config {
		s, err := datadir.Open(dir)
		must(t, err)
		backend := embedded.New(durable.Config{Shards: 8, Expect: 1, Store: s}, renamedNotes, renamedJournals, renamedInboxes)
		return clusterd.Config{Seeds: []string{"n1:1"}, Logger: log, Services: []clusterd.Service{entity.Host(backend, add)}}
	}
	clustertest.Run(t, 0, config, func(k *clustertest.Kit) {
		c := &cluster{Kit: k}
		check := func() {
			time.Sleep(20 * time.Second)
			c.wantText(renamedNotes, "state", "a")
			c.wantText(renamedNotes, "timer", "b")
			c.wantText(renamedInboxes, "sent", "c")
			c.wantText(renamedJournals, "events", "a")
			c.wantText(renamedJournals, "compacted", "abcdef")
			repeated, err := durable.AskOnce[*text](k.T.Context(), durable.Ref(k.Node(1), renamedNotes, "keyed"), "key", wrapperspb.String("append d"))
			must(k.T, err)
			equal(k.T, "reply to the repeated AskOnce", repeated.Value, "d")
			sum, err := addToTally.Call(k.T.Context(), k.Node(1), "typed", 0)
			must(k.T, err)
			equal(k.T, "the typed entity", sum, 7)
		}
		time.Sleep(time.Until(upgradeTime))
		k.Begin()
		check()
		k.Kill(1)
		k.Restart(1)
		check()
	})
}
