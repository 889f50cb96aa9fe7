package ring_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

// TestChange: many users on all nodes append to one value at the same time, while nodes are
// cut off and crash. What was acknowledged is there once, in one order for all, and nothing
// twice. The smaller side of a cut is told that it cannot.
func TestChange(t *testing.T) {
	stores := []*store.Memory{{}, {}, {}}
	run(t, 3, onDisks(stores), func(k kit) {
		ctx := k.T.Context()
		rng := rand.New(rand.NewPCG(1, 1))
		var mu sync.Mutex
		acked, unknown := map[string]bool{}, 0
		var users sync.WaitGroup
		for u := range 9 {
			at := words.At(k.Node(u%3 + 1))
			users.Go(func() {
				for i := range 30 {
					id := fmt.Sprintf("u%d.%d", u, i)
					limited, cancel := context.WithTimeout(ctx, 3*time.Second)
					err := at.Change(limited, "log", func(v *wrapperspb.StringValue, _ bool) (*wrapperspb.StringValue, ring.Action) {
						return wrapperspb.String(v.GetValue() + id + " "), ring.Set
					})
					cancel()
					mu.Lock()
					if acked[id] = err == nil; err != nil {
						unknown++
					}
					mu.Unlock()
					time.Sleep(time.Duration(rand.IntN(600)) * time.Millisecond) // so that it lasts as long as the faults
				}
			})
		}
		for i := range 4 {
			time.Sleep(time.Duration(rng.IntN(500)) * time.Millisecond)
			if i == 0 {
				k.Kill(2) // its users go on without it
				time.Sleep(time.Second)
				k.Restart(2)
			}
			k.Split([]int{1, 2}, []int{3})
			time.Sleep(time.Duration(rng.IntN(2000)) * time.Millisecond)
			k.HealAll()
		}
		users.Wait()
		k.Settle()
		time.Sleep(time.Second) // until the ring has seen it, too
		var final string
		read := func(v *wrapperspb.StringValue, _ bool) (*wrapperspb.StringValue, ring.Action) {
			final = v.GetValue()
			return nil, ring.Keep
		}
		if err := words.At(k.Node(3)).Change(ctx, "log", read); err != nil {
			t.Fatal(err)
		}
		times := map[string]int{}
		for id := range strings.FieldsSeq(final) {
			times[id]++
		}
		for id, ok := range acked {
			if times[id] > 1 || ok && times[id] == 0 {
				t.Errorf("%s is there %d times, acknowledged: %t", id, times[id], ok)
			}
		}
		t.Logf("%d changes, %d of them without a known outcome", len(acked), unknown)

		k.Split([]int{1, 2}, []int{3})
		time.Sleep(5 * time.Second)
		if err := words.At(k.Node(3)).Change(ctx, "log", read); !errors.Is(err, ring.ErrTooFew) {
			t.Errorf("on the smaller side: got %v", err)
		}
		if err := words.At(k.Node(1)).Change(ctx, "log", func(*wrapperspb.StringValue, bool) (*wrapperspb.StringValue, ring.Action) {
			return nil, ring.Remove
		}); err != nil {
			t.Errorf("on the larger side: %v", err)
		}
		k.get(2, "log", "")
	})
}

func appendX(v *wrapperspb.StringValue, _ bool) (*wrapperspb.StringValue, ring.Action) {
	return wrapperspb.String(v.GetValue() + "x"), ring.Set
}

// TestContendedChangeSucceedsWithOneReplicaDown: two copies of three are enough for users who get in each other's
// way, whether or not the third is known to be gone.
func TestContendedChangeSucceedsWithOneReplicaDown(t *testing.T) {
	for name, known := range map[string]bool{"removed": true, "silent": false} {
		t.Run(name, func(t *testing.T) {
			run(t, 3, onDisks([]*store.Memory{{}, {}, {}}), func(k kit) {
				k.put(1, "formed", "yes", ring.All)
				k.Split([]int{1, 2}, []int{3})
				if known {
					k.SettleAmong(1, 2)
					time.Sleep(time.Second)
				}
				k.Slow(1, 2, time.Millisecond)
				var users sync.WaitGroup
				for node := 1; node <= 2; node++ {
					at := words.At(k.Node(node))
					users.Go(func() {
						for range 5 {
							if err := at.Change(k.T.Context(), "log", appendX); err != nil {
								k.T.Error(err)
							}
						}
					})
				}
				users.Wait()
				k.get(1, "log", strings.Repeat("x", 10))
			})
		})
	}
}

// TestChangeReportsUnknownOutcomeAfterPartialWrite: once a copy may have taken a change, no error says that nothing was
// written.
func TestChangeReportsUnknownOutcomeAfterPartialWrite(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "formed", "yes", ring.All)
		k.Slow(1, 2, 50*time.Millisecond)
		k.Slow(1, 3, 50*time.Millisecond)
		// 100 ms to read, 100 ms until the write is refused, and half of the next read
		ctx, cancel := context.WithTimeout(k.T.Context(), 250*time.Millisecond)
		defer cancel()
		err := words.At(k.Node(1)).Change(ctx, "log", func(v *wrapperspb.StringValue, ok bool) (*wrapperspb.StringValue, ring.Action) {
			keep := func(v *wrapperspb.StringValue, _ bool) (*wrapperspb.StringValue, ring.Action) { return v, ring.Keep }
			if err := words.At(k.Node(2)).Change(ctx, "log", keep); err != nil { // the far copies promise more
				k.T.Error(err)
			}
			return appendX(v, ok)
		})
		if !errors.Is(err, ring.ErrUnknownOutcome) || errors.Is(err, ring.ErrTooFew) {
			k.T.Errorf("got %v, want ErrUnknownOutcome and not ErrTooFew", err)
		}
	})
}

// TestUnseenChangeNeverTakesEffectLater: a change with an unknown outcome does not come through after somebody has
// looked and not found it, also where the key was not there before.
func TestUnseenChangeNeverTakesEffectLater(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "formed", "yes", ring.All)
		ctx, cancel := context.WithTimeout(k.T.Context(), 200*time.Millisecond)
		defer cancel()
		err := words.At(k.Node(1)).Change(ctx, "log", func(v *wrapperspb.StringValue, ok bool) (*wrapperspb.StringValue, ring.Action) {
			k.Split([]int{1}, []int{2, 3})
			return appendX(v, ok)
		})
		if !errors.Is(err, ring.ErrUnknownOutcome) {
			k.T.Fatalf("got %v, want ErrUnknownOutcome", err)
		}
		there := false
		if err := words.At(k.Node(2)).Change(k.T.Context(), "log", func(v *wrapperspb.StringValue, ok bool) (*wrapperspb.StringValue, ring.Action) {
			there = ok
			return v, ring.Keep
		}); err != nil || there {
			k.T.Fatalf("got %t, %v, want nothing", there, err)
		}
		k.HealAll()
		k.Settle()
		k.get(1, "log", "", ring.All)
	})
}
