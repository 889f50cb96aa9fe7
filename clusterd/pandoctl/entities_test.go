package main

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

type shopMessage = *wrapperspb.StringValue

// shop is a cluster with one kind of each API. Node 1, which pandoctl asks, has no entity service at all.
type shop struct {
	*terminal
	release  chan struct{}
	repaired atomic.Bool
}

var (
	shopKinds  = []string{"cart", "wallet", "typed:order"}
	errSoldOut = entity.NewError("sold_out")

	shopOrders = entity.Define[wrapperspb.StringValue]("order", entity.KeepHistory(100))
	shopSet    = entity.NewCommand[string](shopOrders, "set")
	shopCharge = entity.NewTask[int, int](shopOrders, "charge")
	shopWasSet = entity.NewEvent[shopMessage](shopOrders, "was-set")
)

func (s *shop) obey(message string) error {
	switch {
	case message == "hang":
		<-s.release
	case message == "slow":
		time.Sleep(250 * time.Millisecond)
	case message == "panic":
		panic("boom")
	case message == "refuse" && !s.repaired.Load():
		return errSoldOut
	}
	return nil
}

type shopCart struct {
	shop *shop
	last string
}

func (c *shopCart) InspectState() any { return c.last }

func (c *shopCart) Receive(_ *actor.Context[shopMessage], m shopMessage) error {
	c.last = m.Value
	return c.shop.obey(m.Value)
}

type shopWallet struct {
	shop *shop
	last proto.Message
}

func (w *shopWallet) Apply(event proto.Message) error   { w.last = event; return nil }
func (w *shopWallet) Restore(state proto.Message) error { return w.Apply(state) }
func (w *shopWallet) Snapshot() (proto.Message, error)  { return w.last, nil }

func (w *shopWallet) Receive(c *durable.Context, m shopMessage) error {
	return errors.Join(w.shop.obey(m.Value), c.Persist(m), c.After(time.Hour, "remind", m))
}

func (s *shop) setOrder(c *entity.Context[wrapperspb.StringValue], message string) error {
	c.State.Value = message
	shopWasSet.Emit(c, c.State)
	shopSet.Every(c, "remind", time.Hour, "")
	switch message {
	case "charge":
		shopCharge.Start(c, "card", 1)
	case "hang later":
		shopSet.After(c, "hang", 0, "hang")
	case "send":
		shopSet.Send(c, "receiver", "refuse")
	}
	return s.obey(message)
}

func (s *shop) services() []clusterd.Service {
	wallets := durable.NewKind("wallet", func(string) durable.Behavior[shopMessage] { return &shopWallet{shop: s} })
	return []clusterd.Service{
		sharding.Host(actor.NewKind("cart", func(string) actor.Behavior[shopMessage] { return &shopCart{shop: s} })),
		entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: 4, Replicas: 2, Expect: 2}, wallets),
			shopSet.Handle(s.setOrder),
			shopCharge.Handle(
				func(a *entity.Attempt, _ int) (int, error) { <-a.Done(); return 0, a.Err() },
				func(*entity.Context[wrapperspb.StringValue], int, int, error) error { return nil },
			),
			entity.NewProjection("sales").Handle(entity.OnEvent(shopWasSet, func(_ *entity.Attempt, r entity.Record[shopMessage]) error {
				if r.Value.Value == "poison" {
					return errors.New("cannot project poison")
				}
				return nil
			})),
		),
	}
}

func runShop(t *testing.T, f func(s *shop)) {
	t.Helper()
	s := new(shop)
	node := func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		if i > 1 {
			cfg.Services = s.services()
		}
		return cfg
	}
	runAdmins(t, 3, node, func(int) admin.Config { return admin.Config{} }, func(c *terminal) {
		s.terminal, s.release = c, make(chan struct{})
		defer close(s.release)
		time.Sleep(15 * time.Second) // slots and primaries settle
		s.expect("status", 0)
		f(s)
	})
}

// send sends a message to the entity with this id in each kind, without waiting for it to be handled.
func (s *shop) send(id, message string, times int) {
	for range times {
		for _, kind := range shopKinds[:2] {
			actor.EntityRef[shopMessage](s.Node(2).System(), kind, id).Tell(wrapperspb.String(message))
		}
		go func() { _ = shopSet.Call(s.T.Context(), s.Node(2), id, message) }() // some are meant to fail
	}
	time.Sleep(time.Second)
}

// expect runs a command, and checks its result with checkOutput.
func (s *shop) expect(line string, wantCode int, patterns ...string) string {
	s.T.Helper()
	var out strings.Builder
	code, errs := s.do(s.T.Context(), &out, strings.Split(line, " ")...)
	text := out.String() + errs
	if err := checkOutput(line, text, code, wantCode, patterns); err != nil {
		s.T.Error(err)
	}
	return text
}

const withoutToken = " -token-file " + os.DevNull

func TestStuckEntitiesAreVisible(t *testing.T) {
	runShop(t, func(s *shop) {
		s.send("x", "before", 1)
		s.send("x", "hang", 1)
		s.send("x", "after", 30)
		s.expect("status", 0)
		time.Sleep(15 * time.Second)
		for _, kind := range shopKinds {
			s.expect("status", 1, "UNHEALTHY: .*"+kind+` has been in .* for 1\ds`, "!/x")
			s.expect("hot", 0, `(?s)DEEPEST.*`+kind+`/x +3[01] `)
			s.expect("entity "+kind+" x", 0, `waiting +3[01]\n`, `\(\*shop\).obey`)
			s.expect("entity "+kind+" x"+withoutToken, 0, `node +n[23]:1`, "!obey", "!before")
		}
		s.expect("stuck", 0, `cart/x.*\n(  .*\n)+.*shopCart`, `wallet/x.*blocks shard.*\n(  .*\n)+.*shopWallet`, `order/x.*\n(  .*\n)+.*setOrder`)
		s.expect("stuck"+withoutToken, 0, "stuck handlers: 3", "!/x|obey")
		s.expect("hot"+withoutToken, 1, "requires the node's token", "!/x")
		s.expect("entity wallet {x}neighbor"+withoutToken, 0, "!wallet/x")
		s.expect("entity wallet x", 0, `STATE\n  "before"`)
		s.expect("entity order x", 0, `STATE .*\n  "before"`, "was-set")
		s.expect("entity wallet {x}neighbor", 0, "wallet/x .* blocks shard")
		s.expect("types", 0, "wallet")
		s.expect("nodes", 1, `n[23]:1 +\d+ +[69]\d `)

		for range shopKinds {
			s.release <- struct{}{}
		}
		time.Sleep(time.Second)
		s.expect("status", 0)
		s.expect("hot", 0, "!STUCK", "!DEEPEST")
	})
}

func TestMoveFreesABlockedShard(t *testing.T) {
	runShop(t, func(s *shop) {
		s.send("x", "hang", 1)
		s.send("{x}neighbor", "delayed", 1)
		time.Sleep(15 * time.Second)
		remedy := regexp.MustCompile(`move \d+ `).FindString(s.expect("status", 1))
		other := "n2:1"
		if strings.Contains(s.expect("entity wallet {x}neighbor", 0, "no stored state"), other) {
			other = "n3:1"
		}
		s.expect(remedy+other, 0)
		time.Sleep(3 * time.Second)
		s.expect("entity wallet {x}neighbor", 0, `STATE\n  "delayed"`)
		s.expect("status", 1, "wallet has been", "!blocks shard")
	})
}

func TestHotEntitiesAndMethods(t *testing.T) {
	runShop(t, func(s *shop) {
		s.send("hot", "a", 40)
		s.send("tired", "slow", 1)
		s.send("broken", "panic", 1)
		s.send("broken", "refuse", 1)
		s.expect("hot", 0, `BUSIEST.*\n(\S+/hot .*\n){3}`, `MOST TIME.*\n(\S+/tired +[\d.]+% .*\n){3}`, `SLOWEST.*\n(\S+/tired +250ms .*\n){3}`)
		s.expect("methods", 0, `cart +google.protobuf.StringValue +43 +\S+ +0 +2 .* 250ms`,
			`wallet +google.protobuf.StringValue +43 +\S+ +1 +1 .* 250ms`, `order +set +43 +\S+ +1 +1 .* 250ms`)

		s.Split([]int{1, 2}, []int{3})
		s.expect("hot", 0, "incomplete: n3:1")
		s.expect("types", 1, "shards could not be read")
		time.Sleep(5 * time.Second)
		s.expect("history", 0, "n3:1 is unreachable", `n2:1 +\d+ +\d+%`)
	})
}

func TestEntityLookup(t *testing.T) {
	profile := filepath.Join(t.TempDir(), "heap.pprof")
	runShop(t, func(s *shop) {
		const odd = "a/\x1b[2J\n&=%"
		s.send(odd, "charge", 1)
		s.send("large", strings.Repeat("é", 50_000), 1)
		for _, kind := range shopKinds {
			s.expect("entity "+kind+" "+odd, 0, `STATE.*\n  "charge"`, "!\x1b")
			s.expect("entity "+kind+" large", 0, "34466 more bytes")
			s.expect("entity "+kind+" unused", 0, "is not running|has no stored state")
		}
		s.expect("hot", 0, "!unused", "!\x1b")
		s.expect("entity wallet "+odd, 0, `remind +google.protobuf.StringValue`, `1 +- +google.protobuf.StringValue +"charge"`)
		s.expect("entity order "+odd, 0, `remind +set .* every 1h`, `card +charge +running`, `was-set +"charge"`)
		s.expect("entity orders x", 1, `unknown kind "orders".*typed:order`)
		s.expect("entity order "+strings.Repeat("x", 513), 1, "1 to 512 bytes")
		s.expect("types", 0, `order +method charge +known`, `order +version 1 +known`, `wallet +message google.protobuf.StringValue +known`)

		s.expect("profile heap "+profile+withoutToken, 1, "requires the node's token")
		s.expect("profile heaps "+profile, 1, "unknown profile")
		s.expect("profile heap "+profile, 0)
		s.expect("profile heap "+profile, 2, "already exists")
	})
}

func TestParkedSendsAreRetriedAndDiscarded(t *testing.T) {
	t.Parallel()
	runShop(t, func(s *shop) {
		for i := range 105 { // more than one page
			if err := shopSet.Call(s.T.Context(), s.Node(2), fmt.Sprint(i), "send"); err != nil {
				s.T.Fatal(err)
			}
		}
		time.Sleep(3 * time.Second)
		s.expect("status", 1, "pandoctl parked")
		s.expect("parked"+withoutToken, 1, "requires the node's token")
		s.expect("parked cart", 0, "no parked sends")
		id := strings.Fields(s.expect("parked order", 0, "order/receiver", `"refuse"`, "sold", "oldest of 105"))[1]
		s.expect("discard "+id+" -dry-run", 0, "would do")
		s.expect("discard "+id, 0, "is deleted")
		s.expect("retry "+id, 1, "no send with the id")
		s.expect("discard all -dry-run", 0, "would do: discard 104")
		s.expect("retry all", 0, "104 parked") // each fails again
		time.Sleep(3 * time.Second)
		s.repaired.Store(true)
		s.expect("retry all order", 0, "104 parked")
		time.Sleep(3 * time.Second)
		s.expect("status", 0)
		s.expect("entity order receiver", 0, `STATE.*\n  "refuse"`, "newest 50 events")
		s.expect("history -admin n2:1"+withoutToken, 0, "began to record", "discard: ", "retry: ", "!receiver")
	})
}

func TestListingsFailWithoutAnyHost(t *testing.T) {
	runShop(t, func(s *shop) {
		s.Split([]int{1}, []int{2, 3})
		time.Sleep(5 * time.Second)
		for _, line := range []string{"types", "retry all", "discard all -dry-run"} {
			s.expect(line, 1, "shards could not be read")
		}
	})
}

func TestDeeplyNestedStateIsNotIndented(t *testing.T) {
	state := strings.Repeat("[", 2000) + strings.Repeat("]", 2000)
	var out strings.Builder
	printContents(&out, &inspect.Contents{State: &inspect.Value{Text: state}})
	if !strings.Contains(out.String(), state) {
		t.Errorf("got %d bytes for a state of %d", out.Len(), len(state))
	}
}

func TestProjectionLagAndDrop(t *testing.T) {
	runShop(t, func(s *shop) {
		s.expect("projections", 0, `sales +0 +0s +running`)
		s.send("x", "poison", 3)
		time.Sleep(5 * time.Second)
		s.expect("projections", 1, `sales +3 +[56]\S*s +stopped: .*poison`)
		s.expect("projections -o json"+withoutToken, 1, "stopped", "!poison")
		s.expect("drop-projection sale -dry-run", 1, "no projection named")
		s.expect("drop-projection sales -dry-run", 0, "backlog of 3")
		s.expect("drop-projection sales", 0)
		s.expect("projections", 0, `sales +0 .*dropped`)
		s.expect("history -admin n2:1", 0, "drop-projection: the projection sales")
	})
}
