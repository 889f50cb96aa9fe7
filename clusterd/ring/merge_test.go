package ring_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

// withDefaults configures nodes that have a store and no other setting.
func withDefaults(stores []*store.Memory) func(int) clusterd.Config {
	return func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: stores[i-1]})}}
	}
}

func (k kit) addToCart(item string) {
	k.T.Helper()
	if err := carts.At(k.Node(1)).Put(k.T.Context(), "a", wrapperspb.String(item)); err != nil {
		k.T.Fatal(err)
	}
	time.Sleep(time.Second)
}

func (k kit) wantCart(want string) {
	k.T.Helper()
	if got, _, err := carts.At(k.Node(1)).Get(k.T.Context(), "a"); got.GetValue() != want || err != nil {
		k.T.Errorf("got the cart %q, %v, want %q", got.GetValue(), err, want)
	}
}

// addAfterUnseenDeletion lets a deletion time out on a node that has just been cut off, and then adds
// items on another node. All calls use Quorum.
func (k kit) addAfterUnseenDeletion(items ...string) {
	k.T.Helper()
	k.Split([]int{1, 2}, []int{3})
	ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
	defer cancel()
	if err := carts.At(k.Node(3)).Delete(ctx, "a"); !errors.Is(err, ring.ErrUnknownOutcome) {
		k.T.Fatalf("deletion: got %v, want ErrUnknownOutcome", err)
	}
	for _, item := range items {
		k.addToCart(item)
	}
	k.HealAll()
	time.Sleep(time.Minute)
}

func TestDeletionSparesLaterWrites(t *testing.T) {
	run(t, 3, withDefaults(emptyStores(3)), func(k kit) {
		k.put(1, "formed", "yes", ring.All)
		k.addToCart("old")
		k.addAfterUnseenDeletion("new1", "new2", "new3")
		k.wantCart("new1 new2 new3")
	})
}

// TestStoresOfOldFormat: values without write times are read, merged and deleted like any others.
func TestStoresOfOldFormat(t *testing.T) {
	stores := emptyStores(3)
	run(t, 3, withDefaults(stores), func(k kit) {
		k.put(1, "plain", "yes", ring.All)
		k.addToCart("old")
		k.Kill(1)
		k.Kill(2)
		k.Kill(3)
	})
	for _, s := range stores {
		if err := ring.ToOldFormat(s); err != nil {
			t.Fatal(err)
		}
	}
	run(t, 3, withDefaults(stores), func(k kit) {
		time.Sleep(time.Minute) // each run starts at the same virtual time
		k.get(2, "plain", "yes", ring.All)
		k.wantCart("old")
		k.addToCart("more")
		k.wantCart("more old")
		k.addAfterUnseenDeletion("new")
		k.wantCart("new")
	})
	for i, s := range stores {
		if old, err := ring.HasOldFormat(s); old || err != nil {
			t.Errorf("store %d still has the old format after writes: %v", i+1, err)
		}
	}
}

// TestMergeWithUnseenDeletion writes a cart on one side of a network partition before and after the
// other side deletes it.
func TestMergeWithUnseenDeletion(t *testing.T) {
	large := strings.Repeat("z", 5000)
	levels := map[int]ring.Level{1: ring.Quorum, 3: ring.One}
	for name, c := range map[string]struct {
		deleter, writer     int
		before, after, want string
	}{
		"lagging writer":         {1, 3, "a", "b c", "b c"},
		"lagging deleter":        {3, 1, "a", "b c", "b c"},
		"only earlier writes":    {1, 3, "a b", "", ""},
		"only later large write": {3, 1, "", large, large},
		"inseparable writes":     {1, 3, "a", large, "a " + large},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, 3, shortGrace(), func(k kit) {
				ctx := k.T.Context()
				add := func(items string) {
					for item := range strings.FieldsSeq(items) {
						time.Sleep(time.Millisecond)
						k.atOnce(1, func(int) error {
							return carts.At(k.Node(c.writer)).Put(ctx, "k", wrapperspb.String(item), levels[c.writer])
						})
					}
					time.Sleep(time.Millisecond)
				}
				k.put(1, "formed", "yes", ring.All)
				k.Split([]int{1, 2}, []int{3})
				add(c.before)
				k.atOnce(1, func(int) error { return carts.At(k.Node(c.deleter)).Delete(ctx, "k", levels[c.deleter]) })
				add(c.after)
				k.HealAll()
				for _, more := range []string{"", "0"} { // the next write must not bring anything back
					add(more)
					time.Sleep(3 * time.Second)
					for node, want := 1, strings.TrimSpace(more+" "+c.want); node <= 3; node++ {
						if v, _, err := carts.At(k.Node(node)).Get(ctx, "k", ring.One); v.GetValue() != want || err != nil {
							k.T.Errorf("node %d: got %.9q, %v, want %.9q", node, v.GetValue(), err, want)
						}
					}
				}
			})
		})
	}
}

func TestExpiredSiblingHidesOlderValue(t *testing.T) {
	type deadline = *wrapperspb.Int64Value // in seconds; 0 = none
	table := ring.NewTable("deadlines", ring.Merge(func(a, b deadline) deadline { return wrapperspb.Int64(max(a.Value, b.Value)) }),
		ring.Expiry(func(v deadline) (at time.Time) {
			if v.Value != 0 {
				at = time.Unix(v.Value, 0)
			}
			return at
		}))
	run(t, 3, shortGrace(), func(k kit) {
		put := func(node int, value int64) {
			k.atOnce(1, func(int) error {
				return table.At(k.Node(node)).Put(k.T.Context(), "k", wrapperspb.Int64(value), ring.One)
			})
		}
		exists := func(want bool) {
			if _, got, err := table.At(k.Node(1)).Get(k.T.Context(), "k", ring.All); got != want || err != nil {
				k.T.Errorf("the key exists: got %t, %v, want %t", got, err, want)
			}
		}
		k.put(1, "formed", "yes", ring.All)
		k.Split([]int{1, 2}, []int{3})
		put(1, 0)
		put(3, time.Now().Unix()+2)
		k.HealAll()
		exists(true)
		time.Sleep(3 * time.Second)
		exists(false)
		put(1, 0)
		exists(true)
	})
}

func TestSizeLimitAppliesToMergedValue(t *testing.T) {
	table := ring.NewTable("smallest", ring.Merge(func(a, b *wrapperspb.StringValue) *wrapperspb.StringValue {
		return wrapperspb.String(min(a.Value, b.Value))
	}))
	run(t, 3, shortGrace(), func(k kit) {
		for _, value := range []string{"a", strings.Repeat("b", 2<<20)} {
			if err := table.At(k.Node(1)).Put(k.T.Context(), "k", wrapperspb.String(value)); err != nil {
				k.T.Error(err)
			}
		}
	})
}
