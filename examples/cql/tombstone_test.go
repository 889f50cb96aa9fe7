package main

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// fillPartition makes the table shop.t, with two value columns and n rows of timestamp 1 in partition 1.
func fillPartition(v *testClient, n int) {
	v.t.Helper()
	var rows strings.Builder
	for i := range n {
		fmt.Fprintf(&rows, "INSERT INTO shop.t (p, c) VALUES (1, %d);", i)
	}
	expectAnswers(v, keyspace, "created", "CREATE TABLE shop.t (p int, c int, a int, b int, PRIMARY KEY (p, c))", "created",
		"BEGIN BATCH USING TIMESTAMP 1 "+rows.String()+" APPLY BATCH", "void")
}

// TestRangeDeletionWithoutRoomIsRefused: deleting its rows one by one would not shadow older writes to other rows.
func TestRangeDeletionWithoutRoomIsRefused(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		const count = "SELECT COUNT(*) FROM shop.t"
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.t (p int, c text, PRIMARY KEY (p, c))", "created",
			"INSERT INTO shop.t (p, c) VALUES (1, 'x') USING TIMESTAMP 1", "void")
		remove := func(using, prefix string) string {
			padding := strings.Repeat("0", 1000)
			return fmt.Sprintf("DELETE FROM shop.t %s WHERE p = 1 AND c > '%s%s' AND c < '%[2]sz%[3]s'", using, prefix, padding)
		}
		for i := 0; v.cql(remove("USING TIMESTAMP 5", fmt.Sprintf("a%03d", i))) == "void"; i++ {
			if i == 999 {
				t.Fatal("the partition has no limit")
			}
		}
		for _, text := range []string{
			remove("USING TIMESTAMP 9", "w000"), remove("", "w000"), "BEGIN BATCH " + remove("", "w000") + "; APPLY BATCH",
		} {
			if got := v.cql(text); !strings.HasPrefix(got, "error 2200") || !strings.Contains(got, "range tombstones") {
				t.Errorf("%.60s: got %s, want Invalid with the reason", text, got)
			}
		}
		expectAnswers(v, count, "1", "DELETE FROM shop.t USING TIMESTAMP 9 WHERE p = 1", "void",
			"INSERT INTO shop.t (p, c) VALUES (1, 'y') USING TIMESTAMP 7", "void", count, "0")
	})
}

// TestExpiredCellFreesItsBytes: it leaves room for other values, and still shadows older writes.
func TestExpiredCellFreesItsBytes(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		large := "'" + strings.Repeat("x", 600<<10) + "'"
		const read = "SELECT a FROM shop.t"
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.t (p int PRIMARY KEY, a text, b text)", "created",
			"INSERT INTO shop.t (p) VALUES (1)", "void",
			"UPDATE shop.t USING TTL 5 AND TIMESTAMP 7 SET a = "+large+" WHERE p = 1", "void")
		time.Sleep(5 * time.Second)
		if got := v.cql("UPDATE shop.t SET b = " + large + " WHERE p = 1"); got != "void" {
			t.Errorf("got %s, want void", got)
		}
		expectAnswers(v, "UPDATE shop.t USING TIMESTAMP 6 SET a = 'older' WHERE p = 1", "void", read, "null",
			"UPDATE shop.t USING TTL 5 AND TIMESTAMP 7 SET a = 'renewed' WHERE p = 1", "void", read, "renewed")
	})
}
