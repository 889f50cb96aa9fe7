package main

import (
	"testing"

	"github.com/pando-go/pando/examples/cql/internal/native"
)

// TestLimit: on system tables as on others, LIMIT is positive, bounds the rows of the result and
// not those that are counted, and may be left unset.
func TestLimit(t *testing.T) {
	runScenario(t, 3, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}", "created",
			"CREATE TABLE shop.kv (k int PRIMARY KEY)", "created",
			"INSERT INTO shop.kv (k) VALUES (1)", "void", "INSERT INTO shop.kv (k) VALUES (2)", "void")
		const refused = "error 2200: LIMIT must be strictly positive"
		const quorum, oneValue, unset = "\x00\x04", "\x01\x00\x01", "\xff\xff\xff\xfe"
		for _, table := range []string{"shop.kv", "system.peers"} {
			expectAnswers(v,
				"SELECT * FROM "+table+" LIMIT 0", refused,
				"SELECT count(*) FROM "+table+" LIMIT -1", refused,
				"SELECT count(*) FROM "+table+" LIMIT 1", "2")
		}
		for query, want := range map[string]string{"SELECT k FROM shop.kv WHERE k IN (1, 2)": "1\n2", "SELECT key FROM system.local": "local"} {
			if got := v.ask(native.OpExecute, shortString(v.prepare(query+" LIMIT ?"))+quorum+oneValue+unset); got != want {
				t.Errorf("%s with an unset LIMIT: got %q, want %q", query, got, want)
			}
		}
	})
}

// TestLimitBehindDeletedRows: a small LIMIT does not take one read for each row tombstone.
func TestLimitBehindDeletedRows(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		fillPartition(v, 1110)
		expectAnswers(v, "DELETE FROM shop.t USING TIMESTAMP 5 WHERE p = 1 AND c < 1100", "void")
		k.servers[1].store = slowStore{k.servers[1].store}
		expectAnswers(v, "SELECT c FROM shop.t WHERE p = 1 LIMIT 1", "1100", "SELECT c FROM shop.t LIMIT 2", "1100\n1101")
		if got, want := v.inPages("SELECT c FROM shop.t WHERE p = 1 AND c > 1090 LIMIT 3", 2), "1100\n1101\n1102"; got != want {
			t.Errorf("in pages: got %q, want %q", got, want)
		}
	})
}
