package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/cqlpb"
	"github.com/pando-go/pando/examples/cql/internal/native"
)

// TestConsistencyLevelsOnThreeNodes: all nodes see a write to any one; each level needs its copies, and errors say
// how many there are.
func TestConsistencyLevelsOnThreeNodes(t *testing.T) {
	runScenario(t, 3, func(k *kit) {
		a, b := k.connect(1), k.connect(2)
		if got := b.ask(native.OpRegister, "\x00\x02\x00\x0dSCHEMA_CHANGE\x00\x0dSTATUS_CHANGE"); got != "ready" {
			t.Fatalf("register: got %s", got)
		}
		expectAnswers(a, keyspace, "warning: replication_factor: 1: the nodes of this cluster keep 3 replicas of each row, in all keyspaces\ncreated",
			"CREATE TABLE shop.kv (k text PRIMARY KEY, v text)", "created",
			"INSERT INTO shop.kv (k, v) VALUES ('a', '1')", "void")
		for _, want := range []string{"CREATED shop", "CREATED shop.kv"} {
			if got := b.nextEvent(); got != want {
				t.Errorf("event: got %s, want %s", got, want)
			}
		}
		expectAnswers(b, "SELECT * FROM shop.kv", "a 1",
			"SELECT peer, data_center FROM system.peers", "10.0.0.1 datacenter1\n10.0.0.3 datacenter1",
			"SELECT COUNT(*) FROM system_schema.columns WHERE keyspace_name = 'shop'", "2")
		k.Eventually("the nodes agree on the schema", func() bool {
			own := b.cql("SELECT schema_version FROM system.local")
			return b.cql("SELECT schema_version FROM system.peers") == own+"\n"+own
		})

		k.Kill(3)
		if got := b.nextEvent(); got != "DOWN 10.0.0.3:9042" {
			t.Errorf("event: got %s", got)
		}
		time.Sleep(time.Second) // until the ring has seen it, too
		insert, read := "INSERT INTO shop.kv (k, v) VALUES ('a', '2')", "SELECT v FROM shop.kv WHERE k = 'a'"
		for _, c := range []struct {
			level       native.Level
			write, read string
		}{
			{native.One, "void", "2"}, {native.LocalOne, "void", "2"}, {native.Two, "void", "2"}, {native.Quorum, "void", "2"}, {native.LocalQuorum, "void", "2"},
			{native.Any, "void", "error 2200: ANY ConsistencyLevel is only supported for writes"},
			{native.Three, "error 1000: Cannot achieve consistency level THREE", "error 1000: Cannot achieve consistency level THREE"},
			{native.All, "error 1000: Cannot achieve consistency level ALL", "error 1000: Cannot achieve consistency level ALL"},
			{native.Serial, "error 2200: SERIAL: lightweight transactions and their consistency levels are not supported by this server", "error 2200: SERIAL: lightweight transactions and their consistency levels are not supported by this server"},
		} {
			if got := a.query(c.level, insert); got != c.write {
				t.Errorf("write at %s: got %s, want %s", c.level, got, c.write)
			}
			if got := a.query(c.level, read); got != c.read {
				t.Errorf("read at %s: got %s, want %s", c.level, got, c.read)
			}
		}
		if _, more := a.page(native.OpQuery, longString(read)+params(native.All, nil)); string(more) != "\x00\x05\x00\x00\x00\x03\x00\x00\x00\x02" {
			t.Errorf("unavailable: got %q, want the level, 3 copies and 2 alive", more)
		}
	})
}

// TestKeyspaceEventPrecedesTableEvent: a client hears of a table while it knows the table's keyspace.
func TestKeyspaceEventPrecedesTableEvent(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		v.ask(native.OpRegister, "\x00\x01\x00\x0dSCHEMA_CHANGE")
		const many = 50
		for i := range many {
			name := fmt.Sprintf("k%02d", i)
			if err := errors.Join(keyspaces.At(k.Node(1)).Set(name, &cqlpb.Keyspace{}), tables.At(k.Node(1)).Set(name+".t", &cqlpb.Table{})); err != nil {
				t.Fatal(err)
			}
		}
		known := map[string]bool{}
		for range 2 * many {
			said := v.nextEvent()
			if keyspace, _, table := strings.Cut(said, "."); table && !known[keyspace] {
				t.Errorf("%s came before its keyspace", said)
			}
			known[said] = true
		}
		v.cql("DROP KEYSPACE k00")
		if got := []string{v.nextEvent(), v.nextEvent()}; !slices.Equal(got, []string{"DROPPED k00.t", "DROPPED k00"}) {
			t.Errorf("after the end of a keyspace: got %q", got)
		}
	})
}

// TestListingWhileAKeyspaceIsDropped checks that a listing of the schema has a keyspace with all of
// its tables, or neither. Schema events are the differences between such listings.
func TestListingWhileAKeyspaceIsDropped(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		const count = 10
		for i := range count {
			if err := tables.At(k.Node(1)).Set(fmt.Sprint("shop.t", i), &cqlpb.Table{}); err != nil {
				t.Fatal(err)
			}
		}
		v := k.connect(1)
		var done atomic.Bool
		var readers sync.WaitGroup
		defer readers.Wait()
		defer done.Store(true)
		readers.Go(func() {
			for !done.Load() {
				if n := len(k.servers[1].schema.objects()); n != 0 && n != 1+count {
					t.Errorf("the schema has %d objects, want 0 or %d", n, 1+count)
					return
				}
			}
		})
		readers.Go(func() {
			for !done.Load() {
				got := v.cql("DESCRIBE SCHEMA")
				if n := strings.Count(got, "CREATE "); strings.HasPrefix(got, "error") || n != 0 && n != 1+count {
					t.Errorf("DESCRIBE SCHEMA has %d statements, want 0 or %d: %.80s", n, 1+count, got)
					return
				}
			}
		})
		for i := range 10_000 {
			if err := keyspaces.At(k.Node(1)).Set("shop", &cqlpb.Keyspace{Dropped: i%2 == 1}); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// TestConcurrentCreateTableLosesNoWrites: programs that start together each make the table that they need, at
// different nodes; nothing that is written afterwards is lost.
func TestConcurrentCreateTableLosesNoWrites(t *testing.T) {
	runScenario(t, 3, func(k *kit) {
		a := k.connect(1)
		a.cql(keyspace)
		done := make(chan string)
		for i := range 3 {
			v := k.connect(i + 1)
			go func() {
				made := v.cql("CREATE TABLE IF NOT EXISTS shop.kv (k int PRIMARY KEY, v text)")
				done <- made + " " + v.cql(fmt.Sprintf("INSERT INTO shop.kv (k, v) VALUES (%d, 'v')", i))
			}()
		}
		for range 3 {
			if got := <-done; got != "created void" && got != "void void" {
				t.Errorf("got %s", got)
			}
		}
		if got := a.cql("SELECT COUNT(*) FROM shop.kv"); got != "3" {
			t.Errorf("got %s rows, want 3", got)
		}
	})
}

// TestDroppedRowsAreRemoved: a dropped table leaves nothing on the ring.
func TestDroppedRowsAreRemoved(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created", "INSERT INTO shop.kv (k, v) VALUES (1, 'v')", "void")
		expectAnswers(v, "DROP KEYSPACE shop", "dropped")
		time.Sleep(2 * sweepInterval)
		if status, _ := ring.StatusOf(k.Node(1)); status.Entries != status.Ranges {
			t.Errorf("got %d entries, want only a drop marker in each of %d ranges", status.Entries, status.Ranges)
		}
		for id := range droppedTables.At(k.Node(1)).All() {
			t.Errorf("table %s is still to be emptied", id)
		}
	})
}

// TestSweepFinishesDrop: the leader removes the rows of a table whose DROP has only changed the schema.
func TestSweepFinishesDrop(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v, s := k.connect(1), k.servers[1]
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created", "INSERT INTO shop.kv (k, v) VALUES (1, 'v')", "void")
		s.markForPurge(s.schema.tables()[0])
		if err := tables.At(k.Node(1)).Set("shop.kv", &cqlpb.Table{Generation: 1, Dropped: true}); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(3 * sweepInterval)
		if status, _ := ring.StatusOf(k.Node(1)); status.Entries != status.Ranges {
			k.T.Errorf("got %d entries, want only a drop marker in each of %d ranges", status.Entries, status.Ranges)
		}
		for id := range droppedTables.At(k.Node(1)).All() {
			k.T.Errorf("table %s is still to be emptied", id)
		}
	})
}

// TestHalfDroppedTable: a node that ends in the middle of DROP TABLE leaves the table with its
// rows.
func TestHalfDroppedTable(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created", "INSERT INTO shop.kv (k, v) VALUES (1, 'v')", "void")
		s := k.servers[1]
		s.markForPurge(s.schema.tables()[0])
		time.Sleep(2 * sweepInterval)
		expectAnswers(v, "SELECT * FROM shop.kv", "1 v", "DROP TABLE shop.kv", "dropped")
	})
}

func TestDescribe(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		const table = "CREATE TABLE shop.t (\n    k text,\n    c int,\n    \"V\" blob,\n    PRIMARY KEY (k, c)\n) WITH CLUSTERING ORDER BY (c DESC)\n" +
			"    AND comment = 'it''s'\n    AND default_time_to_live = 5;"
		expectAnswers(v, keyspace, "created", table, "created", "USE shop", "using shop",
			"DESCRIBE TABLES", "shop table t",
			"DESCRIBE KEYSPACES", "system keyspace system\nsystem_schema keyspace system_schema\nshop keyspace shop",
			"DESC t", "shop table t "+table,
			"DESCRIBE CLUSTER", "test "+partitioner+" none",
			"DESCRIBE TYPES", "",
			"DESCRIBE TABLE x", "error 2200: unconfigured table x")
		if got := v.cql("DESCRIBE KEYSPACE"); !strings.HasSuffix(got, table) || !strings.Contains(got, "{'class': 'SimpleStrategy', 'replication_factor': '1'}") {
			t.Errorf("got %s", got)
		}
		again := strings.TrimPrefix(v.cql("DESCRIBE TABLE t"), "shop table t ")
		expectAnswers(v, "DROP TABLE t", "dropped", again, "created")
	})
}

// TestSchemaChangeNeedsAMajority: after the heal, a change on a cut-off node would hide the rows
// that the majority has written meanwhile.
func TestSchemaChangeNeedsAMajority(t *testing.T) {
	runScenario(t, 3, func(k *kit) {
		const old, fresh = "CREATE TABLE IF NOT EXISTS shop.old (p int PRIMARY KEY)", "CREATE TABLE IF NOT EXISTS shop.t (p int PRIMARY KEY)"
		v, cutOff := k.connect(1), k.connect(3)
		expectAnswers(v, strings.Replace(keyspace, "1}", "3}", 1), "created", old, "created")
		k.Split([]int{1, 2}, []int{3})
		expectAnswers(v, fresh, "created", "INSERT INTO shop.t (p) VALUES (1)", "void")
		for _, change := range []string{fresh, "TRUNCATE shop.old", "DROP TABLE shop.old", "DROP KEYSPACE shop", strings.Replace(keyspace, "shop", "other", 1)} {
			if got := cutOff.cql(change); !strings.HasPrefix(got, "error 1000") {
				t.Errorf("%s: got %s, want Unavailable", change, got)
			}
		}
		expectAnswers(cutOff, old, "void")
		expectAnswers(v, "INSERT INTO shop.old (p) VALUES (2)", "void")
		k.HealAll()
		time.Sleep(time.Minute)
		expectAnswers(v, "SELECT p FROM shop.t", "1", "SELECT p FROM shop.old", "2")
	})
}
