package replicated_test

import (
	"context"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"
	"weak"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/replicated"
)

// TestNamesAreForgotten: a program may have a set and a map for each room or session.
func TestNamesAreForgotten(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		n := k.Node(1)
		for i := range 100 {
			set, m := replicated.NewSet(fmt.Sprint(i)).At(n), replicated.NewMap[string](fmt.Sprint(i)).At(n)
			must(k, set.Add("ada"))
			must(k, m.Set("ada", "here"))
			for range m.Changes(context.Background()) {
				break
			}
			must(k, set.Remove("ada"))
			must(k, m.Delete("ada"))
		}
		tables.Of(n).Read(func(*gossipstore.Machine) {
			for _, field := range []string{"views", "watchers"} {
				if got := keysIn(tables.Of(n), field); got > 2 {
					k.T.Errorf("got %d %s, want one for sets and one for maps", got, field)
				}
			}
		})
	})
}

// TestCountersThatAreOnlyRead leave nothing behind, as where a request names the page whose
// visits it wants to know. One that is counted later is seen by who has it already.
func TestCountersThatAreOnlyRead(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		n := k.Node(1)
		var last replicated.CounterAt
		for i := range 100 {
			if last = replicated.NewCounter(fmt.Sprint(i)).At(n); last.Value() != 0 {
				k.T.Errorf("counter %d: got %d, want 0", i, last.Value())
			}
		}
		tables.Of(n).Read(func(*gossipstore.Machine) {
			for _, field := range []string{"views", "watchers"} {
				if got := keysIn(tables.Of(n), field); got > 0 {
					k.T.Errorf("got %d %s, want none", got, field)
				}
			}
		})
		must(k, replicated.NewCounter("99").At(k.Node(2)).Add(2))
		k.Eventually("node 1 has what node 2 has counted", func() bool { return last.Value() == 2 })
		if must(k, last.Add(3)); last.Value() != 5 {
			k.T.Errorf("got %d, want 5", last.Value())
		}
	})
}

// TestSetsThatAreReadLate: a node that has used no set so far finds each with its own elements.
func TestSetsThatAreReadLate(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		sets := []string{"", "a", "a/b"}
		for _, name := range sets {
			must(k, replicated.NewSet(name).At(k.Node(1)).Add("in "+name))
		}
		k.Eventually("node 2 has the rows", func() bool {
			s, err := replicated.StatsOf(k.Node(2))
			return err == nil && s.Keys == len(sets)
		})
		for _, name := range sets {
			if got := slices.Collect(replicated.NewSet(name).At(k.Node(2)).All()); !slices.Equal(got, []string{"in " + name}) {
				k.T.Errorf("set %q: got %q, want its one element", name, got)
			}
		}
	})
}

// TestTombstonesOfANodeAlone go too, though it compares its tables with nobody.
func TestTombstonesOfANodeAlone(t *testing.T) {
	alone := func(int) clusterd.Config {
		return clusterd.Config{Seeds: []string{"n1:1"}, Services: []clusterd.Service{replicated.Host()}}
	}
	clustertest.Run(t, 1, crowded(alone), func(k *clustertest.Kit) {
		m := names.At(k.Node(1))
		for i := range 60 {
			must(k, m.Set(fmt.Sprint(i), "value"))
			must(k, m.Delete(fmt.Sprint(i)))
			time.Sleep(time.Minute)
		}
		if s, _ := replicated.StatsOf(k.Node(1)); s.Keys != 10 {
			k.T.Errorf("got %d tombstones, want those of the last 10 minutes", s.Keys)
		}
	})
}

// TestValuesThatWereReadAreFreed once they are replaced, also by a copy after a long cut.
func TestValuesThatWereReadAreFreed(t *testing.T) {
	highest := replicated.NewMerged("highest", func(a, b *wrapperspb.Int64Value) *wrapperspb.Int64Value {
		return wrapperspb.Int64(max(a.Value, b.Value))
	})
	cfg := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(highest)}}
	}
	for name, c := range map[string]struct {
		of  replicated.Map[*wrapperspb.Int64Value]
		cut bool
	}{"map": {limits, false}, "merged": {highest, false}, "cut": {limits, true}} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, crowded(cfg), func(k *clustertest.Kit) {
				healthy(k, 3)
				m := c.of.At(k.Node(3))
				must(k, m.SetAt(k.T.Context(), replicated.All, "key", wrapperspb.Int64(1)))
				v, _ := m.Get("key")
				read := weak.Make(v)
				if c.cut {
					k.Split([]int{1, 2}, []int{3})
					time.Sleep(12 * time.Minute)
					k.HealAll()
					k.Settle()
					healthy(k, 3)
				}
				must(k, m.SetAt(k.T.Context(), replicated.All, "key", wrapperspb.Int64(2)))
				if runtime.GC(); read.Value() != nil {
					k.T.Error("the former value is still held")
				}
			})
		})
	}
}

// keysIn counts the keys of a map or a sync.Map that is a field of the tables.
func keysIn(t *tables.Tables, field string) (n int) {
	v := reflect.ValueOf(t).Elem().FieldByName(field)
	if v.Kind() == reflect.Map {
		return v.Len()
	}
	for range (*sync.Map)(v.Addr().UnsafePointer()).Range {
		n++
	}
	return n
}
