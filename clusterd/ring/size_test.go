package ring_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

var keysFlag = flag.Int("keys", 2000, "how many keys of 1 KiB TestSystemManyKeys writes")

// TestSystemManyKeys writes more than a node may keep in memory, starts it again on the same
// directory, and reads some. With -v and -keys it tells what that takes.
func TestSystemManyKeys(t *testing.T) {
	longtest.Only(t)
	dir, value := t.TempDir(), strings.Repeat("x", 1000)
	var data datadir.Store
	start := func() *clusterd.Node {
		began := time.Now()
		var err error
		if data, err = datadir.Open(dir); err != nil {
			t.Fatal(err)
		}
		node, err := clusterd.Start(t.Context(), clusterd.Config{
			Name: "size", Listen: "127.0.0.1:0", FoundAlone: true,
			Services: []clusterd.Service{ring.Host(ring.Config{Store: data, Replicas: 1, Cache: 16 << 20})},
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := node.Ready(t.Context()); err != nil {
			t.Fatal(err)
		}
		t.Logf("started after %v", time.Since(began).Round(time.Millisecond))
		return node
	}
	each := func(what string, n int, f func(i int) error) {
		began, errs := time.Now(), make(chan error, 64)
		var users sync.WaitGroup
		for u := range 64 {
			users.Go(func() {
				for i := u; i < n; i += 64 {
					if err := f(i); err != nil {
						errs <- fmt.Errorf("%s %d: %w", what, i, err)
						return
					}
				}
			})
		}
		users.Wait()
		select {
		case err := <-errs:
			t.Fatal(err)
		default:
		}
		var mem runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&mem)
		space, err := data.Space()
		if err != nil {
			t.Fatal(err)
		}
		took := time.Since(began)
		t.Logf("%s %d: %v, %.0f a second, heap %d MiB, store %d MiB", what, n, took.Round(time.Millisecond),
			float64(n)/took.Seconds(), mem.HeapAlloc>>20, space.Used>>20)
	}

	node := start()
	each("wrote", *keysFlag, func(i int) error {
		return words.At(node).Put(t.Context(), fmt.Sprint("key", i), wrapperspb.String(value))
	})
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	node = start()
	each("read", min(*keysFlag, 100_000), func(int) error {
		key := fmt.Sprint("key", rand.IntN(*keysFlag))
		v, ok, err := words.At(node).Get(t.Context(), key)
		if err == nil && (!ok || v.Value != value) {
			err = fmt.Errorf("%s is not what was written", key)
		}
		return err
	})
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
}
