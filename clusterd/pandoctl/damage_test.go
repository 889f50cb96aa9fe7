package main

import (
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

var (
	blobs   = entity.Define[[]byte]("blob")
	putBlob = entity.NewCommand[[]byte](blobs, "put")
)

func blobHandler() entity.Handler {
	return putBlob.Handle(func(c *entity.Context[[]byte], data []byte) error { *c.State = data; return nil })
}

// blobDisk is the directory of a single node.
type blobDisk struct {
	*testing.T
	dir  string
	data *pebblestore.Store
	log  lockedLog
}

// newBlobDisk returns an open store whose data is in tables, and is not cached.
func newBlobDisk(t *testing.T) *blobDisk {
	d := &blobDisk{T: t, dir: t.TempDir()}
	d.open()
	node, err := d.start()
	must(t, err)
	noise := make([]byte, 64<<10)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	must(t, putBlob.Call(t.Context(), node, "a", noise))
	must(t, node.Close())
	d.open()
	return d
}

func (d *blobDisk) open(opts ...pebblestore.Option) {
	data, err := pebblestore.Open(d.dir, append(opts, pebblestore.CacheSize(0))...)
	must(d.T, err)
	d.Cleanup(func() { _ = data.Close() })
	d.data = data
}

func (d *blobDisk) start() (*clusterd.Node, error) {
	return clusterd.Start(d.Context(), clusterd.Config{
		Name: "blobs", Listen: "127.0.0.1:0", FoundAlone: true, Logger: slog.New(slog.NewTextHandler(&d.log, nil)),
		Services: []clusterd.Service{entity.Host(embedded.New(durable.Config{Store: d.data, Shards: 1, Replicas: 1}), blobHandler())},
	})
}

func (d *blobDisk) damageTables(damage func(path string) error) {
	tables, err := filepath.Glob(filepath.Join(d.dir, "*", "*.sst"))
	if len(tables) == 0 {
		d.Fatal("the store has no tables: ", err)
	}
	for _, path := range tables {
		must(d.T, damage(path))
	}
}

func TestSystemDeletedTableIsReported(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be deleted")
	}
	longtest.Only(t)
	t.Parallel()
	d := newBlobDisk(t)
	node, err := d.start()
	must(t, err)
	c := newConsole(t, node, admin.Config{Backup: d.data.Snapshot})
	c.await("status", 0)
	d.damageTables(os.Remove)
	c.expect("backup-node "+filepath.Join(t.TempDir(), "saved"), 0) // the process still has the files
	c.expect("status", 1, `damaged \(.*\.sst is missing\) -> .*pandoctl backup.*keep its directory`)
	if got := d.log.count("level=ERROR msg=\"store is damaged"); got != 1 {
		t.Errorf("the log reports the damage %d times, want once", got)
	}
}

func TestSystemDamageAtStartHasARemedy(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	d := newBlobDisk(t)
	d.damageTables(func(path string) error {
		data, err := os.ReadFile(path)
		must(t, err)
		for i := 0; i < len(data); i += 512 {
			data[i] ^= 0xff
		}
		return os.WriteFile(path, data, 0o600)
	})
	_, err := d.start()
	if err == nil || strings.Count(err.Error(), "keep this directory") != 1 || strings.ContainsAny(err.Error(), "\n<") {
		t.Errorf("got %v, want one line with one remedy", err)
	}
}

func TestSystemDevelopmentNodeIsHealthy(t *testing.T) {
	t.Parallel()
	node, err := embedded.StartDev(t.Context(), t.TempDir(), blobHandler())
	must(t, err)
	c := newConsole(t, node, admin.Config{})
	must(t, putBlob.Call(t.Context(), node, "a", []byte("x")))
	c.await("node -o json", 0, `"nodes_missing": 2`)
	c.expect("status", 0, "!replica")
}
