package main

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/value"
	"github.com/pando-go/pando/examples/internal/proctest"
)

func TestRefusedBatchChangesNothing(t *testing.T) {
	insert := func(p int, key, column string, size int) string {
		return fmt.Sprintf("INSERT INTO shop.t (p, c, %s) VALUES (%d, '%s', '%s');", column, p, key, strings.Repeat("x", size))
	}
	const large = 900 << 10
	oversized := insert(2, "1", "a", large) + insert(2, "2", "a", large) + insert(2, "3", "a", large) + insert(2, "4", "a", large)
	runScenario(t, 1, func(k *kit) {
		v := k.createTable("(p int, c text, a text, b text, PRIMARY KEY (p, c))")
		expectAnswers(v, insert(1, "large", "a", large), "void")
		for name, bad := range map[string]string{
			"long key":                             insert(2, strings.Repeat("k", 1100), "a", 1),
			"large row":                            insert(2, "k", "a", 1<<20),
			"large merged row":                     insert(1, "large", "b", large),
			"large row in a split batch":           oversized + insert(2, "5", "a", 1<<20),
			"range deletion in an oversized batch": oversized + "DELETE FROM shop.t WHERE p = 2 AND c > '4';",
		} {
			expectAnswers(v, insert(1, "first", "a", 1), "void")
			if got := v.cql("BEGIN BATCH DELETE FROM shop.t WHERE p = 1 AND c = 'first';" + bad + " APPLY BATCH"); !strings.HasPrefix(got, "error 2200") {
				k.T.Errorf("%s: got %s, want Invalid", name, got)
			}
			expectAnswers(v, "SELECT c FROM shop.t", "first\nlarge")
		}
		// Only the replicas know a merged size, so the other partition is written.
		if got := v.cql("BEGIN BATCH " + insert(1, "large", "b", large) + insert(2, "k", "a", 1) + " APPLY BATCH"); !strings.HasPrefix(got, "error 1100") {
			k.T.Errorf("a partly applied batch: got %s, want WriteTimeout", got)
		}
	})
}

// TestOversizedBatchIsSplit exceeds first the bytes that a mutation may write, then those that it may change.
func TestOversizedBatchIsSplit(t *testing.T) {
	proctest.LongOnly(t)
	runScenario(t, 3, func(k *kit) {
		const rows = 20
		v, large := k.createTable("(p int, c int, a int, b text, PRIMARY KEY (p, c))"), strings.Repeat("x", 900<<10)
		k.servers[1].memory.limit = 9 << 20 // just enough for the frames
		wantWarning := func(got string) {
			k.T.Helper()
			if !strings.HasPrefix(got, "warning: the batch was not atomic") || strings.Count(got, "warning") != 1 {
				k.T.Errorf("got %s, want one warning that the batch was not atomic", got)
			}
		}
		insert := shortString(v.prepare("INSERT INTO shop.t (p, c, b) VALUES (1, ?, ?)"))
		for first := 0; first < rows; first += 10 {
			message := []string{"\x00\x00\x0a"} // a logged batch of 10 statements
			for c := first; c < first+10; c++ {
				message = append(message, "\x01", insert, "\x00\x02", longString(string(value.Encode(c))), longString(large))
			}
			wantWarning(v.ask(native.OpBatch, strings.Join(message, "")+params(native.All, nil)))
			synctest.Wait() // the frame is released after the response
		}
		forAllRows := func(statement string) string {
			text := "BEGIN BATCH "
			for c := range rows {
				text += fmt.Sprintf("%s WHERE p = 1 AND c = %d;", statement, c)
			}
			return text + " APPLY BATCH"
		}
		wantWarning(v.query(native.All, forAllRows("UPDATE shop.t SET a = 7")))
		withRange := strings.Replace(forAllRows("UPDATE shop.t SET a = 8"), ";", "; DELETE FROM shop.t WHERE p = 1 AND c < 0;", 1)
		if got := v.cql(withRange); !strings.HasPrefix(got, "error 2200") {
			k.T.Errorf("with a range deletion: got %s, want Invalid", got)
		}
		expectAnswers(v, "SELECT a FROM shop.t WHERE p = 1", strings.TrimSpace(strings.Repeat("7\n", rows)))

		k.Split([]int{1, 2}, []int{3})
		begun := time.Now()
		wantWarning(v.cql(forAllRows("DELETE FROM shop.t")))
		if took := time.Since(begun); took > time.Second {
			k.T.Errorf("the batch waited %v for a replica that QUORUM does not need", took)
		}
		expectAnswers(v, "SELECT COUNT(*) FROM shop.t WHERE p = 1", "0")
	})
}

// splittingStore takes one row per mutation, and is unavailable for the key "late".
type splittingStore struct{ store }

func (s splittingStore) write(ctx context.Context, m mutation, l native.Level) error {
	if len(m.Rows) > 1 {
		return protocolError(ring.ErrMutationTooLarge, l, native.CodeWriteTimeout)
	}
	return failingStore{store: s.store, written: &native.Error{Code: native.CodeUnavailable}}.write(ctx, m, l)
}

// TestPartlyWrittenSplitBatch: clients take errors other than WriteTimeout to mean that nothing was written.
func TestPartlyWrittenSplitBatch(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable("(p int, c text, PRIMARY KEY (p, c))")
		k.servers[1].store = splittingStore{k.servers[1].store}
		for key, want := range map[string]string{"early": "error 1100", "later": "error 1000"} {
			got := v.cql("BEGIN BATCH INSERT INTO shop.t (p, c) VALUES (1, ?) INSERT INTO shop.t (p, c) VALUES (1, 'late') APPLY BATCH", key)
			if !strings.HasPrefix(got, want) {
				k.T.Errorf("%s: got %s, want %s", key, got, want)
			}
		}
		expectAnswers(v, "SELECT c FROM shop.t WHERE p = 1", "early")
	})
}

func TestBatchIsIsolatedWithinAPartition(t *testing.T) {
	runScenario(t, 3, func(k *kit) {
		const rows = maxConcurrentWrites + 50
		writer := k.createTable(twoValues)
		k.Slow(1, 2, 3*time.Millisecond)
		k.Slow(1, 3, 3*time.Millisecond)
		var keys []string
		for c := range rows {
			keys = append(keys, fmt.Sprint(c))
		}
		var readers sync.WaitGroup
		defer readers.Wait()
		for _, condition := range []string{"", " AND c IN (" + strings.Join(keys, ",") + ")"} {
			reader := k.connect(1)
			readers.Go(func() {
				for range 6 {
					got := strings.Fields(reader.cql("SELECT a FROM shop.t WHERE p = 1" + condition))
					if values := slices.Compact(got); len(got) != 0 && (len(got) != rows || len(values) != 1) {
						k.T.Errorf("%.10q: got %d rows with the values %v", condition, len(got), values)
					}
					time.Sleep(time.Millisecond)
				}
			})
		}
		for n := range 6 {
			update := fmt.Sprintf(" UPDATE shop.t SET a = %d WHERE p = 1 AND c = ", n)
			expectAnswers(writer, "BEGIN BATCH"+update+strings.Join(keys, update)+" APPLY BATCH", "void")
		}
	})
}

// TestBatchIsChargedWhileDecoded: values and tokens take far more memory than their frame.
func TestBatchIsChargedWhileDecoded(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.createTable(oneValue)
		nulls := "\x01" + shortString(v.prepare("INSERT INTO shop.t (p, c) VALUES (?, ?)")) + "\x04\x00" + strings.Repeat("\xff", 4<<10)
		k.servers[1].memory.limit = 2 << 20
		for op, body := range map[native.Op]string{
			native.OpBatch: "\x00\x01\x00" + strings.Repeat(nulls, 256) + "\x00\x04\x00",
			native.OpQuery: longString("BEGIN BATCH "+strings.Repeat("DELETE FROM shop.t WHERE p=1;", 20_000)+" APPLY BATCH") + params(native.One, nil),
		} {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			got := v.ask(op, body)
			runtime.ReadMemStats(&after)
			if took := (after.TotalAlloc - before.TotalAlloc) >> 20; took > 14 || !strings.HasPrefix(got, "error 1001") {
				k.T.Errorf("opcode %d: allocated %d MiB and got %s, want at most 14 and Overloaded", op, took, got)
			}
		}
		if synctest.Wait(); k.servers[1].memory.held.Load() != 0 {
			k.T.Errorf("%d bytes are still reserved", k.servers[1].memory.held.Load())
		}
	})
}
