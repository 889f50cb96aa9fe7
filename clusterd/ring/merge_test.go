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
)

// TestDeletionSparesLaterWrites has default settings and calls at Quorum. A deletion times out on a node
// that has just been cut off, and items are added afterwards.
func TestDeletionSparesLaterWrites(t *testing.T) {
	stores := emptyStores(3)
	defaults := func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: stores[i-1]})}}
	}
	run(t, 3, defaults, func(k kit) {
		cart := carts.At(k.Node(1))
		add := func(item string) {
			if err := cart.Put(k.T.Context(), "a", wrapperspb.String(item)); err != nil {
				k.T.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		k.put(1, "formed", "yes", ring.All)
		add("old")
		k.Split([]int{1, 2}, []int{3})
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
		defer cancel()
		if err := carts.At(k.Node(3)).Delete(ctx, "a"); !errors.Is(err, ring.ErrUnknownOutcome) {
			k.T.Fatalf("deletion: got %v, want ErrUnknownOutcome", err)
		}
		add("new1")
		add("new2")
		add("new3")
		k.HealAll()
		time.Sleep(time.Minute)
		if got, _, err := cart.Get(k.T.Context(), "a"); got.GetValue() != "new1 new2 new3" || err != nil {
			k.T.Errorf("got %q, %v, want the three later items", got.GetValue(), err)
		}
	})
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
