package overloadtest

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

// filesVariable makes the test binary run a node, and holds its limit on open files.
const filesVariable = "OVERLOADTEST_FILES"

func TestMain(m *testing.M) {
	if address := os.Getenv(pageNodeVariable); address != "" {
		runPageNode(address)
		return
	}
	files, err := strconv.ParseUint(os.Getenv(filesVariable), 10, 64)
	if err != nil {
		os.Exit(m.Run())
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: files, Max: files}); err != nil {
		log.Fatal(err)
	}
	log.Fatal(app.Config{
		Name:     "overload",
		Handlers: []entity.Handler{fill.Handle(func(c *entity.Context[doc], n int) error { c.State.Text = strings.Repeat("x", n); return nil })},
		Cluster:  clusterd.Config{Services: []clusterd.Service{sharding.Host(counters), pubsub.Host()}},
		HTTP:     func(via entity.Caller) (http.Handler, error) { return routes(via.(*clusterd.Node)), nil },
	}.Run(context.Background()))
}

type doc struct{ Text string }

var (
	fill     = entity.NewCommand[int](entity.Define[doc]("doc"), "fill")
	counters = actor.NewKind("counter", func(string) actor.Behavior[string] { return new(counter) })
	images   = pubsub.NewTopic[string]("images")
)

// counter counts its messages. Large ones are slow, until the file "hurry" exists.
type counter struct{ sharding.Movable[int] }

func (b *counter) Receive(c *actor.Context[string], m string) error {
	switch {
	case m == "get":
		c.Reply(b.State)
		return nil
	case m == "page":
		c.Reply(strings.Repeat("x", 200<<10))
		return nil
	case m == "stop":
		c.Stop()
	case len(m) > 1000:
		if _, err := os.Stat("hurry"); err != nil {
			time.Sleep(200 * time.Millisecond)
		}
	}
	b.State++
	return nil
}

// routes respond with a number, or with status 503 and an error.
func routes(node *clusterd.Node) http.Handler {
	mux := http.NewServeMux()
	handle := func(name string, f func(ctx context.Context, id string, n int) (int, error)) {
		mux.HandleFunc("/"+name+"/{id}/{n}", func(w http.ResponseWriter, r *http.Request) {
			n, _ := strconv.Atoi(r.PathValue("n"))
			if result, err := f(r.Context(), r.PathValue("id"), n); err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
			} else {
				fmt.Fprint(w, result)
			}
		})
	}
	ref := func(id string) actor.Ref[string] { return sharding.Ref(node, counters, id) }
	isHere := func(id string) bool { return sharding.Home(node, counters.Name, id) == node.System().Address() }
	// each calls f with those of n IDs that this node hosts.
	each := func(prefix string, n int, f func(id string)) {
		for i := range n {
			if id := prefix + strconv.Itoa(i); isHere(id) {
				f(id)
			}
		}
	}
	handle("fill", func(ctx context.Context, id string, n int) (int, error) { return n, fill.Call(ctx, node, id, n) })
	handle("get", func(ctx context.Context, id string, _ int) (int, error) {
		return actor.Ask[int](ctx, ref(id).With("get"))
	})
	handle("find", func(_ context.Context, prefix string, n int) (found int, _ error) {
		for !isHere(prefix+strconv.Itoa(found)) && found < n {
			found++
		}
		return found, nil
	})
	handle("large", func(_ context.Context, id string, n int) (int, error) {
		ref(id).Tell(strings.Repeat("x", n))
		return n, nil
	})
	handle("small", func(_ context.Context, id string, n int) (int, error) {
		for i := range n {
			ref(id).Tell(strconv.Itoa(i))
		}
		return n, nil
	})
	handle("subscribe", func(_ context.Context, name string, _ int) (int, error) {
		slow, err := actor.Spawn(node.System(), name, func() actor.Behavior[string] { return new(counter) })
		if err != nil {
			return 0, err
		}
		return 0, images.Subscribe(node, slow)
	})
	handle("publish", func(_ context.Context, _ string, n int) (int, error) {
		if err := images.Publish(node, strings.Repeat("x", n)); !errors.Is(err, actor.ErrMailboxFull) {
			return n, err
		}
		return 0, nil // a flood may fill the send queue
	})
	// receiver returns the subscriber of images for the ID "actor", and otherwise an entity.
	receiver := func(id string) actor.Ref[string] {
		if id != "actor" {
			return ref(id)
		}
		for m := range images.Members(node) {
			return m.Ref
		}
		return actor.Ref[string]{}
	}
	handle("count", func(ctx context.Context, id string, _ int) (int, error) {
		return actor.Ask[int](ctx, receiver(id).With("get"))
	})
	for name, size := range map[string]int{"burst-small": 200, "burst-large": 10 << 10} {
		handle(name, func(_ context.Context, id string, n int) (int, error) {
			to, m := receiver(id), strings.Repeat("x", size)
			for range n {
				to.Tell(m)
			}
			return n, nil
		})
	}
	handle("burst-publish", func(_ context.Context, _ string, n int) (published int, err error) {
		for m := strings.Repeat("x", 10<<10); published < n && err == nil; published++ {
			err = images.Publish(node, m)
		}
		return published, err
	})
	handle("burst-ask", func(ctx context.Context, id string, n int) (int, error) {
		var asks sync.WaitGroup
		var replies atomic.Int64
		for range n {
			asks.Go(func() {
				if _, err := actor.Ask[string](ctx, receiver(id).With("page").Within(time.Minute)); err == nil {
					replies.Add(1)
				}
			})
		}
		asks.Wait()
		return int(replies.Load()), nil
	})
	handle("start", func(ctx context.Context, prefix string, n int) (started int, _ error) {
		each(prefix, n, func(id string) {
			if _, err := actor.Ask[int](ctx, ref(id).With("get")); err == nil {
				started++
			}
		})
		return started, nil
	})
	handle("stop", func(_ context.Context, prefix string, _ int) (int, error) {
		for id := range sharding.IDs(node, counters.Name) {
			if strings.HasPrefix(id, prefix) {
				ref(id).Tell("stop")
			}
		}
		return 0, nil
	})
	handle("dropped", func(context.Context, string, int) (int, error) {
		return int(node.System().DeadLetters().MailboxFull), nil
	})
	handle("heap", func(context.Context, string, int) (int, error) {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc >> 20), nil
	})
	handle("leak", func(_ context.Context, _ string, seconds int) (leaked int, _ error) {
		for ; ; leaked++ {
			f, err := os.Open(os.DevNull)
			if err != nil {
				return leaked, nil
			}
			time.AfterFunc(time.Duration(seconds)*time.Second, func() { f.Close() })
		}
	})
	return mux
}
