package ring_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
)

// ledger writes a table for TestRandomizedScenarios, and knows what each key may have. One goroutine uses it.
type ledger struct {
	t         *testing.T
	rnd       *rand.Rand
	name      string
	partition string               // of all keys; "" = none
	keys      map[string][]version // the last write that was acknowledged, and those since that may hold
	merges    bool                 // the larger value stays, which is the later one
	writes    int
	from      string   // where the next page begins,
	token     int64    // the token of the row before it,
	since     []string // and the keys written meanwhile: it may begin behind them
}

// longestLife is that of the values that expire.
const longestLife = 5 * time.Second

type version struct {
	value string    // "" = there is none
	until time.Time // zero = for good
}

func newLedger(t *testing.T, seed uint64, name, partition string) *ledger {
	return &ledger{t: t, rnd: rand.New(rand.NewPCG(seed, 7)), name: name, partition: partition, keys: map[string][]version{}, token: math.MinInt64}
}

func (l *ledger) at(n *clusterd.Node) ring.TableAt[*wrapperspb.StringValue] {
	if l.merges {
		return ring.NewTable(l.name, ring.Merge(func(a, b *wrapperspb.StringValue) *wrapperspb.StringValue {
			return wrapperspb.String(max(a.Value, b.Value))
		})).At(n)
	}
	return ring.NewTable[*wrapperspb.StringValue](l.name).At(n)
}

// draw returns the next write: of a new key or an old one, a value that stays, one that expires, or none.
func (l *ledger) draw() (key string, v version, opts []ring.WriteOption) {
	l.writes++
	key, v = fmt.Sprintf("k%03d", len(l.keys)), version{value: fmt.Sprintf("v%04d", l.writes)}
	if old := fmt.Sprintf("k%03d", l.rnd.IntN(2*len(l.keys)+1)); len(l.keys[old]) == 1 || len(l.keys[old]) > 1 && !l.merges {
		key = old
	} else {
		l.keys[key] = []version{{}}
	}
	switch l.rnd.IntN(4) {
	case 0:
		v.value = ""
	case 1:
		d := time.Duration(1 + l.rnd.Int64N(int64(longestLife)))
		v.until, opts = time.Now().Add(d), append(opts, ring.TTL(d))
		if old := l.keys[key][0]; l.merges && old.value != "" && (old.until.IsZero() || old.until.After(v.until)) {
			v.until = old.until // merged values stay until all have expired
		}
	}
	if l.partition != "" {
		opts = append(opts, ring.Part(l.partition))
	}
	return key, v, opts
}

// write puts or deletes a key. Unless the write is sure to stay, the key may keep what it had.
func (l *ledger) write(ctx context.Context, n *clusterd.Node, level ring.Level, sure bool) {
	before := len(l.keys)
	key, v, opts := l.draw()
	if len(l.keys) > before && !l.merges && l.rnd.IntN(4) == 0 { // a new key has nothing newer
		opts = append(opts, ring.Timestamp(time.Now().AddDate(-1, 0, 0)))
	}
	var err error
	if opts = append(opts, level); v.value == "" {
		err = l.at(n).Delete(ctx, key, opts...)
	} else {
		err = l.at(n).Put(ctx, key, wrapperspb.String(v.value), opts...)
	}
	if err != nil && level == ring.Any {
		l.t.Errorf("at Any: %v", err)
	}
	l.note(key, v, err, sure)
}

// change is write by Change, which also tells what the key had.
func (l *ledger) change(ctx context.Context, n *clusterd.Node) {
	key, v, opts := l.draw()
	began := time.Now()
	l.note(key, v, l.at(n).Change(ctx, key, func(old *wrapperspb.StringValue, _ bool) (*wrapperspb.StringValue, ring.Action) {
		if wrong := l.wrong(key, old.GetValue(), began); wrong != "" {
			l.t.Error("Change:", wrong)
		}
		if v.value == "" {
			return nil, ring.Remove
		}
		return wrapperspb.String(v.value), ring.Set
	}, opts...), true)
}

func (l *ledger) note(key string, v version, err error, sure bool) {
	l.since = append(l.since, key)
	switch {
	case err == nil && sure:
		l.keys[key] = []version{v}
	case !errors.Is(err, ring.ErrTooFew):
		l.keys[key] = append(l.keys[key], v)
	}
}

// wrong says why a read that began at some time cannot have got a value; "" = it can.
func (l *ledger) wrong(key, got string, began time.Time) string {
	for _, v := range l.keys[key] {
		if got == v.value && (v.until.IsZero() || v.until.After(began)) || got == "" && !v.until.IsZero() && !v.until.After(time.Now()) {
			return ""
		}
	}
	return fmt.Sprintf("%s of %s is %q at %v, want one of %v", key, l.name, got, time.Now(), l.keys[key])
}

// compare says what is wrong with rows that should have all keys within some bounds.
func (l *ledger) compare(rows []ring.Row[*wrapperspb.StringValue], began time.Time, within func(key string) bool) string {
	got := map[string]string{}
	for _, row := range rows {
		if got[row.Key] != "" || !within(row.Key) {
			return fmt.Sprintf("%s of %s comes twice, or out of order", row.Key, l.name)
		}
		got[row.Key] = row.Value.Value
	}
	for key := range l.keys {
		if wrong := l.wrong(key, got[key], began); within(key) && wrong != "" {
			return wrong
		}
	}
	return ""
}

// page reads the next page, and begins again after the last one.
func (l *ledger) page(ctx context.Context, n *clusterd.Node) {
	began, first, last := time.Now(), l.token, int64(math.MaxInt64)
	rows, next, err := l.at(n).Page(ctx, ring.Tokens{Limit: 2, From: l.from})
	if err != nil {
		return
	}
	if l.from, l.token = next, math.MinInt64; next != "" {
		last = ring.TokenOf(rows[len(rows)-1].Key)
		l.token = last
	}
	if wrong := l.compare(rows, began, func(key string) bool {
		t := ring.TokenOf(key)
		return first < t && t <= last && (!slices.Contains(l.since, key) || len(rows) > 0 && t >= ring.TokenOf(rows[0].Key))
	}); wrong != "" {
		l.t.Error("Page:", wrong)
	}
	l.since = nil
}

// rows reads a part of the partition, from either end.
func (l *ledger) rows(ctx context.Context, n *clusterd.Node) {
	first := l.rnd.IntN(len(l.keys))
	began, r := time.Now(), ring.Range{Partition: l.partition, From: fmt.Sprintf("k%03d", first), To: fmt.Sprintf("k%03d", first+20), Reverse: first%2 == 0}
	var rows []ring.Row[*wrapperspb.StringValue]
	for row, err := range l.at(n).Rows(ctx, r) {
		if err != nil {
			return
		}
		rows = append(rows, row)
	}
	if wrong := l.compare(rows, began, func(key string) bool { return r.From <= key && key < r.To }); wrong != "" {
		l.t.Error("Rows:", wrong)
	}
}

// scan says what is wrong with the whole table.
func (l *ledger) scan(n *clusterd.Node, level ring.Level) string {
	began := time.Now()
	var rows []ring.Row[*wrapperspb.StringValue]
	for row, err := range l.at(n).Scan(l.t.Context(), level) {
		if err != nil {
			return err.Error()
		}
		rows = append(rows, row)
	}
	return l.compare(rows, began, func(string) bool { return true })
}
