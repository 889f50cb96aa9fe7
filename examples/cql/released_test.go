package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	stores "github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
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

// TestReleasedData: the rows of testdata/released/written.cql read as they did in that release,
// and new changes merge with them by timestamp.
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
