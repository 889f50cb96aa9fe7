package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/value"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// The definitions of tables with one and two value columns.
const (
	oneValue  = "(p int, c int, a int, PRIMARY KEY (p, c))"
	twoValues = "(p int, c int, a int, b int, PRIMARY KEY (p, c))"
)

// createTable creates shop.t, and returns a client of node 1.
func (k *kit) createTable(definition string) *testClient {
	k.T.Helper()
	v := k.connect(1)
	v.cql(keyspace)
	expectAnswers(v, "CREATE TABLE shop.t "+definition, "created")
	return v
}

// TestChangeOnLaggingReplica makes a change at ONE on a replica that has missed the previous one.
func TestChangeOnLaggingReplica(t *testing.T) {
	const insert = "INSERT INTO shop.t (p, c, a) VALUES (1, 1, 1)"
	for name, c := range map[string]struct{ first, second, want string }{
		"insert after delete":           {"DELETE FROM shop.t WHERE p = 1 AND c = 1", insert, "1"},
		"partition delete after insert": {insert, "DELETE FROM shop.t WHERE p = 1", ""},
		"range delete after insert":     {insert, "DELETE FROM shop.t WHERE p = 1 AND c > 0", ""},
		"expired overwrite":             {insert, insert + " USING TTL 2", ""},
	} {
		t.Run(name, func(t *testing.T) {
			runScenario(t, 3, func(k *kit) {
				v := k.createTable(twoValues)
				k.Split([]int{1, 2}, []int{3})
				expectAnswers(v, c.first, "void")
				time.Sleep(time.Millisecond)
				if got := k.connect(3).query(native.One, c.second); got != "void" {
					k.T.Fatalf("got %s", got)
				}
				k.HealAll()
				time.Sleep(5 * time.Second)
				expectAnswers(v, "SELECT a FROM shop.t", c.want)
			})
		})
	}
}

// TestDeleteUsesDriverTimestamp: pipelined requests may run in any order.
func TestDeleteUsesDriverTimestamp(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable(twoValues)
		at := func(timestamp int64, text string) {
			const quorumWithTimestamp = "\x00\x04\x20"
			if got := v.ask(native.OpQuery, longString(text)+quorumWithTimestamp+string(value.Encode(timestamp))); got != "void" {
				k.T.Errorf("%s: got %s", text, got)
			}
		}
		at(2, "DELETE FROM shop.t WHERE p = 1 AND c = 1")
		at(1, "INSERT INTO shop.t (p, c) VALUES (1, 1)")
		at(4, "INSERT INTO shop.t (p, c) VALUES (1, 2)")
		at(3, "DELETE FROM shop.t WHERE p = 1 AND c = 2")
		expectAnswers(v, "SELECT c FROM shop.t", "2")
	})
}

func TestSingleValueColumnIsACell(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		expectAnswers(k.createTable(oneValue), "DELETE a FROM shop.t WHERE p = 1 AND c = 0", "void",
			"INSERT INTO shop.t (p, c, a) VALUES (1, 1, 5)", "void", "INSERT INTO shop.t (p, c) VALUES (1, 1)", "void",
			"SELECT * FROM shop.t", "1 1 5")
	})
}

// TestExplicitTombstonesOutlastPurges: the ring purges other tombstones within half an hour.
func TestExplicitTombstonesOutlastPurges(t *testing.T) {
	proctest.LongOnly(t)
	runScenario(t, 1, func(k *kit) {
		v := k.createTable(oneValue)
		expectAnswers(v, "DELETE FROM shop.t USING TIMESTAMP 5 WHERE p = 1 AND c < 1", "void",
			"DELETE FROM shop.t USING TIMESTAMP 5 WHERE p = 1 AND c = 1", "void",
			"DELETE a FROM shop.t USING TIMESTAMP 5 WHERE p = 1 AND c = 2", "void",
			"DELETE FROM shop.t WHERE p = 1 AND c = 3", "void", "DELETE FROM shop.t WHERE p = 2", "void")
		time.Sleep(31 * time.Minute)
		if status, _ := ring.StatusOf(k.Node(1)); status.Entries != 3 {
			k.T.Errorf("got %d entries, want the 3 explicit tombstones", status.Entries)
		}
		expectAnswers(v, "DELETE FROM shop.t WHERE p = 1 AND c > 9", "void")
		for c := range 3 {
			expectAnswers(v, fmt.Sprint("UPDATE shop.t USING TIMESTAMP 4 SET a = 1 WHERE p = 1 AND c = ", c), "void")
		}
		expectAnswers(v, "SELECT * FROM shop.t", "")
	})
}

func TestRangeDeletionBeyondTombstoneLimit(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v, got := k.createTable("(p int, c text, PRIMARY KEY (p, c))"), ""
		for i := range 140 {
			key := fmt.Sprintf("%01000d", i)
			v.cql("INSERT INTO shop.t (p, c) VALUES (1, ?)", key)
			got = v.cql("DELETE FROM shop.t WHERE p = 1 AND c >= ? AND c <= ?", key, key)
		}
		if !strings.HasPrefix(got, "error 2200") {
			k.T.Errorf("got %s, want Invalid", got)
		}
		expectAnswers(v, "DELETE FROM shop.t WHERE p = 1", "void", "SELECT COUNT(*) FROM shop.t", "0")
	})
}

// TestPermanentTombstones covers USING TIMESTAMP in a table with several value columns.
func TestPermanentTombstones(t *testing.T) {
	proctest.LongOnly(t)
	runScenario(t, 1, func(k *kit) {
		v, srv := k.createTable(twoValues), k.servers[1]
		for _, where := range []string{"p = 1 AND c = 1", "p = 2"} {
			deletion, err := compile(srv, "DELETE FROM shop.t USING TIMESTAMP 5 WHERE "+where, "")
			if err != nil {
				k.T.Fatal(err)
			}
			longAgo := &request{Level: native.One, now: time.Now().Add(-2 * gcGrace)}
			if _, err := deletion.run(k.T.Context(), srv, longAgo); err != nil {
				k.T.Fatal(err)
			}
		}
		time.Sleep(31 * time.Minute)
		expectAnswers(v, "INSERT INTO shop.t (p, c) VALUES (1, 1) USING TIMESTAMP 4", "void",
			"INSERT INTO shop.t (p, c) VALUES (2, 1) USING TIMESTAMP 4", "void", "SELECT p FROM shop.t", "")
	})
}
