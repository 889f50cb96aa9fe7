package main

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/cql/internal/native"
)

func TestKeyRestrictions(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable("(p int PRIMARY KEY)")
		for _, p := range []int{-1, 1, 3} {
			v.cql("INSERT INTO shop.t (p) VALUES (?)", p)
		}
		expectAnswers(v, "SELECT p FROM shop.t WHERE token(p) >= token(3) AND token(p) <= -9223372036854775808", "3",
			"SELECT p FROM shop.t WHERE p IN (3, 1, -1) LIMIT 1", "-1",
			"SELECT p FROM shop.t WHERE token(p) > token(null)", "error 2200: Invalid null token value",
			"SELECT p FROM shop.t WHERE token(p) > 0 AND token(p) = token(1)", "error 2200: p cannot be restricted by more than one relation if it includes an Equal")
		if got, want := v.inPages("SELECT p FROM shop.t WHERE p IN (3, 1, -1)", 1), "-1\n1\n3"; got != want {
			k.T.Errorf("in pages: got %q, want %q", got, want)
		}
		if got := v.cql("DELETE FROM shop.t USING TTL 100 WHERE p = 1"); !strings.HasPrefix(got, "error 2000") {
			k.T.Errorf("DELETE USING TTL: got %s, want a syntax error", got)
		}
	})
}

func TestLiteralsMatchBoundValues(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable("(p double, c timestamp, PRIMARY KEY (p, c))")
		const driversNaN = int64(0x7FF8000000000000)
		for _, clock := range []string{"01:00:00+01", "01:00:00 +0100", "00:00:00 UTC"} {
			expectAnswers(v, "INSERT INTO shop.t (p, c) VALUES (NaN, '1970-01-01 "+clock+"')", "void")
		}
		if got := v.cql("SELECT c FROM shop.t WHERE p = ?", driversNaN); got != "0x0000000000000000" {
			k.T.Errorf("got %q, want one row at time 0", got)
		}
	})
}

func TestSchemaForTools(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable(`(p int PRIMARY KEY, "from" int)`)
		expectAnswers(v, "CREATE TABLE shop.comma (p int PRIMARY KEY, a int,)", "created")
		for _, name := range []string{"keyspaces", "tables", "columns"} {
			expectAnswers(v, "SELECT * FROM system_virtual_schema."+name, "")
		}
		for text, want := range map[string]string{"DESCRIBE shop.t": `"from" int`, "DESCRIBE KEYSPACE system": "CREATE TABLE system.local"} {
			if got := v.cql(text); !strings.Contains(got, want) {
				k.T.Errorf("%s: got %q, want it to contain %s", text, got, want)
			}
		}
	})
}

func TestHealthCheck(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable("(p int PRIMARY KEY)")
		v.cql("INSERT INTO shop.t (p) VALUES (1)")
		for text, size := range map[string]int{
			"SELECT now() FROM system.local":                          16,
			"SELECT NOW() AS t FROM system.local WHERE key = 'local'": 16,
			"SELECT toTimestamp(now()) FROM system.local":             8,
			"SELECT currentTimestamp() FROM shop.t":                   8,
			"SELECT uuid() FROM shop.t":                               16,
		} {
			if got := v.cql(text); !strings.HasPrefix(got, "0x") || len(got) != 2+2*size {
				k.T.Errorf("%s: got %q, want one value of %d bytes", text, got, size)
			}
		}
		for _, call := range []string{"now(p)", "now(?)", "toTimestamp(p)", "toTimestamp(now)", "toTimestamp(uuid())", "max(p)"} {
			if got := v.cql("SELECT " + call + " FROM shop.t"); !strings.Contains(got, "not supported by this server") {
				k.T.Errorf("%s: got %q, want it to be unsupported", call, got)
			}
		}
	})
}

// TestTuningOptionsAreShown: an object mapper compares them with its model at each start.
func TestTuningOptionsAreShown(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable("(p int PRIMARY KEY) WITH compaction = {'class': 'L'} AND gc_grace_seconds = 60 AND cdc = 7")
		const from = " FROM system_schema.tables WHERE table_name = 't'"
		expectAnswers(v, "TRUNCATE shop.t", "void",
			"SELECT gc_grace_seconds"+from, "60",
			"SELECT caching"+from, "null",
			"SELECT cdc"+from, "null")
		if got := v.cql("SELECT table_name"+from+" AND compaction = ?", [][2]string{{"class", "L"}}); got != "t" {
			k.T.Errorf("tables with this compaction: got %q, want t", got)
		}
	})
}

// TestLimitWithinOnePage: an object mapper reads only the first page of such a query.
func TestLimitWithinOnePage(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable("(p int, c int, a text, PRIMARY KEY (p, c))")
		for c := range 50 {
			v.cql("INSERT INTO shop.t (p, c, a) VALUES (1, ?, ?)", c, strings.Repeat("x", 64<<10))
		}
		expect := func(limit string, wantMore bool) {
			k.T.Helper()
			paged := binary.BigEndian.AppendUint32([]byte{0, byte(native.Quorum), 0x04}, 5000)
			rows, state := v.page(native.OpQuery, longString("SELECT a FROM shop.t WHERE p = 1 "+limit)+string(paged))
			if n := strings.Count(rows, "\n") + 1; (state != nil) != wantMore || (n < 40) != wantMore {
				k.T.Errorf("%q: got %d rows and paging state %x; want more pages: %t", limit, n, state, wantMore)
			}
		}
		expect("LIMIT 40", false)
		expect("LIMIT 5001", true)
		expect("", true)
		k.servers[1].memory.limit = 4 << 20
		expect("LIMIT 40", true)
	})
}
