package backup_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

var (
	books     = entity.Define[entity.None]("book")
	pages     = entity.NewMap[int64, string](books, "pages")
	printBook = entity.NewCommand[string](books, "print")
	readBook  = entity.NewQuery[entity.None, string](books, "read")
)

const bookCount, pageSize = 8, 16 << 10

// library stores one large item for each letter of a book.
func library(s store.Store) clusterd.Config {
	return nodeWith(entity.Host(embedded.New(durable.Config{Shards: 2, Expect: 1, Store: s}),
		printBook.Handle(func(c *entity.Context[entity.None], text string) error {
			pages.Clear(c)
			for i, letter := range text {
				pages.Put(c, int64(i), strings.Repeat(string(letter), pageSize))
			}
			return nil
		}),
		readBook.HandleView(func(v *entity.View[entity.None], _ entity.None) (text string, _ error) {
			for _, page := range pages.Page(v, entity.Span[int64]{}) {
				text += page.Value[pageSize-1:]
			}
			return text, nil
		}),
	))
}

// longText makes the books larger than what a node reads ahead for a backup.
const longText = "the quick brown fox jumps over the lazy dog"

func (c cluster) printBooks(text string) {
	for i := range bookCount {
		want(c.T, printBook.Call(c.T.Context(), c.Node(1), fmt.Sprint(i), text), nil)
	}
}

func wantBooks(t *testing.T, saved *backup.Cluster, text string) {
	dir := t.TempDir()
	want(t, saved.Restore(t.Context(), []string{dir}, backup.Options{}), nil)
	data := loadStore(t, dir)
	runCluster(t, 1, func(int) clusterd.Config { return library(data) }, nil, func(c cluster) {
		for i := range bookCount {
			if got, err := readBook.Call(c.T.Context(), c.Node(1), fmt.Sprint(i), entity.None{}); got != text {
				c.T.Errorf("book %d: got %q, %v; want %q", i, got, err, text)
			}
		}
	})
}

// afterFreeze returns options that call f once, when the copying has begun.
func afterFreeze(f func()) backup.SaveOptions {
	once := sync.OnceFunc(f)
	return backup.SaveOptions{Progress: func(p backup.Progress) {
		if strings.HasPrefix(p.Step, "copying") {
			once()
		}
	}}
}

// plainStore provides no views, so a shard must leave its rows unchanged during a backup.
type plainStore struct{ store.Store }

func TestBackupIgnoresLaterDeletions(t *testing.T) {
	for name, s := range map[string]store.Store{"views": new(store.Memory), "no views": plainStore{new(store.Memory)}} {
		t.Run(name, func(t *testing.T) {
			var saved *backup.Cluster
			dir := t.TempDir()
			runCluster(t, 1, func(int) clusterd.Config { return library(s) }, nil, func(c cluster) {
				c.printBooks(longText)
				var err error
				saved, err = c.save(c.T.Context(), dir, afterFreeze(func() {
					c.printBooks("new")
					time.Sleep(30 * time.Second) // for checkpoints and the deletion of garbage
				}))
				want(c.T, err, nil)
			})
			wantBooks(t, saved, longText)
		})
	}
}

func TestStalledReaderLosesItsViews(t *testing.T) {
	data := new(store.Memory)
	runCluster(t, 1, func(int) clusterd.Config { return library(plainStore{data}) }, nil, func(c cluster) {
		c.printBooks(longText)
		_, err := c.save(c.T.Context(), t.TempDir(), afterFreeze(func() {
			c.printBooks("")
			time.Sleep(12 * time.Minute)
			if got := data.Size(); got > pageSize {
				c.T.Errorf("the store keeps %d bytes of deleted books", got)
			}
		}))
		wantText(c.T, err, "has given up waiting")
	})
}

func TestDamagedRowFailsOnlyOneBackup(t *testing.T) {
	var stores [4]store.Memory
	var saved *backup.Cluster
	dir := t.TempDir()
	runCluster(t, 3, func(i int) clusterd.Config { return library(&stores[i]) }, nil, func(c cluster) {
		time.Sleep(20 * time.Second) // the replicas spread
		c.printBooks("ab")
		time.Sleep(time.Second)
		row, err := durable.RowOf(c.Node(1), 0)
		want(c.T, err, nil)
		primary := &stores[1+slices.Index([]string{c.Address(1), c.Address(2), c.Address(3)}, row.Primary)]
		const coldRows = "v"
		want(c.T, primary.Range([]byte(coldRows), nil, func(key, value []byte) error {
			return primary.Apply([]store.Op{store.Put(key, value[1:])}, true)
		}), nil)
		_, err = c.save(c.T.Context(), dir, backup.SaveOptions{})
		wantText(c.T, err, "cannot copy the data of "+row.Primary)
		wantText(c.T, err, "damaged")
		wantEmpty(c.T, dir)
		time.Sleep(20 * time.Second) // the other nodes take over
		saved, err = c.save(c.T.Context(), dir, backup.SaveOptions{})
		want(c.T, err, nil)
	})
	wantBooks(t, saved, "ab")
}
