package ring_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
)

func keysOf(t *testing.T, rows func(func(ring.Row[*wrapperspb.StringValue], error) bool)) string {
	t.Helper()
	var keys []string
	for row, err := range rows {
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, row.Key)
	}
	return strings.Join(keys, " ")
}

// TestRows: the keys of a partition are read in their order, from either end, also if there
// are more than fit into one answer.
func TestRows(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		const many = 1500
		for i := range many {
			k.put(i%3+1, fmt.Sprintf("%04d", i), "x", ring.Part("log"), ring.One)
		}
		k.put(1, "0001", "alone")
		k.put(1, "0001", "another", ring.Part("log\x00"))
		at, ctx := words.At(k.Node(2)), k.T.Context()
		k.get(3, "0001", "x", ring.Part("log"))
		k.get(3, "0001", "alone")
		k.get(3, "0001", "another", ring.Part("log\x00"))
		for _, c := range []struct {
			ask  ring.Range
			want string
		}{
			{ring.Range{Limit: 3}, "0000 0001 0002"},
			{ring.Range{From: "0100", To: "0103"}, "0100 0101 0102"},
			{ring.Range{To: "0002"}, "0000 0001"},
			{ring.Range{From: "1498"}, "1498 1499"},
			{ring.Range{Limit: 2, Reverse: true}, "1499 1498"},
			{ring.Range{From: "0100", To: "0103", Reverse: true}, "0102 0101 0100"},
			{ring.Range{From: "2", To: "1"}, ""},
		} {
			c.ask.Partition = "log"
			if got := keysOf(t, at.Rows(ctx, c.ask, ring.All)); got != c.want {
				t.Errorf("%+v: got %.100s, want %s", c.ask, got, c.want)
			}
		}
		for _, reverse := range []bool{false, true} {
			got := strings.Fields(keysOf(t, at.Rows(ctx, ring.Range{Partition: "log", Reverse: reverse})))
			if reverse {
				slices.Reverse(got)
			}
			if len(got) != many || !slices.IsSorted(got) {
				t.Errorf("reverse %t: got %d rows, sorted %t", reverse, len(got), slices.IsSorted(got))
			}
		}
	})
}

// TestPages: a table is read in the order of Cassandra's tokens, page by page.
func TestPages(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		other := ring.NewTable[*wrapperspb.StringValue]("words2")
		for i := range 100 {
			key := fmt.Sprint("k", i)
			k.put(1, key, "x", ring.One)
			if err := other.At(k.Node(1)).Put(k.T.Context(), key, nil); err != nil {
				t.Fatal(err)
			}
		}
		at, ctx := words.At(k.Node(2)), k.T.Context()
		var tokens []int64
		for q := (ring.Tokens{Limit: 7}); ; {
			rows, next, err := at.Page(ctx, q)
			if err != nil || len(rows) > 7 || len(rows) < 7 && next != "" {
				t.Fatalf("got %d rows, %v", len(rows), err)
			}
			for _, row := range rows {
				tokens = append(tokens, ring.TokenOf(row.Key))
			}
			if q.From = next; next == "" {
				break
			}
		}
		if len(tokens) != 100 || !slices.IsSorted(tokens) {
			t.Errorf("got %d tokens: %v", len(tokens), tokens)
		}
		for _, c := range []struct {
			after, upTo int64
			want        int
		}{
			{tokens[9], tokens[19], 10}, {math.MinInt64, tokens[4], 5}, {tokens[89], math.MaxInt64, 10}, {5, 5, 100}, {5, 4, 0},
		} {
			rows, _, err := at.Page(ctx, ring.Tokens{After: c.after, UpTo: c.upTo})
			if err != nil || len(rows) != c.want {
				t.Errorf("tokens %d to %d: got %d rows, %v, want %d", c.after, c.upTo, len(rows), err, c.want)
			}
		}
		if _, _, err := at.Page(ctx, ring.Tokens{From: "nonsense"}); err == nil {
			t.Error("a page from a wrong place: got no error")
		}
	})
}

// TestLargeRows: a page of large rows ends early, and goes on; the longest keys are positions to go
// on from, too.
func TestLargeRows(t *testing.T) {
	run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 1})}}
	}, func(k kit) {
		at, ctx := words.At(k.Node(1)), k.T.Context()
		long := strings.Repeat("k", 1023)
		for c := 'a'; c < 'u'; c++ {
			k.put(1, long+string(c), strings.Repeat("x", 400<<10), ring.Part("p"))
		}
		n := 0
		for q := (ring.Tokens{}); ; {
			rows, next, err := at.Page(ctx, q)
			if err != nil || len(rows) > 5 {
				t.Fatalf("got %d rows of 400 KiB, %v", len(rows), err)
			}
			n += len(rows)
			if q.From = next; next == "" {
				break
			}
		}
		if n != 20 {
			t.Errorf("got %d rows, want 20", n)
		}
		if got := strings.Fields(keysOf(t, at.Rows(ctx, ring.Range{Partition: "p", From: long + "r\x00"}))); len(got) != 2 {
			t.Errorf("behind a key of 1,024 bytes: got %d rows, want 2", len(got))
		}
		for _, err := range at.Rows(ctx, ring.Range{Partition: "p", To: strings.Repeat("z", 1<<20)}) {
			if !errors.Is(err, ring.ErrTooLarge) {
				t.Errorf("up to a key that cannot be: got %v", err)
			}
			break
		}
	})
}

// TestExplicitTimestampIsKept: a stamp of the program's own stays, whatever the clocks say, and what is
// written later without one wins.
func TestExplicitTimestampIsKept(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		at := func(second int64) ring.WriteOption { return ring.Timestamp(time.Unix(second, 0)) }
		k.put(1, "a", "new", at(2))
		k.put(2, "a", "old", at(1))
		k.get(3, "a", "new")
		k.put(1, "a", "nev", at(2))
		k.get(3, "a", "new")
		k.put(1, "a", "nex", at(2)) // of equal stamps the larger value wins
		k.get(3, "a", "nex")
		if err := words.At(k.Node(1)).Delete(k.T.Context(), "a", at(2)); err != nil {
			t.Fatal(err)
		}
		k.get(3, "a", "")
		k.put(1, "a", "far ahead", at(time.Now().Add(100*365*24*time.Hour).Unix()))
		k.put(2, "a", "later")
		k.get(3, "a", "later")
		k.put(2, "b", "x")
		for row, err := range words.At(k.Node(2)).Scan(k.T.Context()) {
			if off := time.Since(row.Written).Abs(); err != nil || row.Key == "b" && off > time.Minute {
				t.Errorf("got %v, %v, %v off: one key's stamp has changed the others'", row, err, off)
			}
		}
		err := words.At(k.Node(1)).Put(k.T.Context(), "a", nil, ring.Timestamp(time.Time{}))
		if err == nil {
			t.Error("a stamp of the year 1: got no error")
		}
	})
}

var carts = ring.NewTable("carts", ring.Merge(func(a, b *wrapperspb.StringValue) *wrapperspb.StringValue {
	all := slices.Concat(strings.Fields(a.Value), strings.Fields(b.Value))
	slices.Sort(all)
	return wrapperspb.String(strings.Join(slices.Compact(all), " "))
}))

// TestMerge: what both sides of a cut put into a cart is in it afterwards; a deletion takes
// all that was there before.
func TestMerge(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		ctx := k.T.Context()
		add := func(node int, what string, level ring.Level) {
			t.Helper()
			if err := carts.At(k.Node(node)).Put(ctx, "ada", wrapperspb.String(what), level); err != nil {
				t.Fatal(err)
			}
		}
		has := func(want string) {
			t.Helper()
			for node := 1; node <= 3; node++ {
				if v, _, err := carts.At(k.Node(node)).Get(ctx, "ada", ring.One); err != nil || v.GetValue() != want {
					t.Errorf("node %d: got %q, %v, want %q", node, v.GetValue(), err, want)
				}
			}
		}
		add(1, "apples", ring.All)
		k.Split([]int{1, 2}, []int{3})
		add(1, "bread", ring.One)
		add(3, "cheese", ring.One)
		add(3, "dates", ring.One)
		k.HealAll()
		k.Settle()
		time.Sleep(10 * time.Second)
		has("apples bread cheese dates")
		if err := carts.At(k.Node(2)).Delete(ctx, "ada", ring.All); err != nil {
			t.Fatal(err)
		}
		has("")
		add(3, "eggs", ring.All)
		has("eggs")
		for i := range 100 {
			add(i%3+1, "figs", ring.One)
		}
		time.Sleep(5 * time.Second)
		has("eggs figs")
	})
}

// TestLocalLevelsCountOwnZone: local levels ask for the copies in the node's own zone alone.
func TestLocalLevelsCountOwnZone(t *testing.T) {
	config := func(i int) clusterd.Config {
		return clusterd.Config{Zone: []string{"east", "west"}[(i-1)/2], Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 4})}}
	}
	run(t, 4, config, func(k kit) {
		k.put(1, "a", "1", ring.EachQuorum)
		k.Split([]int{1, 2}, []int{3, 4})
		time.Sleep(5 * time.Second)
		k.put(1, "a", "2", ring.LocalQuorum)
		k.get(2, "a", "2", ring.LocalQuorum)
		k.get(3, "a", "1", ring.LocalQuorum)
		k.get(3, "a", "1", ring.LocalOne)
		for _, l := range []ring.Level{ring.EachQuorum, ring.Quorum, ring.Three, ring.All} {
			_, _, err := words.At(k.Node(1)).Get(k.T.Context(), "a", l)
			var short *ring.CopiesError
			if !errors.As(err, &short) || !errors.Is(err, ring.ErrTooFew) || short.Have != 2 || short.Need < 3 || short.Late {
				t.Errorf("level %d: got %v", l, err)
			}
		}
	})
}

// TestWriteAtAnyIsHandedOff: a write at Any is kept by a node that reaches no copy, and handed off later,
// also if the node leaves.
func TestWriteAtAnyIsHandedOff(t *testing.T) {
	config := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 1, Rebuild: time.Hour})}}
	}
	run(t, 2, config, func(k kit) {
		k.Split([]int{1}, []int{2})
		time.Sleep(5 * time.Second)
		for i := range 20 {
			key := fmt.Sprint("k", i)
			if err := words.At(k.Node(1)).Put(k.T.Context(), key, nil, ring.One); err != nil && !errors.Is(err, ring.ErrTooFew) {
				t.Errorf("at One: got %v", err)
			}
			k.put(1, key, "x", ring.Any)
		}
		k.HealAll()
		k.Settle()
		time.Sleep(5 * time.Second)
		for i := range 20 {
			k.get(2, fmt.Sprint("k", i), "x")
		}
	})
}

// TestPermanentSiblingOutlivesExpiringOne: what one side of a cut wrote for good is not gone with what the other one
// wrote for a minute.
func TestPermanentSiblingOutlivesExpiringOne(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		ctx := k.T.Context()
		k.put(1, "the ring", "is there", ring.All)
		k.Split([]int{1, 2}, []int{3})
		err := carts.At(k.Node(1)).Put(ctx, "ada", wrapperspb.String("stays"), ring.One)
		time.Sleep(time.Second)
		if err := errors.Join(err, carts.At(k.Node(3)).Put(ctx, "ada", wrapperspb.String("goes"), ring.One, ring.TTL(time.Minute))); err != nil {
			t.Fatal(err)
		}
		k.HealAll()
		k.Settle()
		time.Sleep(10 * time.Second)
		if v, _, err := carts.At(k.Node(2)).Get(ctx, "ada"); v.GetValue() != "goes stays" {
			t.Errorf("at first: got %q, %v", v.GetValue(), err)
		}
		time.Sleep(time.Minute)
		if v, _, err := carts.At(k.Node(2)).Get(ctx, "ada"); !strings.Contains(v.GetValue(), "stays") {
			t.Errorf("after a minute: got %q, %v", v.GetValue(), err)
		}
	})
}

// TestFarExpiry: what expires later than nanoseconds can tell stays for good.
func TestFarExpiry(t *testing.T) {
	run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 1})}}
	}, func(k kit) {
		k.put(1, "a", "stays", ring.TTL(math.MaxInt64))
		k.get(1, "a", "stays")
		for year, want := range map[int]bool{9999: true, 2263: true, 1: false, 1600: false} {
			at := ring.NewTable("words", ring.Expiry(func(*wrapperspb.StringValue) time.Time {
				return time.Date(year, 12, 31, 0, 0, 0, 0, time.UTC)
			})).At(k.Node(1))
			if err := at.Put(k.T.Context(), "b", wrapperspb.String("x")); err != nil {
				k.T.Fatal(err)
			}
			if _, got, err := at.Get(k.T.Context(), "b"); got != want || err != nil {
				k.T.Errorf("expires in %d: got %t, %v", year, got, err)
			}
		}
	})
}

// TestMergeAtExpiry: who writes a key that has just expired takes away nothing that was written a
// moment before.
func TestMergeAtExpiry(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		put := func(node int, what string, opts ...ring.WriteOption) {
			if err := carts.At(k.Node(node)).Put(k.T.Context(), "ada", wrapperspb.String(what), opts...); err != nil {
				t.Errorf("%s: %v", what, err)
			}
		}
		k.put(1, "the ring", "is there", ring.All)
		put(1, "goes", ring.All, ring.TTL(time.Minute))
		k.Slow(3, 1, 200*time.Millisecond)
		k.Slow(3, 2, 200*time.Millisecond)
		time.Sleep(time.Minute - 300*time.Millisecond)
		var both sync.WaitGroup
		both.Go(func() { put(3, "late") }) // what it reads has expired when the answers are there
		time.Sleep(299 * time.Millisecond)
		put(1, "early")
		both.Wait()
		time.Sleep(time.Second)
		if v, _, err := carts.At(k.Node(2)).Get(k.T.Context(), "ada"); !strings.Contains(v.GetValue(), "early") || !strings.Contains(v.GetValue(), "late") {
			t.Errorf("got %q, %v, want both", v.GetValue(), err)
		}
	})
}

// TestMergeOfLargeValues: what many write at once without knowing of each other can always be
// read, and sent to others: no message has to carry all their values.
func TestMergeOfLargeValues(t *testing.T) {
	largest := ring.NewTable("largest", ring.Merge(func(a, b *wrapperspb.StringValue) *wrapperspb.StringValue {
		return wrapperspb.String(max(a.Value, b.Value))
	}))
	run(t, 3, inMemory, func(k kit) {
		var users sync.WaitGroup
		for i := range 8 {
			users.Go(func() {
				value := wrapperspb.String(strings.Repeat(string(rune('a'+i)), 900<<10))
				if err := largest.At(k.Node(i%3+1)).Put(k.T.Context(), "k", value); err != nil {
					t.Errorf("value %d: %v", i, err)
				}
			})
		}
		users.Wait()
		for node := 1; node <= 3; node++ {
			if v, _, err := largest.At(k.Node(node)).Get(k.T.Context(), "k"); err != nil || !strings.HasPrefix(v.GetValue(), "h") {
				t.Errorf("node %d: got %.1q, %v, want the largest", node, v.GetValue(), err)
			}
		}
	})
}

// TestMergedPutReportsUnknownOutcomeAfterPartialWrite: a Put that has to read again may have reached a copy. From then on no
// error says that nothing was written.
func TestMergedPutReportsUnknownOutcomeAfterPartialWrite(t *testing.T) {
	largest := ring.NewTable("largest", ring.Merge(func(a, b *wrapperspb.StringValue) *wrapperspb.StringValue {
		return wrapperspb.String(max(a.Value, b.Value))
	}))
	large := func(s string) *wrapperspb.StringValue { return wrapperspb.String(strings.Repeat(s, 900<<10)) }
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "formed", "yes", ring.All)
		k.Slow(1, 2, 50*time.Millisecond)
		k.Slow(1, 3, 50*time.Millisecond)
		var other sync.WaitGroup
		other.Go(func() { // between the read and the write: the far copies have no room for another value
			time.Sleep(110 * time.Millisecond)
			if err := largest.At(k.Node(2)).Put(k.T.Context(), "k", large("a")); err != nil {
				t.Error(err)
			}
		})
		// 0.1 s to read, 0.8 s until the write is refused, and a part of the next read
		ctx, cancel := context.WithTimeout(k.T.Context(), 1200*time.Millisecond)
		defer cancel()
		err := largest.At(k.Node(1)).Put(ctx, "k", large("z"))
		other.Wait()
		if !errors.Is(err, ring.ErrUnknownOutcome) || errors.Is(err, ring.ErrTooFew) {
			t.Errorf("got %v, want ErrUnknownOutcome and not ErrTooFew", err)
		}
		if v, _, err := largest.At(k.Node(1)).Get(k.T.Context(), "k", ring.All); err != nil || !strings.HasPrefix(v.GetValue(), "z") {
			t.Errorf("got %.1q, %v, want the value that one copy has taken", v.GetValue(), err)
		}
	})
}

func TestSmallLimitBehindManyDeadRows(t *testing.T) {
	withLatency(t, time.Millisecond, func(k kit) {
		for i := range 300 {
			k.put(1, fmt.Sprint(i), "x", ring.Part("q"), ring.TTL(time.Second))
		}
		k.put(1, "last", "x", ring.Part("q"))
		time.Sleep(2 * time.Second)
		begun, got := time.Now(), ""
		for row, err := range words.At(k.Node(1)).Rows(k.T.Context(), ring.Range{Partition: "q", Limit: 1}) {
			got += fmt.Sprintln(row.Key, err)
		}
		if trips := int(time.Since(begun) / (2 * time.Millisecond)); got != "last <nil>\n" || trips > 10 {
			k.T.Errorf("got %q after %d round trips, want the last row after at most 10", got, trips)
		}
	})
}

func TestMergeIsAddedToATableWithData(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		ctx, plain := k.T.Context(), ring.NewTable[*wrapperspb.Int64Value]("bits")
		merging := ring.NewTable("bits", ring.Merge(func(a, b *wrapperspb.Int64Value) *wrapperspb.Int64Value {
			return wrapperspb.Int64(a.Value | b.Value)
		}))
		k.atOnce(1, func(int) error { return plain.At(k.Node(1)).Put(ctx, "k", wrapperspb.Int64(8)) })
		k.atOnce(3, func(i int) error { return merging.At(k.Node(i+1)).Put(ctx, "k", wrapperspb.Int64(1<<i)) })
		if v, _, err := merging.At(k.Node(1)).Get(ctx, "k"); v.GetValue() != 15 {
			k.T.Errorf("got %v, %v, want all four bits", v, err)
		}
	})
}

// TestMergeAfterAFutureStamp: the stamp stays with its key, and does not move the clock of the ring.
func TestMergeAfterAFutureStamp(t *testing.T) {
	withLatency(t, time.Millisecond, func(k kit) {
		ctx, plain := k.T.Context(), ring.NewTable[*wrapperspb.StringValue]("carts").At(k.Node(1))
		want := func(items string) {
			if v, _, err := carts.At(k.Node(2)).Get(ctx, "k", ring.All); err != nil || v.GetValue() != items {
				k.T.Errorf("got %v, %v, want %q", v, err, items)
			}
		}
		k.atOnce(1, func(int) error {
			return plain.Put(ctx, "k", wrapperspb.String("old"), ring.Timestamp(time.Now().AddDate(1, 0, 0)))
		})
		for _, items := range []string{"0 1 2 old", "0 1 2"} { // after a value, then after a deletion
			k.atOnce(3, func(i int) error { return carts.At(k.Node(i+1)).Put(ctx, "k", wrapperspb.String(fmt.Sprint(i))) })
			want(items)
			k.atOnce(1, func(int) error { return carts.At(k.Node(3)).Delete(ctx, "k") })
			want("")
		}
		k.put(2, "other", "1")
		time.Sleep(time.Second)
		k.put(2, "other", "2", ring.Timestamp(time.Now()))
		k.get(1, "other", "2")
	})
}
