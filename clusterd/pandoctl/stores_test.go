package main

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

func replicatedOn(s store.Store) clusterd.Service { return replicated.Host(replicated.StoredIn(s)) }

var storing = map[string]func(store.Store) clusterd.Service{"durable entities": durableOn, "the ring": ringOn, "replicated data": replicatedOn}

// usedBy returns the stores of three nodes that have run a service.
func usedBy(t *testing.T, service func(store.Store) clusterd.Service) (stores []store.Store) {
	runWithStores(t, 3, func(s store.Store) clusterd.Service { stores = append(stores, s); return service(s) }, func(c *terminal) {
		// Each write fails without its service.
		_ = ring.NewTable[*wrapperspb.StringValue]("words").At(c.Node(1)).Put(c.T.Context(), "a", wrapperspb.String("b"), ring.All)
		_ = replicated.NewMap[string]("words").At(c.Node(1)).Set("a", "b")
		time.Sleep(time.Second)
		for i := 1; i <= 3; i++ {
			c.Kill(i)
		}
	})
	return stores
}

func contents(s store.Store) (ops []store.Op) {
	_ = s.Range(nil, nil, func(k, v []byte) error { // memory does not fail
		ops = append(ops, store.Put(bytes.Clone(k), bytes.Clone(v)))
		return nil
	})
	return ops
}

func startWith(t *testing.T, services ...clusterd.Service) error {
	node, err := clusterd.Start(t.Context(), clusterd.Config{
		Name: "mixed", Listen: "127.0.0.1:0", FoundAlone: true, Services: services, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return err
	}
	return node.Close()
}

// Each service refuses the store of each other one, says whose it is, and leaves it unchanged.
func TestStoreOfAnotherService(t *testing.T) {
	t.Parallel()
	used, ctx := map[string][]store.Store{}, t.Context()
	for name, service := range storing {
		used[name] = usedBy(t, service)
	}
	restores := map[string]func(into, from []store.Store) error{ // replicated data is restored by the command only
		"durable entities": func(into, from []store.Store) error { return durable.Restore(ctx, into, from, nil) },
		"the ring": func(into, from []store.Store) error {
			b, err := ring.ReadBackup(ctx, from, nil)
			if err != nil {
				return err
			}
			return b.Restore(ctx, into, nil)
		},
	}
	for owner, first := range storing {
		for other, second := range storing {
			s, fresh, twice := used[owner][0].(*store.Memory), new(store.Memory), new(store.Memory)
			before := fmt.Sprint(contents(s))
			check := func(how string, err error, want string) {
				if same := fmt.Sprint(contents(s)) == before; !strings.Contains(fmt.Sprint(err), want) || !same {
					t.Errorf("store of %s for %s, %s: got %v, unchanged: %t; want %q", owner, other, how, err, same, want)
				}
			}
			restore, whose := restores[other], "belongs to "+owner
			if owner == other {
				if restore != nil {
					check("as two targets", restore([]store.Store{twice, twice}, used[other]), "store 2")
				}
				continue
			}
			check("alone", startWith(t, second(s)), whose)
			check("copied", startWith(t, second(s.Copy())), whose)
			check("shared", startWith(t, first(s), second(s)), whose)
			check("shared and new", startWith(t, first(fresh), second(fresh)), whose)
			check("then not shared", startWith(t, first(fresh)), "<nil>")
			if restore != nil {
				check("as source", restore([]store.Store{new(store.Memory)}, []store.Store{used[other][0], s}), whose)
				check("as target", restore([]store.Store{s}, used[other]), "not empty")
			}
		}
	}
}

// save makes the folder of a stopped node. Values whose keys begin with one of the letters get a wrong bit.
func save(t *testing.T, folder string, s store.Store, damaged string) {
	t.Helper()
	ops := contents(s)
	for _, op := range ops {
		if strings.Contains(damaged, string(op.Key[:1])) {
			op.Value[len(op.Value)-1] ^= 1
		}
	}
	into, err := datadir.Open(folder)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(into.Apply(ops, true), into.Close()); err != nil {
		t.Fatal(err)
	}
}

// A restore that may lose changes makes no folder unless that is accepted, and names the file at fault.
func TestRestoreFromFaultyCopies(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, service := range map[string]func(store.Store) clusterd.Service{"d": durableOn, "r": ringOn, "s": replicatedOn} {
		stores := usedBy(t, service)
		save(t, name+"1", stores[0], "")
		save(t, name+"2", stores[1], "rs")
		save(t, name+"3", usedBy(t, service)[0], "")
	}
	run(t, func(c *terminal) {
		for _, dry := range []string{" -dry-run", ""} {
			for _, one := range [][2]string{
				{"d1", "-accept-loss"}, {"r1", "-accept-loss"},
				{"d1 d2", "copy d2: "}, {"r1 r2", "copy r2: "}, {"s2", "copy s2: "},
				{"d1 d2", "restore from the other copies"}, {"r1 r2", "restore from the other copies"}, {"s2", "restore from the other copies"},
				{"d1 d3", "copies d1 and d3"}, {"r1 r3", "copies r1 and r3"},
			} {
				c.ends("restore x "+one[0]+dry, 1, one[1])
				if _, err := os.Stat("x"); err == nil {
					c.T.Errorf("%s: got a folder (%v)", one[0], os.RemoveAll("x"))
				}
			}
			c.ends("restore x d1 r1"+dry, 2, "d1 has durable entities, and r1 has the ring")
			c.ends("restore x s1 d1"+dry, 2, "s1 has replicated data, and d1 has durable entities")
			c.ends("restore r1 s1"+dry, 2, "refusing to overwrite")
			c.ends("restore y d1 -accept-loss"+dry, 0, "changes may be missing")
			c.ends("restore z r1 -accept-loss"+dry, 0, "changes may be missing")
		}
	})
}
