package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	stores "github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/cql/internal/native"
)

// releasedStore returns the records that release 4e52676e wrote to one of its stores.
func releasedStore(t *testing.T, name string) *stores.Memory {
	t.Helper()
	archive, err := zip.OpenReader("testdata/released/node.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	dir, loaded := t.TempDir(), &stores.Memory{}
	if err := os.CopyFS(dir, archive); err != nil {
		t.Fatal(err)
	}
	file, err := datadir.OpenCopy(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	err = file.Range(nil, nil, func(key, value []byte) error {
		return loaded.Apply([]stores.Op{stores.Put(bytes.Clone(key), bytes.Clone(value))}, true)
	})
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

// TestReleasedData: the rows of testdata/released/written.cql read as they did in that release, before
// and after the upgrade is finalized, and new changes merge with them by timestamp.
func TestReleasedData(t *testing.T) {
	rows, schema := releasedStore(t, "rows"), releasedStore(t, "schema")
	runConfigured(t, 1, func(_ int, cfg *clusterd.Config) {
		time.Sleep(time.Until(time.Date(2035, 1, 1, 0, 0, 0, 0, time.UTC))) // virtual time starts before the data was written
		cfg.Services = []clusterd.Service{ring.Host(ring.Config{Replicas: 1, Store: rows}), replicated.Host(replicated.StoredIn(schema))}
	}, func(k *kit) {
		v := k.connect(1)
		asReleased := []string{
			"SELECT c, a FROM shop.one", "1 1\n5 5\n6 null\n7 null", "SELECT c, a FROM shop.two", "1 1\n5 5\n7 7\n8 8",
			"SELECT a FROM shop.doubles WHERE p = NaN AND c = NaN", "1",
		}
		expectAnswers(v, asReleased...)
		if expectAnswers(v, strings.Replace(keyspace, "shop", "other", 1), "created"); k.servers[1].finalized() {
			k.T.Fatal("a cluster with data has finalized its upgrade by itself")
		}
		if err := k.Node(1).FinalizeUpgrade(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		for c := 1; c <= 9; c++ { // converts each row, and loses to what is stored
			expectAnswers(v, fmt.Sprint("UPDATE shop.two USING TIMESTAMP 99 SET a = 0 WHERE p = 1 AND c = ", c), "void")
			if c != 7 { // it has no cell to lose to
				expectAnswers(v, fmt.Sprint("UPDATE shop.one USING TIMESTAMP 99 SET a = 0 WHERE p = 1 AND c = ", c), "void")
			}
		}
		expectAnswers(v, asReleased...)
		expectAnswers(v, "UPDATE shop.two SET b = 0 WHERE p = 1 AND c = 8", "void", "DELETE FROM shop.two USING TIMESTAMP 100 WHERE p = 1", "void",
			"SELECT c, a, b FROM shop.two", "5 5 null\n7 7 null\n8 null 0",
			"DELETE FROM shop.one WHERE p = 1 AND c > 1", "void", "SELECT c FROM shop.one", "1")
	})
}

// TestMixedCluster: while a member speaks the previous protocol, writes behave as they did then.
func TestMixedCluster(t *testing.T) {
	runConfigured(t, 3, func(i int, cfg *clusterd.Config) {
		if i == 3 {
			cfg.Harness.Protocol = wideProtocol - 1
		}
	}, func(k *kit) {
		v := k.createTable(oneValue)
		expectAnswers(v, "BEGIN BATCH UPDATE shop.t SET a = 1 WHERE p = 1 AND c = 1 UPDATE shop.t SET a = 2 WHERE p = 1 AND c = 2 APPLY BATCH", "void",
			"DELETE FROM shop.t WHERE p = 1 AND c > 1", "void", "BEGIN BATCH DELETE FROM shop.t WHERE p = 1 APPLY BATCH",
			"error 2200: deleting several rows in a batch is not supported by this server until the upgrade is finalized")
		const quorumWithUnsetValue = "\x00\x04\x01\x00\x01\xff\xff\xff\xfe"
		got := v.ask(native.OpQuery, longString("INSERT INTO shop.t (p, c, a) VALUES (1, 1, ?)")+quorumWithUnsetValue)
		if want := "error 2200: a has no value: in a table with one value column a row is written as a whole; use null to remove the existing value"; got != want {
			k.T.Errorf("got %s, want %s", got, want)
		}
		expectAnswers(k.connect(3), "SELECT c, a FROM shop.t WHERE p = 1 AND c IN (1, 2)", "1 1")
		expectAnswers(v, "TRUNCATE shop.t", "void", "SELECT c FROM shop.t", "")
	})
}

// TestStoredTableInVirtualSchema: release 4e52676e let users create a keyspace of that name.
func TestStoredTableInVirtualSchema(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v, n := k.createTable(oneValue), k.Node(1)
		space, _ := keyspaces.At(n).Get("shop")
		table, _ := tables.At(n).Get("shop.t")
		if err := errors.Join(keyspaces.At(n).Set(virtualSchema, space), tables.At(n).Set(virtualSchema+".t", table)); err != nil {
			k.T.Fatal(err)
		}
		expectAnswers(v, "INSERT INTO system_virtual_schema.t (p, c) VALUES (1, 2)", "void",
			"SELECT c FROM system_virtual_schema.t", "2", "SELECT * FROM system_virtual_schema.tables", "")
	})
}
