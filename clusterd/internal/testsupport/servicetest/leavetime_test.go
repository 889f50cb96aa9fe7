package servicetest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

var quiet = slog.New(slog.DiscardHandler)

// tally adds a positive message to its sum, and replies with the sum. It leaves a negative one
// unanswered, like a long poll.
type tally struct {
	sharding.Movable[tallyState]
	stopTime time.Duration
	padding  int
}

type tallyState struct {
	Sum     int
	Padding string
}

func (b *tally) Receive(c *actor.Context[int], m int) error {
	if m >= 0 {
		b.State = tallyState{b.State.Sum + m, strings.Repeat("x", b.padding)}
		c.Reply(b.State.Sum)
	}
	return nil
}

func (b *tally) Stopped(*actor.Context[int], error) { time.Sleep(b.stopTime) }

// tallies returns a kind whose entities need stopTime to stop, and have states of about padding bytes.
func tallies(stopTime time.Duration, padding int) actor.Kind[int] {
	return actor.NewKind("tally", func(string) actor.Behavior[int] { return &tally{stopTime: stopTime, padding: padding} })
}

func addTo(k *clustertest.Kit, via int, id string, n int) int {
	k.T.Helper()
	sum, err := actor.Ask[int](k.T.Context(), actor.EntityRef[int](k.Node(via).System(), "tally", id).With(n).Within(5*time.Second))
	if err != nil {
		k.T.Fatal(err)
	}
	return sum
}

func idsOn(k *clustertest.Kit, node int, kind string, n int) (ids []string) {
	for i := 0; len(ids) < n; i++ {
		if id := fmt.Sprint(i); sharding.Home(k.Node(node), kind, id) == k.Address(node) {
			ids = append(ids, id)
		}
	}
	return ids
}

// startTallies starts n tallies on a node. The returned function checks through another that all have their state.
func startTallies(k *clustertest.Kit, home, n int) (checkVia func(node int)) {
	ids := idsOn(k, home, "tally", n)
	for _, id := range ids {
		addTo(k, home, id, 1)
	}
	return func(node int) {
		k.T.Helper()
		lost := 0
		for _, id := range ids {
			if addTo(k, node, id, 0) != 1 {
				lost++
			}
		}
		if lost > 0 {
			k.T.Errorf("%d of %d states are lost", lost, n)
		}
	}
}

func connectTo(k *clustertest.Kit, gateway int) *client.Client {
	_, dial := k.ClientNetwork("outside:1")
	c, err := client.Connect(k.T.Context(), client.Config{Name: "test", Nodes: []string{k.Address(gateway)}, Transport: remote.Config{Dial: dial, Logger: quiet}})
	if err != nil {
		k.T.Fatal(err)
	}
	return c
}

// longPoll keeps an ask of a client open through a gateway, to a tally on another node.
func longPoll(k *clustertest.Kit, gateway, home int) (end func()) {
	c := connectTo(k, gateway)
	ctx, cancel := context.WithCancel(k.T.Context())
	actor.AskFuture[int](ctx, actor.EntityRef[int](c.System(), "tally", idsOn(k, home, "tally", 1)[0]).With(-1))
	time.Sleep(time.Second)
	return func() { cancel(); _ = c.Close() }
}

// longRequest keeps a request open at an HTTP server that the node shuts down as package app does.
func longRequest(k *clustertest.Kit, node int) (end func()) {
	listener, dial := k.ClientNetwork("web:80")
	server := &http.Server{Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })}
	k.Node(node).OnLeave(clusterd.HandedOver, "http", server.Shutdown)
	web := http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, address string) (net.Conn, error) { return dial(ctx, address) }}}
	var running sync.WaitGroup
	running.Go(func() { _ = server.Serve(listener) })
	running.Go(func() { _, _ = web.Get("http://web:80/") }) // it ends with the server
	return func() { _ = server.Close(); running.Wait() }
}

// useAllTime adds a hook that returns when its context ends, and reports how long it has had.
func useAllTime(n *clusterd.Node, p clusterd.Phase) <-chan time.Duration {
	had := make(chan time.Duration, 1)
	n.OnLeave(p, "slow", func(ctx context.Context) error {
		began := time.Now()
		<-ctx.Done()
		had <- time.Since(began)
		return nil
	})
	return had
}

// tellOverSlowLink keeps telling a plain actor on a peer whose link has the given delay in each direction.
func tellOverSlowLink(k *clustertest.Kit, from, peer int, delay time.Duration, size int) (stop func()) {
	to := spawnFor(k, peer, from, "", func(*actor.Context[[]byte], []byte) {})
	k.Slow(from, peer, delay)
	ctx, cancel := context.WithCancel(k.T.Context())
	var sender sync.WaitGroup
	sender.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			to.Tell(make([]byte, size))
		}
	})
	time.Sleep(3 * time.Second)
	return func() { cancel(); sender.Wait() }
}

var (
	exports   = entity.Define[string]("export")
	runExport = entity.NewCommand[entity.None](exports, "run")
	upload    = entity.NewTask[entity.None, entity.None](exports, "upload")
)

// hostEndlessTasks hosts typed entities whose tasks run until they are canceled.
func hostEndlessTasks() clusterd.Service {
	return entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: 4, Replicas: 2}),
		runExport.Handle(func(c *entity.Context[string], none entity.None) error {
			upload.Start(c, "upload", none)
			return nil
		}),
		upload.Handle(func(a *entity.Attempt, none entity.None) (entity.None, error) {
			<-a.Done()
			return none, a.Err()
		}, func(*entity.Context[string], entity.None, entity.None, error) error { return nil }, entity.AttemptTimeout(time.Hour)))
}

// Node 1 is the older of two voters, so the other has no quorum if it stops without being removed. The slow
// peer, to which its send queue never empties, is that voter or a third member without a vote.
func TestLeaveSucceedsIfEveryWaitUsesItsWholeTime(t *testing.T) {
	const ofClusterd, ofApp = 10 * time.Second, time.Minute
	for _, tt := range []struct {
		timeout  time.Duration
		slowPeer int
		delay    time.Duration
	}{
		{ofClusterd, 2, 50 * time.Millisecond}, {ofClusterd, 2, 100 * time.Millisecond}, {ofClusterd, 3, 100 * time.Millisecond},
		{ofApp, 2, 200 * time.Millisecond}, {ofApp, 3, 400 * time.Millisecond},
	} {
		timeout := tt.timeout
		t.Run(fmt.Sprint(tt), func(t *testing.T) {
			clustertest.Run(t, tt.slowPeer, func(i int) clusterd.Config {
				cfg := clusterd.Config{Logger: quiet, LeaveTimeout: timeout, FinalizeUpgrades: true, Services: []clusterd.Service{pubsub.Host()}}
				if cfg.NonVoting = i == 3; i < 3 {
					cfg.Services = append(cfg.Services, hostEndlessTasks(), sharding.Host(tallies(timeout/10, 0)), client.Gateway())
				}
				return cfg
			}, func(k *clustertest.Kit) {
				k.T.Cleanup(func() { time.Sleep(time.Minute) }) // for actors that are slow to stop
				leaver := k.Node(1)
				k.Slow(1, 2, 2*time.Millisecond)
				time.Sleep(5 * time.Second)
				checkTallies := startTallies(k, 1, 500)
				for id := range 20 {
					if err := runExport.Call(k.T.Context(), leaver, fmt.Sprint(id), entity.None{}); err != nil {
						k.T.Fatal(err)
					}
				}
				subscriber, err := actor.Spawn(leaver.System(), "", func() actor.Behavior[int] { return &tally{stopTime: time.Minute} })
				if err := errors.Join(err, ticks.Subscribe(leaver, subscriber)); err != nil {
					k.T.Fatal(err)
				}
				defer longPoll(k, 1, 2)()
				defer longRequest(k, 1)()
				defer tellOverSlowLink(k, 1, tt.slowPeer, tt.delay, 64<<10)()
				useAllTime(leaver, clusterd.BeforeLeave)
				afterLeave := useAllTime(leaver, clusterd.AfterLeave)

				began := time.Now()
				if err := leaver.Close(); err != leaver.Err() {
					k.T.Errorf("the leave timed out after %v: %v", time.Since(began), err)
				}
				if err := leaver.Err(); !strings.Contains(fmt.Sprint(err), "its time has run out") {
					k.T.Errorf("got %v, want an error for the subscriber's Stopped", err)
				}
				if took := time.Since(began); took < timeout*9/10 || took > timeout+5*time.Second {
					k.T.Errorf("the leave took %v, want nearly all its time, and at most 5s for the actors to stop", took)
				}
				if len(afterLeave) == 0 {
					k.T.Error("the AfterLeave hooks did not run")
				}
				if time.Sleep(time.Minute); !k.Node(2).MayAct() {
					k.T.Fatal("the other voter has lost its quorum")
				}
				checkTallies(2)
			})
		})
	}
}

func TestHooksKeepTheirTimeUnlessTheLeaveWouldFail(t *testing.T) {
	const s = time.Second
	for _, tt := range []struct {
		name                 string
		timeout, stop        time.Duration
		longPoll, noDeadline bool
		least, most          time.Duration // the time of the HandedOver hooks
	}{
		{"long poll", 10 * s, s / 2, true, false, 5 * s, 5 * s},
		{"long poll and a slow stop", 60 * s, 36 * s, true, false, 20 * s, 22 * s},
		{"enough time is left", 10 * s, 3500 * time.Millisecond, false, false, 5 * s, 5 * s},
		{"enough time is left with app", 60 * s, 27 * s, false, false, 30 * s, 30 * s},
		{"slow stop", 10 * s, 6 * s, false, false, 2500 * time.Millisecond, 3 * s},
		{"hardly any time is left", 10 * s, 9200 * time.Millisecond, false, false, s / 10, s / 4},
		{"the others wait no longer than LeaveTimeout", 60 * s, 40 * s, false, true, 16 * s, 18 * s},
	} {
		t.Run(tt.name, func(t *testing.T) {
			clustertest.Run(t, 2, func(int) clusterd.Config {
				return clusterd.Config{Logger: quiet, LeaveTimeout: tt.timeout, Services: []clusterd.Service{sharding.Host(tallies(tt.stop, 0)), client.Gateway()}}
			}, func(k *clustertest.Kit) {
				k.T.Cleanup(func() { time.Sleep(tt.stop) })
				time.Sleep(3 * time.Second)
				checkTallies := startTallies(k, 1, 1)
				if tt.longPoll {
					defer longPoll(k, 1, 2)()
				}
				hook, leave := useAllTime(k.Node(1), clusterd.HandedOver), k.Node(1).Close
				if tt.noDeadline {
					leave = func() error { return k.Node(1).Leave(context.Background()) }
				}
				if err := errors.Join(leave(), k.Node(1).Err()); err != nil {
					k.T.Fatal(err)
				}
				if had := <-hook; had < tt.least || had > tt.most {
					k.T.Errorf("the hook had %v, want %v to %v", had, tt.least, tt.most)
				}
				time.Sleep(time.Minute)
				checkTallies(2)
			})
		})
	}
}

// The entities send nothing. Only a plain actor's tells cross the slow link, but each batch waits for them.
func TestLeaveBesideASlowPeerLosesNoState(t *testing.T) {
	for _, tt := range []struct {
		name                     string
		moves, entities, padding int
		delay                    time.Duration
		slowHook                 bool
		within                   time.Duration
	}{
		{"fixed limit", 64, 10_000, 0, 100 * time.Millisecond, false, 4 * time.Second},
		{"large states and a slow hook", 0, 2000, 10_000, 400 * time.Millisecond, true, 10*time.Second + 800*time.Millisecond}, // the deadline, and a round trip to close the slow link
	} {
		t.Run(tt.name, func(t *testing.T) {
			clustertest.Run(t, 4, func(i int) clusterd.Config {
				if i == 4 {
					return clusterd.Config{Logger: quiet, Services: []clusterd.Service{sharding.Proxy()}}
				}
				return clusterd.Config{Logger: quiet, Services: []clusterd.Service{sharding.Host(tallies(0, tt.padding)), sharding.Settings{Moves: tt.moves}}}
			}, func(k *clustertest.Kit) {
				time.Sleep(3 * time.Second)
				checkTallies := startTallies(k, 3, tt.entities)
				if tt.slowHook {
					useAllTime(k.Node(3), clusterd.BeforeLeave)
				}
				stop := tellOverSlowLink(k, 3, 4, tt.delay, 1)
				began := time.Now()
				err := k.Node(3).Close()
				if tt.slowHook && fmt.Sprint(err) == "clusterd: leave: unsent messages may be lost" {
					err = nil // the deadline may pass while the endless tells are on the slow link
				}
				if err != nil || time.Since(began) > tt.within {
					k.T.Errorf("Close returned %v after %v, want nil within %v", err, time.Since(began), tt.within)
				}
				stop()
				k.Settle()
				time.Sleep(2 * time.Second)
				checkTallies(1)
			})
		})
	}
}

// The entity's successor knows nothing of these polls, so their callers must learn that they need to poll again.
func TestGatewayDoesNotWaitForPollsThatItsEntitiesLeftBehind(t *testing.T) {
	keeper := statefulKind("keeper", func(c *actor.Context[int], _ *int, _ int) { c.Replier() })
	clustertest.Run(t, 2, new(warnings).nodes(sharding.Host(keeper)), func(k *clustertest.Kit) {
		c := connectTo(k, 1)
		defer c.Close()
		time.Sleep(3 * time.Second)
		id := idsOn(k, 1, "keeper", 1)[0]
		var callers sync.WaitGroup
		defer callers.Wait()
		for _, sys := range []*actor.System{c.System(), k.Node(2).System()} {
			callers.Go(func() {
				if _, err := actor.Ask[int](k.T.Context(), keeper.Ref(sys, id).With(0).Within(2*time.Second)); !errors.Is(err, actor.ErrNodeRemoved) {
					k.T.Errorf("%s got %v, want ErrNodeRemoved", sys.Address(), err)
				}
			})
		}
		time.Sleep(time.Second)
		began := time.Now()
		if closeNode(k, 1); time.Since(began) > 900*time.Millisecond {
			k.T.Errorf("the leave took %v", time.Since(began))
		}
	})
}
