package actorroutine

import (
	"bytes"
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// disks is the storage of the embedded backend, by node.
type disks map[int]*faultydisk.Disk

func newDisks() disks {
	d := disks{}
	d.erase()
	return d
}

func (d disks) erase() {
	for i := 1; i <= initialNodes; i++ {
		d[i] = faultydisk.New(new(store.Memory))
	}
}

func (d disks) open(_ *testing.T, node int) entity.Backend {
	return embedded.New(durable.Config{Store: d[node], Shards: shards, Expect: initialNodes})
}

func (disks) cut(int) func() { return func() {} }

func (d disks) crash(node int) { d[node].Crash() }

func (d disks) fail(lasts time.Duration) {
	for _, disk := range d {
		disk.Inject(faultydisk.Fault{Kind: faultydisk.FailsWrites, Until: time.Now().Add(lasts)})
	}
}

func (d disks) backUp(t *testing.T, nodes []*clusterd.Node) (restore func()) {
	var agent *backup.Agent
	for _, n := range nodes {
		agent = must(backup.StartAgent(n, nil))
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var stream bytes.Buffer
	if err := agent.Stream(ctx, &stream); err != nil {
		t.Fatal(err)
	}
	return func() {
		dir := t.TempDir()
		must(backup.Save(t.Context(), &stream, dir, backup.SaveOptions{}))
		file := must(datadir.OpenCopy(filepath.Join(dir, clusterbackup.EntitiesFile)))
		defer file.Close()
		d.erase()
		var into []store.Store
		for i := 1; i <= initialNodes; i++ {
			into = append(into, d[i].Memory)
		}
		if err := durable.Restore(t.Context(), into, []store.Store{file}, nil); err != nil {
			t.Fatal(err)
		}
	}
}
