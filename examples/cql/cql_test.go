package main

import (
	"encoding/binary"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// expectAnswers executes statements in order. Each is followed by its expected answer.
func expectAnswers(v *testClient, lines ...string) {
	v.t.Helper()
	for i := 0; i+1 < len(lines); i += 2 {
		if got := v.cql(lines[i]); got != lines[i+1] {
			v.t.Errorf("%s\n got %q\nwant %q", lines[i], got, lines[i+1])
		}
	}
}

const keyspace = "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"

func TestKeysAndValues(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v,
			keyspace, "created",
			"USE shop", "using shop",
			"CREATE TABLE kv (key text PRIMARY KEY, value text)", "created",
			"INSERT INTO kv (key, value) VALUES ('a', '1')", "void",
			"SELECT * FROM kv WHERE key = 'a'", "a 1",
			"SELECT value AS v, key FROM shop.kv WHERE key IN ('b', 'a', 'a')", "1 a",
			"UPDATE kv SET value = '2' WHERE key = 'a'", "void",
			"SELECT value FROM kv WHERE key = 'a'", "2",
			"SELECT token(key) FROM kv", "-8839064797231613815",
			"DELETE FROM kv WHERE key = 'a'", "void",
			"SELECT * FROM kv WHERE key = 'a'", "",
			"SELECT COUNT(*) FROM kv", "0",
			"INSERT INTO kv (key, value) VALUES ('a', 'new') USING TIMESTAMP 10", "void", // older than the deletion
			"INSERT INTO kv (key, value) VALUES ('a', 'new') USING TIMESTAMP 9000000000000000000", "error 2200: the timestamp 9000000000000000000 is out of range: it must be in microseconds since 1970",
			"SELECT * FROM kv", "",
			"INSERT INTO kv (key, value) VALUES ('c', null)", "void",
			"SELECT * FROM kv", "c null",
			"TRUNCATE kv", "void",
			"SELECT * FROM kv", "",
			"DROP TABLE kv", "dropped",
			"SELECT * FROM kv", "error 2200: unconfigured table kv",
		)
	})
}

func TestCellsAreMerged(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v,
			keyspace, "created",
			"CREATE TABLE shop.users (id int PRIMARY KEY, name text, mail text)", "created",
			"INSERT INTO shop.users (id, name, mail) VALUES (1, 'ada', 'a@x') USING TIMESTAMP 100", "void",
			"UPDATE shop.users USING TIMESTAMP 300 SET mail = 'new' WHERE id = 1", "void",
			"UPDATE shop.users USING TIMESTAMP 200 SET mail = 'old', name = 'Ada' WHERE id = 1", "void",
			"SELECT * FROM shop.users WHERE id = 1", "1 new Ada",
			"SELECT writetime(mail), writetime(name), ttl(name) FROM shop.users WHERE id = 1", "300 200 null",
			"DELETE name FROM shop.users WHERE id = 1", "void",
			"SELECT name, mail FROM shop.users", "null new",
			"DELETE FROM shop.users USING TIMESTAMP 250 WHERE id = 1", "void",
			"SELECT name, mail FROM shop.users", "null new",
			"DELETE FROM shop.users WHERE id = 1", "void",
			"SELECT * FROM shop.users", "",
			"BEGIN BATCH UPDATE shop.users SET name = 'b' WHERE id = 2; INSERT INTO shop.users (id, mail) VALUES (2, 'm'); INSERT INTO shop.users (id) VALUES (3) APPLY BATCH", "void",
			"SELECT id, name, mail FROM shop.users WHERE id IN (2, 3)", "2 b m\n3 null null",
		)
	})
}

// TestEmptyListAndUnsetValuesDeleteNothing: neither an empty list nor values that are not set take rows away.
func TestEmptyListAndUnsetValuesDeleteNothing(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		const noList = "error 2200: IN on the clustering column of a write is not supported by this server"
		expectAnswers(v,
			keyspace, "created",
			"CREATE TABLE shop.carts (k text, c int, v text, PRIMARY KEY (k, c))", "created",
			"INSERT INTO shop.carts (k, c, v) VALUES ('a', 1, 'x')", "void",
			"DELETE FROM shop.carts WHERE k = 'a' AND c IN ()", noList,
			"UPDATE shop.carts SET v = 'y' WHERE k = 'a' AND c IN ()", noList,
			"SELECT * FROM shop.carts", "a 1 x",
			"CREATE TABLE shop.users (id text PRIMARY KEY, name text, mail text)", "created",
			"INSERT INTO shop.users (id, name, mail) VALUES ('a', 'ada', 'a@x')", "void",
		)
		const unset, quorum, noFlags = "\xff\xff\xff\xfe", "\x00\x04", "\x00"
		update := "\x01" + shortString(v.prepare("UPDATE shop.users SET name = ? WHERE id = ?")) + "\x00\x02" + unset + longString("a")
		if got := v.ask(native.OpBatch, "\x00\x00\x02"+update+update+quorum+noFlags); got != "void" {
			t.Errorf("a batch that sets nothing: got %s", got)
		}
		expectAnswers(v, "SELECT * FROM shop.users", "a a@x ada")
	})
}

func TestTimeToLive(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v,
			keyspace, "created",
			"CREATE TABLE shop.kv (k text PRIMARY KEY, v text)", "created",
			"CREATE TABLE shop.two (k text PRIMARY KEY, v text, w text) WITH default_time_to_live = 100", "created",
			"INSERT INTO shop.kv (k, v) VALUES ('a', '1') USING TTL 60", "void",
			"INSERT INTO shop.two (k, v, w) VALUES ('a', '1', '2')", "void",
			"UPDATE shop.two USING TTL 60 SET v = '3' WHERE k = 'a'", "void",
		)
		time.Sleep(50 * time.Second)
		expectAnswers(v, "SELECT k, v, ttl(v) FROM shop.kv", "a 1 10", "SELECT v, w, ttl(w) FROM shop.two", "3 2 50")
		time.Sleep(11 * time.Second)
		expectAnswers(v, "SELECT * FROM shop.kv", "", "SELECT v, w FROM shop.two", "null 2")
		expectAnswers(v, "BEGIN BATCH INSERT INTO shop.two (k, v, w) VALUES ('b', '1', '2') USING TTL 20; UPDATE shop.two USING TTL 0 AND TIMESTAMP 7000000000000000 SET v = 'stays' WHERE k = 'b'; APPLY BATCH", "void",
			"BEGIN BATCH INSERT INTO shop.kv (k, v) VALUES ('b', '1') USING TTL 20; INSERT INTO shop.kv (k, v) VALUES ('b', 'stays') USING TIMESTAMP 7000000000000000; APPLY BATCH", "void")
		time.Sleep(40 * time.Second)
		expectAnswers(v, "SELECT k, v, w FROM shop.two", "b stays null", "SELECT * FROM shop.kv", "b stays", "INSERT INTO shop.kv (k) VALUES ('a') USING TTL -1",
			"error 2200: A TTL must be greater or equal to 0 and at most 630720000, but was -1")
	})
}

// TestNullAndUnsetTTL: a null TTL means no expiry, and an unset value counts as omitted, as in
// Cassandra.
func TestNullAndUnsetTTL(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k text PRIMARY KEY, v int) WITH default_time_to_live = 100", "created")
		put := v.prepare("INSERT INTO shop.kv (k, v) VALUES ('a', 1) USING TTL ? AND TIMESTAMP ?")
		const null, unset, quorum, twoValues = "\xff\xff\xff\xff", "\xff\xff\xff\xfe", "\x00\x04", "\x01\x00\x02"
		for _, c := range []struct{ ttl, want string }{{unset, "100"}, {null, "null"}} {
			if got := v.ask(native.OpExecute, shortString(put)+quorum+twoValues+c.ttl+unset); got != "void" {
				t.Errorf("got %s", got)
			}
			expectAnswers(v, "SELECT ttl(v) FROM shop.kv", c.want)
		}
	})
}

// TestNameNowIsNotTheNowFunction: a bind marker or a string named now is not the function now().
func TestNameNowIsNotTheNowFunction(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		const refused = "error 2200: the function totimestamp for a value of type timestamp is not supported by this server"
		expectAnswers(k.connect(1),
			keyspace, "created",
			"CREATE TABLE shop.log (k int PRIMARY KEY, at timestamp)", "created",
			"INSERT INTO shop.log (k, at) VALUES (1, toTimestamp(now()))", "void",
			"INSERT INTO shop.log (k, at) VALUES (1, toTimestamp(:now))", refused,
			"INSERT INTO shop.log (k, at) VALUES (1, toTimestamp('now'))", refused,
		)
	})
}

// TestUpdateBesideExpiringInsert: what UPDATE writes while another client inserts the row for some
// seconds stays when these are over.
func TestUpdateBesideExpiringInsert(t *testing.T) {
	runScenario(t, 3, func(k *kit) {
		a, b := k.connect(1), k.connect(2)
		a.cql(keyspace)
		expectAnswers(a, "CREATE TABLE shop.two (k int PRIMARY KEY, v text, w text)", "created")
		insert := a.prepare("INSERT INTO shop.two (k, v, w) VALUES (?, '1', '2') USING TTL 10")
		update := b.prepare("UPDATE shop.two USING TIMESTAMP 7000000000000000 SET v = 'stays' WHERE k = ?")
		const rows = 100
		for i := range rows {
			var both sync.WaitGroup
			both.Go(func() { a.execute(insert, i) })
			both.Go(func() { b.execute(update, i) })
			both.Wait()
		}
		time.Sleep(20 * time.Second)
		got := strings.Split(a.cql("SELECT v, w FROM shop.two"), "\n")
		if len(got) != rows || slices.ContainsFunc(got, func(row string) bool { return row != "stays null" }) {
			t.Errorf("got %d rows, want %d that are \"stays null\": %q", len(got), rows, got)
		}
	})
}

// TestClusteringOrder: ranges and pages of partitions come in the order of their values, in
// both directions.
func TestClusteringOrder(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created",
			"CREATE TABLE shop.up (k text, c int, v text, PRIMARY KEY (k, c))", "created",
			"CREATE TABLE shop.down (k text, c int, v text, w text, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c DESC)", "created")
		for _, table := range []string{"up", "down"} {
			insert := v.prepare("INSERT INTO shop." + table + " (k, c, v) VALUES (?, ?, 'x')")
			for c := -3; c <= 3; c++ {
				v.execute(insert, "a", c)
				v.execute(insert, "b", c)
			}
		}
		expectAnswers(v,
			"SELECT c FROM shop.up WHERE k = 'a'", "-3\n-2\n-1\n0\n1\n2\n3",
			"SELECT c FROM shop.down WHERE k = 'a'", "3\n2\n1\n0\n-1\n-2\n-3",
			"SELECT c FROM shop.up WHERE k = 'a' AND c > -2 AND c <= 1", "-1\n0\n1",
			"SELECT c FROM shop.down WHERE k = 'a' AND c > -2 AND c <= 1", "1\n0\n-1",
			"SELECT c FROM shop.up WHERE k = 'a' AND c >= 0 ORDER BY c DESC LIMIT 2", "3\n2",
			"SELECT c FROM shop.down WHERE k = 'a' AND c < 0 ORDER BY c ASC LIMIT 2", "-3\n-2",
			"SELECT k, c FROM shop.up WHERE k IN ('a', 'b') AND c IN (9, 2)", "a 2\nb 2",
			"SELECT c FROM shop.up WHERE k = 'a' AND c IN (2, -1, 3)", "-1\n2\n3",
			"SELECT c FROM shop.up WHERE k = 'a' AND c IN (2, -1, 3) ORDER BY c DESC LIMIT 1", "3",
			"SELECT c FROM shop.down WHERE k = 'a' AND c IN (2, -1, 3)", "3\n2\n-1",
			"SELECT COUNT(*) FROM shop.up", "14",
			"DELETE FROM shop.up WHERE k = 'a' AND c < 2", "void",
			"SELECT c FROM shop.up WHERE k = 'a'", "2\n3",
			"DELETE FROM shop.down WHERE k = 'a'", "void",
			"SELECT c FROM shop.down WHERE k = 'a'", "",
			"SELECT COUNT(*) FROM shop.down", "7",
		)
		for _, q := range []string{"WHERE k = 'b'", "WHERE k = 'b' ORDER BY c ASC", "WHERE k = 'b' ORDER BY c DESC LIMIT 6", "", "WHERE k IN ('b', 'a')", "LIMIT 8"} {
			text := "SELECT k, c FROM shop.up " + q
			if got, want := v.inPages(text, 2), v.cql(text); got != want {
				t.Errorf("%s in pages:\n got %q\nwant %q", text, got, want)
			}
		}
	})
}

// inPages reads a result page by page.
func (v *testClient) inPages(text string, size int) string {
	v.t.Helper()
	var lines []string
	var state []byte
	for range 100 {
		body := longString(text) + string(binary.BigEndian.AppendUint32([]byte{0, byte(native.Quorum), 0x04 | map[bool]byte{true: 0x08}[state != nil]}, uint32(size)))
		if state != nil {
			body += longString(string(state))
		}
		var page string
		if page, state = v.page(native.OpQuery, body); page != "" {
			rows := strings.Split(page, "\n")
			if lines = append(lines, rows...); len(rows) > size {
				v.t.Errorf("%s: a page has %d rows", text, len(rows))
			}
		}
		if state == nil {
			return strings.Join(lines, "\n")
		}
	}
	v.t.Fatalf("%s: there is no last page", text)
	return ""
}

// TestTokenRanges: a table cut into ranges of tokens, as programs do that read all of it, has
// each row once.
func TestTokenRanges(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created")
		insert := v.prepare("INSERT INTO shop.kv (k, v) VALUES (?, ?)")
		for i := range 50 {
			v.execute(insert, i, "v")
		}
		seen := map[string]bool{}
		part := v.prepare("SELECT k FROM shop.kv WHERE token(k) > ? AND token(k) <= ?")
		const step = 1 << 61
		for from := int64(-1 << 63); ; from += step {
			to := from + step
			if to < from {
				to = 1<<63 - 1
			}
			for row := range strings.FieldsSeq(v.execute(part, from, to)) {
				if seen[row] {
					t.Errorf("row %s came twice", row)
				}
				seen[row] = true
			}
			if to == 1<<63-1 {
				break
			}
		}
		if len(seen) != 50 {
			t.Errorf("got %d rows, want 50", len(seen))
		}
		expectAnswers(v, "SELECT k FROM shop.kv WHERE token(k) = token(7)", "7", "SELECT k FROM shop.kv WHERE token(k) > 5 AND token(k) <= 5", "")
	})
}

func TestPreparedStatements(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "USE shop", "using shop", "CREATE TABLE kv (k text PRIMARY KEY, v int)", "created")
		put, get := v.prepare("INSERT INTO kv (k, v) VALUES (?, ?) USING TTL ? AND TIMESTAMP ?"), v.prepare("SELECT v FROM kv WHERE k = ?")
		for _, c := range []struct{ got, want string }{
			{v.execute(put, "a", 1, 60, int64(5)), "void"},
			{v.execute(get, "a"), "1"},
			{v.execute(put, "a", "b", 60, int64(5)), "error 2200: value 2: want 4 bytes, not 1"},
			{v.ask(native.OpExecute, shortString(put)+"\x00\x04\x01\x00\x04\x00\x00\x00\x01a\xff\xff\xff\xfe\x00\x00\x00\x04\x00\x00\x00\x3c"+longString("\x00\x00\x00\x00\x00\x00\x00\x09")),
				"void"},
			{v.execute(get, "a"), "1"}, // the unset value has left it
			{v.execute(get), "error 2200: there were 1 markers(?) in CQL but 0 bound variables"},
			{v.execute("nobody knows"), "error 2500: this node does not have the prepared statement, or the table has changed: prepare it again"},
			{v.cql("DROP TABLE kv"), "dropped"},
			{v.execute(get, "a"), "error 2200: unconfigured table kv"},
			{v.cql("CREATE TABLE kv (k text PRIMARY KEY, v text)"), "created"},
			{v.execute(get, "a"), "error 2500: this node does not have the prepared statement, or the table has changed: prepare it again"},
		} {
			if c.got != c.want {
				t.Errorf("got %q, want %q", c.got, c.want)
			}
		}
		k.servers[1].statements.limit = 2
		first := v.prepare("SELECT k FROM kv")
		for i := range 3 {
			v.prepare(fmt.Sprintf("SELECT k FROM kv LIMIT %d", i+1))
		}
		if got := v.execute(first); !strings.HasPrefix(got, "error 2500") {
			t.Errorf("a statement that had to make room: got %q", got)
		}
	})
}

// TestMemoryOfPrepared: prepared statements take no more memory than they may, however many values
// a short text has.
func TestMemoryOfPrepared(t *testing.T) {
	proctest.LongOnly(t)
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created")
		before := memoryUsed()
		for i := range 12 {
			v.prepare(fmt.Sprintf("SELECT * FROM shop.kv WHERE k IN (%s %d)", strings.Repeat("?,", 60_000), i))
		}
		if took := memoryUsed() - before; took > statementBytes*5/4 {
			t.Errorf("%d MiB are in use, want %d at most", took>>20, statementBytes>>20)
		}
	})
}

func memoryUsed() int {
	runtime.GC()
	runtime.GC() // empties the pools
	var now runtime.MemStats
	runtime.ReadMemStats(&now)
	return int(now.HeapAlloc)
}

// TestPreparedAfterTruncate: a prepared statement writes to the table as it is, also at a node
// that is slow to tell its clients of the schema.
func TestPreparedAfterTruncate(t *testing.T) {
	runScenario(t, 2, func(k *kit) {
		a, b := k.connect(1), k.connect(2)
		a.cql(keyspace)
		expectAnswers(a, "CREATE TABLE shop.kv (k text PRIMARY KEY, v text)", "created")
		put := b.prepare("INSERT INTO shop.kv (k, v) VALUES (?, ?)")
		s := k.servers[2].schema
		slow := make(chan struct{})
		defer close(slow)
		synctest.Wait() // the last change was told
		s.changed = func(native.SchemaChange) { <-slow }
		expectAnswers(a, "CREATE TABLE shop.other (k text PRIMARY KEY)", "created")
		b.execute(put, "old", "1")
		expectAnswers(a, "TRUNCATE shop.kv", "void")
		b.execute(put, "new", "2")
		expectAnswers(a, "SELECT * FROM shop.kv", "new 2")
	})
}

func TestInvalidStatementsAreRejected(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.t (k text, c int, v text, PRIMARY KEY (k, c))", "created",
			keyspace, `error 2400: Cannot add existing keyspace "shop"`,
			"CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}", "void",
			"CREATE KEYSPACE x WITH replication = {'class': 'Other'}", "error 2300: Unable to find replication strategy class 'Other'",
			"CREATE TABLE shop.t (k text PRIMARY KEY)", `error 2400: Cannot add already existing table "t" to keyspace "shop"`,
			"CREATE TABLE shop.u (a text, b text, c text, PRIMARY KEY ((a, b), c))", "error 2200: a primary key of more than one partition column and one clustering column: not supported by this server",
			"CREATE TABLE shop.u (a counter PRIMARY KEY)", "error 2200: the type counter is not supported by this server",
			"CREATE TABLE none.t (k text PRIMARY KEY)", "error 2200: Keyspace 'none' does not exist",
			"SELEKT", "error 2000: line 1:0 no viable alternative at input 'selekt'",
			"SELECT * FROM t", "error 2200: No keyspace has been specified. USE a keyspace, or explicitly specify keyspace.tablename",
			"SELECT * FROM shop.t WHERE v = 'x' ALLOW FILTERING", "error 2200: Cannot execute this query: a condition on v is not supported by this server, only those on the primary key",
			"SELECT * FROM shop.t WHERE c = 1", "error 2200: a condition on c requires a condition on k",
			"SELECT * FROM shop.t WHERE k > 'a'", "error 2200: Only EQ and IN relation are supported on the partition key (unless you use the token() function)",
			"SELECT x FROM shop.t", "error 2200: Undefined column name x in table shop.t",
			"INSERT INTO shop.t (k, v) VALUES ('a', 'b')", "error 2200: Some partition key parts or clustering keys are missing: c",
			"DELETE FROM shop.t WHERE k IN ('a', 'b')", "error 2200: IN on the partition key of a write is not supported by this server",
			"INSERT INTO shop.t (k, c, k) VALUES ('a', 1, 'b')", "error 2200: The column names contains duplicates",
			"INSERT INTO shop.t (k, c) VALUES ('', 1)", "error 2200: Key may not be empty",
			"INSERT INTO shop.t (k, c) VALUES ('a', 1) IF NOT EXISTS", "error 2200: a condition (if): not supported by this server",
			"INSERT INTO system.local (key) VALUES ('a')", "error 2100: system keyspace is not user-modifiable.",
			"SELECT * FROM system.peers_v2", "error 2200: unconfigured table peers_v2",
			"SELECT * FROM shop.t LIMIT 0", "error 2200: LIMIT must be strictly positive",
			"DROP KEYSPACE shop", "dropped",
			"USE shop", "error 2200: Keyspace 'shop' does not exist",
			"DROP KEYSPACE IF EXISTS shop", "void",
		)
		if got := v.query(native.Any, "SELECT * FROM system.local"); !strings.HasPrefix(got, "local COMPLETED 10.0.0.1 test") {
			t.Errorf("system.local: got %s", got)
		}
	})
}

// TestPagingReturnsEachRowOnce: the whole table comes in pages, each row once, whatever their sizes.
func TestPagingReturnsEachRowOnce(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created")
		insert := v.prepare("INSERT INTO shop.kv (k, v) VALUES (?, ?)")
		for i := range 300 {
			v.execute(insert, i, strings.Repeat("x", 1+i%3*10_000))
		}
		rows := strings.Fields(v.inPages("SELECT k FROM shop.kv", 100))
		seen := map[string]bool{}
		for _, row := range rows {
			seen[row] = true
		}
		if len(rows) != 300 || len(seen) != 300 {
			t.Errorf("got %d rows, %d of them different, want 300", len(rows), len(seen))
		}
	})
}
