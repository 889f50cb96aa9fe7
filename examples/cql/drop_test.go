package main

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/examples/cql/internal/native"
)

// TestMissedDrop sends a write and a read at QUORUM to a node that has missed the change.
// They reach the other replicas when the network heals.
func TestMissedDrop(t *testing.T) {
	const gone, other = "error 2200: unconfigured table t", "error 2200: table shop.t was dropped and created again with another definition"
	const noKeyspace = "error 2200: Keyspace 'shop' does not exist"
	for name, c := range map[string]struct {
		changes           []string
		write, read, rows string
	}{
		"recreate":      {[]string{"DROP TABLE shop.t", "dropped", "CREATE TABLE shop.t " + oneValue, "created"}, "void", "", "2"},
		"drop":          {[]string{"DROP TABLE shop.t", "dropped"}, gone, gone, gone},
		"drop keyspace": {[]string{"DROP KEYSPACE shop", "dropped"}, noKeyspace, noKeyspace, noKeyspace},
		"replace":       {[]string{"DROP TABLE shop.t", "dropped", "CREATE TABLE shop.t " + twoValues, "created"}, other, other, ""},
	} {
		t.Run(name, func(t *testing.T) {
			runConfigured(t, 3, func(_ int, cfg *clusterd.Config) { cfg.Timing = engine.Wan() }, func(k *kit) {
				v, writer, reader := k.createTable(oneValue), k.connect(3), k.connect(3)
				expectAnswers(writer, "INSERT INTO shop.t (p, c) VALUES (1, 1)", "void")
				time.Sleep(10 * time.Second) // until schema changes no longer need majorities of earlier views
				k.Split([]int{1, 2}, []int{3})
				expectAnswers(v, c.changes...)
				var requests sync.WaitGroup
				requests.Go(func() { expectAnswers(writer, "INSERT INTO shop.t (p, c) VALUES (2, 2)", c.write) })
				requests.Go(func() { expectAnswers(reader, "SELECT p FROM shop.t WHERE p = 1", c.read) })
				time.Sleep(time.Millisecond)
				k.HealAll()
				requests.Wait()
				expectAnswers(v, "SELECT p FROM shop.t", c.rows)
			})
		})
	}
}

// TestTruncateSparesLaterWeakWrites: a node that is partitioned off acknowledges a write at ONE, before
// and after the others have removed it.
func TestTruncateSparesLaterWeakWrites(t *testing.T) {
	for _, after := range []time.Duration{0, 30 * time.Second} {
		t.Run(fmt.Sprint(after), func(t *testing.T) {
			runConfigured(t, 3, func(int, *clusterd.Config) {}, func(k *kit) {
				v, cutOff := k.createTable(oneValue), k.connect(3)
				time.Sleep(10 * time.Second) // until all nodes have the table
				k.Split([]int{1, 2}, []int{3})
				time.Sleep(after)
				truncated := v.cql("TRUNCATE shop.t")
				if got := cutOff.query(native.One, "INSERT INTO shop.t (p, c) VALUES (2, 2)"); got != "void" {
					k.T.Fatalf("the write at ONE: got %s", got)
				}
				k.HealAll()
				time.Sleep(time.Minute)
				// A TRUNCATE that has failed with a timeout may take effect later.
				if rows := v.cql("SELECT p FROM shop.t"); rows != "2" && !strings.HasPrefix(truncated, "error 1003") {
					k.T.Errorf("TRUNCATE returned %q, and the later write is lost", truncated)
				}
				expectAnswers(v, "TRUNCATE shop.t", "void", "SELECT p FROM shop.t", "")
			})
		})
	}
}

// TestSchemaOlderThanRows: a restored schema may name a generation that the ring has dropped.
func TestSchemaOlderThanRows(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable(oneValue)
		old, _ := tables.At(k.Node(1)).Get("shop.t")
		expectAnswers(v, "TRUNCATE shop.t", "void", "TRUNCATE shop.t", "void", "INSERT INTO shop.t (p, c) VALUES (1, 1)", "void")
		if err := tables.At(k.Node(1)).Set("shop.t", old); err != nil {
			k.T.Fatal(err)
		}
		expectAnswers(v, "SELECT p FROM shop.t", "1")
	})
}
