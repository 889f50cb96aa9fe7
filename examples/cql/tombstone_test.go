package main

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/internal/native"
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

// slowWrites has time for one round of writes in a request.
type slowWrites struct{ store }

func (s slowWrites) write(ctx context.Context, m mutation, l native.Level) error {
	time.Sleep(requestTimeout * 2 / 3)
	return s.store.write(ctx, m, l)
}

// noRangeTombstones refuses range deletions, as a partition with too many range tombstones does.
type noRangeTombstones struct{ store }

func (s noRangeTombstones) write(ctx context.Context, m mutation, l native.Level) error {
	if len(m.Deletions) > 0 {
		return ring.ErrTooLarge
	}
	return s.store.write(ctx, m, l)
}

// TestRepeatedRangeDeletionEnds: a deletion with a timestamp goes on where it has timed out.
func TestRepeatedRangeDeletionEnds(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		fillPartition(v, deleteBatchSize+10)
		k.servers[1].store = noRangeTombstones{slowWrites{k.servers[1].store}}
		const remove, count = "DELETE FROM shop.t USING TIMESTAMP 5 WHERE p = 1", "SELECT COUNT(*) FROM shop.t"
		if got := v.cql(remove); !strings.HasPrefix(got, "error 1100") {
			t.Errorf("got %s, want WriteTimeout", got)
		}
		const rowByRow = "warning: the partition has too many range tombstones: the range was deleted row by row, so concurrent writes to it may remain\nvoid"
		expectAnswers(v, remove, rowByRow, count, "0",
			"INSERT INTO shop.t (p, c) VALUES (1, 0) USING TIMESTAMP 6", "void", count, "1",
			"DELETE FROM shop.t USING TIMESTAMP 9 WHERE p = 1 AND c < 3", rowByRow,
			"INSERT INTO shop.t (p, c) VALUES (1, 0) USING TIMESTAMP 7", "void", count, "0")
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
