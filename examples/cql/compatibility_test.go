package main

import (
	"strings"
	"testing"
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
