package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// TestLargeBatch: a batch that would not be written in time is refused before anything of it is.
func TestLargeBatch(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k int PRIMARY KEY, v text)", "created")
		text := strings.Builder{}
		for i := range maxBatch + 1 {
			fmt.Fprintf(&text, "INSERT INTO shop.kv (k, v) VALUES (%d, 'v');", i)
		}
		expectAnswers(v, "BEGIN BATCH "+text.String()+" APPLY BATCH", "error 2200: Batch too large: it changes 10001 rows, the limit is 10000",
			"SELECT COUNT(*) FROM shop.kv", "0")
	})
}

// slowStore takes its time for each read.
type slowStore struct{ store }

func (s slowStore) rows(ctx context.Context, t *table, in rowRange, limit int, l native.Level) ([]storedRow, bool, error) {
	time.Sleep(10 * time.Millisecond)
	if err := ctx.Err(); err != nil {
		return nil, false, err
	}
	return s.store.rows(ctx, t, in, limit, l)
}

// TestLongINListIsPaged: a query for more partitions than can be read in time returns several pages.
func TestLongINListIsPaged(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.t (p int, k int, v text, PRIMARY KEY (p, k))", "created",
			"INSERT INTO shop.t (p, k, v) VALUES (1999, 1, 'last')", "void")
		k.servers[1].store = slowStore{k.servers[1].store}
		list := value.Encode(2000)
		for i := range 2000 {
			list = append(append(list, value.Encode(4)...), value.Encode(i)...)
		}
		ask := longString("SELECT v FROM shop.t WHERE p IN ?") + "\x00\x01"
		values := "\x00\x01" + longString(string(list))
		text, state := v.page(native.OpQuery, ask+"\x05"+values+"\x00\x00\x00\x64")
		pages := 1
		for ; text == "" && state != nil; pages++ {
			text, state = v.page(native.OpQuery, ask+"\x0d"+values+"\x00\x00\x00\x64"+longString(string(state)))
		}
		if text != "last" || state != nil || pages < 2 {
			t.Errorf("got %q after %d pages, and state %q", text, pages, state)
		}
	})
}

// TestExpandingStatementsRespectMemoryLimit: neither a wide table that a batch names often nor a column that is
// selected often makes the node take much more than the limit of what clients may make it hold.
func TestExpandingStatementsRespectMemoryLimit(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		var columns, rows strings.Builder
		for i := range maxColumns - 1 {
			fmt.Fprintf(&columns, ", c%d int", i)
			fmt.Fprintf(&rows, "INSERT INTO t (k, c) VALUES (1, %d);", i)
		}
		expectAnswers(v, keyspace, "created", "USE shop", "using shop",
			"CREATE TABLE wide (k int PRIMARY KEY"+columns.String()+")", "created",
			"CREATE TABLE t (k int, c int, PRIMARY KEY (k, c))", "created",
			"BEGIN BATCH "+rows.String()+" APPLY BATCH", "void")
		k.servers[1].memory.limit = 4 << 20
		for _, c := range []struct{ text, want string }{
			{"BEGIN BATCH " + strings.Repeat("DELETE FROM wide WHERE k = 1;", 1000) + " APPLY BATCH", "void"},
			{"SELECT c" + strings.Repeat(", c", 10_000) + " FROM t WHERE k = 1", "error 1001"},
		} {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			got := v.cql(c.text)
			runtime.ReadMemStats(&after)
			if took := (after.TotalAlloc - before.TotalAlloc) >> 20; took > 64 || !strings.HasPrefix(got, c.want) {
				t.Errorf("%.20s: took %d MiB and got %.80q, want little and %s", c.text, took, got, c.want)
			}
		}
	})
}

// hasLateRow reports whether a mutation changes a row whose key contains the word late.
func hasLateRow(m mutation) bool {
	for key := range m.Rows {
		if strings.Contains(key, "late") {
			return true
		}
	}
	return false
}

// busyStore has no time for keys with the word late until their request has ended.
type busyStore struct{ store }

func (s busyStore) write(ctx context.Context, m mutation, l native.Level) error {
	if strings.Contains(m.Partition, "late") || hasLateRow(m) {
		<-ctx.Done()
	}
	return s.store.write(ctx, m, l)
}

// TestUnstartedWriteReturnsOverloaded: clients take WriteTimeout for a write that may hold, so one that no copy was
// asked for is Overloaded. A batch is that only if it is true of all its rows.
func TestUnstartedWriteReturnsOverloaded(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		v := k.connect(1)
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.kv (k text PRIMARY KEY, v text)", "created")
		k.servers[1].store = busyStore{k.servers[1].store}
		insert := func(key string) string { return "INSERT INTO shop.kv (k, v) VALUES ('" + key + "', 'v');" }
		for _, c := range []struct{ text, want string }{
			{insert("late"), "error 1001"},
			{"BEGIN BATCH " + insert("late") + insert("later") + " APPLY BATCH", "error 1001"},
			{"BEGIN BATCH " + insert("late") + insert("soon") + " APPLY BATCH", "error 1100"},
		} {
			if got := v.cql(c.text); !strings.HasPrefix(got, c.want) {
				t.Errorf("%s: got %s, want %s", c.text, got, c.want)
			}
		}
		expectAnswers(v, "SELECT k FROM shop.kv", "soon")
	})
	for err, want := range map[error]native.Code{
		ring.ErrTooFew: native.CodeOverloaded,
		errors.Join(ring.ErrTooFew, context.DeadlineExceeded):         native.CodeOverloaded,
		errors.Join(ring.ErrUnknownOutcome, context.DeadlineExceeded): native.CodeWriteTimeout,
	} {
		if got := protocolError(err, native.One, native.CodeWriteTimeout).(*native.Error).Code; got != want {
			t.Errorf("%q: got %x, want %x", err, got, want)
		}
	}
}

// failingStore cannot write keys with the word late.
type failingStore struct {
	store
	written error
}

func (s failingStore) write(ctx context.Context, m mutation, l native.Level) error {
	if hasLateRow(m) && s.written != nil {
		return s.written
	}
	return s.store.write(ctx, m, l)
}

// TestInReadsPartitionsConcurrently: one round trip per partition would exceed the request's timeout.
func TestInReadsPartitionsConcurrently(t *testing.T) {
	runScenario(t, 3, func(k *kit) {
		v := k.createTable(oneValue)
		var partitions, want []string
		for p := range 300 {
			partitions = append(partitions, fmt.Sprint(p))
			for c := 0; p < 20 && c < p%4; c++ {
				expectAnswers(v, fmt.Sprintf("INSERT INTO shop.t (p, c) VALUES (%d, %d)", p, c), "void")
				want = append(want, fmt.Sprint(p, c))
			}
		}
		k.Slow(1, 2, 25*time.Millisecond)
		k.Slow(1, 3, 25*time.Millisecond)
		query := "SELECT p, c FROM shop.t WHERE c IN (0, 1, 2) AND p IN (" + strings.Join(partitions, ",") + ")"
		expectAnswers(v, query, strings.Join(want, "\n"))
		for _, size := range []int{1, 2, 7} {
			var got []string
			for flags, state := "\x04", ""; ; flags = "\x0c" { // a page size, and then also a paging state
				text, next := v.page(native.OpQuery, longString(query)+"\x00\x01"+flags+string(value.Encode(size))+state)
				rows := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
				if len(rows) > size || strings.HasPrefix(text, "error") {
					k.T.Fatalf("page size %d: got the page %q", size, rows)
				}
				if got, state = append(got, rows...), longString(string(next)); next == nil {
					break
				}
			}
			if !slices.Equal(got, want) {
				k.T.Errorf("page size %d: got %q, want %q", size, got, want)
			}
		}
	})
}
