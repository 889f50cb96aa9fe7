package postgres_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/slots"
)

var scaleEntities = flag.Int("entities", 50_000, "entities and timers in TestSystemMemoryIsIndependentOfData; the cache has 64 bytes for each")

// fill inserts the accounts with the ids from first to end-1, with notes of the given size.
func (db *database) fill(first, end, noteBytes int) {
	var shardOf []int
	for i := first; i < end; i++ {
		shardOf = append(shardOf, int(slots.Of(strconv.Itoa(i)))*pgstore.DefaultShards/slots.Count)
	}
	db.exec(`INSERT INTO pando.entities (kind, id, shard, version, json_text)
		SELECT 'account', $1 + n - 1, shard, 1, '{"Balance":0,"Notes":["' || repeat('x', $2) || '"]}'
		FROM unnest($3::int[]) WITH ORDINALITY r (shard, n)`, first, noteBytes, shardOf)
}

func (db *database) createSchema() {
	sql, err := postgres.Config{}.SQL()
	if err != nil {
		db.t.Fatal(err)
	}
	db.exec(sql)
}

func liveHeap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / 1e6
}

// The test compares a tenth of the data with all of it. Each time it reads more than the cache holds.
//
// It runs in a process of its own. Otherwise memory that earlier tests release during a
// measurement would be subtracted from the result.
func TestSystemMemoryIsIndependentOfData(t *testing.T) {
	longtest.Only(t)
	const isChild = "PANDO_TEST_MEASURE_HEAP"
	if os.Getenv(isChild) == "" {
		child := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$",
			"-test.timeout="+flag.Lookup("test.timeout").Value.String(), fmt.Sprint("-entities=", *scaleEntities))
		child.Env = append(os.Environ(), isChild+"=1", "PANDO_TEST_POSTGRES="+postgrestest.Database(t))
		out, err := child.CombinedOutput()
		t.Logf("%s", out)
		if err != nil {
			t.Fatal(err)
		}
		return
	}
	db, all := newDatabase(t), *scaleEntities
	db.createSchema()
	const dueEvery = 500
	addOne := shardstate.Marshal(&durablepb.Invocation{Request: []byte("1")})
	filled, heaps := 0, []float64{}
	for _, count := range []int{all / 10, all} {
		db.fill(filled, count, 1000)
		db.exec(`INSERT INTO pando.timers SELECT kind, id, false, 'wake', shard, CASE id::int % $4 WHEN 0 THEN 1 ELSE $1 + id::bigint END, 0, 1, 'add', $2
			FROM pando.entities WHERE id::int >= $3`, time.Now().Add(24*time.Hour).UnixNano(), addOne, filled, dueEvery)
		filled = count
		t.Run(fmt.Sprint(count), func(t *testing.T) {
			c, before, began := newCluster(t), liveHeap(), time.Now()
			n := c.start(postgres.Config{CacheBytes: 64 * int64(all)}.New(db.Pool))
			startTime, idle := time.Since(began), liveHeap()-before
			reads := all / 15
			c.concurrently(reads, func(i int) error {
				a, err := get.Call(c.Context(), c, strconv.Itoa(i*(count/reads)), none{})
				return errors.Join(err, differs("notes", len(a.Notes), 1))
			})
			c.eventually(func() error { return db.differs(`SELECT count(*) FROM pando.timers WHERE due = 1`, "0") })
			heaps = append(heaps, liveHeap()-before)
			t.Logf("healthy after %v with a heap of %.1f MB; after %d reads %.1f MB, and a cache of %.1f MB",
				startTime.Round(time.Millisecond), idle, reads, heaps[len(heaps)-1], float64(n.status().CachedBytes)/1e6)
			c.must(db.differs(totalBalance, fmt.Sprint((count+dueEvery-1)/dueEvery)))
			c.leave(n)
		})
	}
	if len(heaps) == 2 && heaps[1] > heaps[0]*1.25+8 {
		t.Errorf("ten times the data take a heap of %.1f MB instead of %.1f MB", heaps[1], heaps[0])
	}
}
