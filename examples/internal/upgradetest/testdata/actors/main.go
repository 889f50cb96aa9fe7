// Actors keeps a cluster of plain actors busy. The tests build it against the release and against the present
// version. Package app configures it from the environment, without a store.
//
//	actors node         runs a node until its input ends
//	actors client NAME  sends messages until its input ends
//
// For each line of input, the client checks the states of all its entities and prints the number of its
// deposits. It exits if an ask or a check fails.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/examples/internal/version"
	"github.com/pando-go/pando/remote"
)

const (
	busyAccounts = 12 // per client
	idleAccounts = 36 // these get no deposits after the first check, so they move with empty mailboxes
	depositPause = 20 * time.Millisecond
	patience     = time.Minute
)

type (
	// open gives an account the refs and the profile that it keeps. The reply is true.
	open struct {
		Mirror  actor.Ref[any]
		Clerks  map[string]actor.Ref[any]
		Profile profile
	}
	// deposit adds an amount to an account, which passes it on to its mirror and to Copy. The reply is the
	// number of deposits.
	deposit struct {
		Cents int64
		Copy  actor.Ref[any]
	}
	// visit is forwarded to one of the account's clerks, which replies with its address.
	visit struct{ Address string }
	// read asks for the state.
	read struct{}

	state struct {
		open
		Deposits []int64
	}
)

var (
	_ = remote.RegisterType[open]("actors.Open")
	_ = remote.RegisterType[deposit]("actors.Deposit")
	_ = remote.RegisterType[visit]("actors.Visit")
	_ = remote.RegisterType[read]("actors.Read")
	_ = remote.RegisterType[state]("actors.State")
)

type account struct{ sharding.Movable[state] }

var accounts = actor.NewKind("account", func(string) actor.Behavior[any] { return new(account) })

func (a *account) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case open:
		a.State.open = m
		c.Reply(true)
	case deposit:
		a.State.Deposits = append(a.State.Deposits, m.Cents)
		a.State.Mirror.Tell(m.Cents)
		m.Copy.Tell(m.Cents)
		c.Reply(len(a.State.Deposits))
	case int64: // the account is a mirror or a copy
		a.State.Deposits = append(a.State.Deposits, m)
	case bool: // asks for a failure
		c.Fail(&actor.Failure{Code: "refused", Text: "the account refuses"})
	case visit:
		c.Forward(a.State.Clerks[m.Address])
	case read:
		c.Reply(state{a.State.open, slices.Clone(a.State.Deposits)})
	default:
		log.Fatalf("account: got the message %#v", m)
	}
	return nil
}

func spawnClerk(_ context.Context, node *clusterd.Node) error {
	_, err := actor.Spawn(node.System(), "clerk", actor.Func(func(c *actor.Context[visit], _ visit) error {
		c.Reply(node.Self().Address)
		return nil
	}))
	return err
}

func main() {
	service := app.Config{Name: "actors", OnStart: spawnClerk}
	if os.Args[1] == "client" {
		runClient(service, os.Args[2])
		return
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(1)
	}()
	service.Cluster.Version = version.String()
	service.Cluster.Services = []clusterd.Service{sharding.Host(accounts)}
	service.Cluster.Expose = []string{"clerk"}
	must(service.Run(context.Background()))
}

func runClient(service app.Config, name string) {
	c, err := service.Connect(context.Background())
	must(err)
	var all []*owner
	for i := range busyAccounts + idleAccounts {
		all = append(all, openAccount(c.System(), fmt.Sprint(name, i)))
	}
	for input, busy := bufio.NewScanner(os.Stdin), len(all); ; busy = busyAccounts {
		var running sync.WaitGroup
		stop := make(chan struct{})
		for _, o := range all[:busy] {
			running.Go(func() { o.depositUntil(stop) })
		}
		if !input.Scan() {
			return
		}
		close(stop)
		running.Wait()
		deposits := 0
		for _, o := range all {
			o.check()
			deposits += len(o.deposits)
		}
		fmt.Println(deposits)
	}
}

// owner is the only sender of deposits to one account.
type owner struct {
	account, mirror, copy actor.Ref[any]
	deposits              []int64 // in ascending order
}

func openAccount(sys *actor.System, id string) *owner {
	ref := func(id string) actor.Ref[any] { return actor.EntityRef[any](sys, accounts.Name, id) }
	o := &owner{account: ref(id), mirror: ref("mirror-" + id), copy: ref("copy-" + id)}
	clerks := map[string]actor.Ref[any]{}
	for _, address := range nodes() {
		var err error
		clerks[address], err = actor.ParseRef[any](sys, "pando://actors@"+address+"/clerk")
		must(err)
	}
	expect(o.account, open{o.mirror, clerks, newProfile()}, true)
	return o
}

func nodes() []string { return strings.Split(os.Getenv("PANDO_SEEDS"), ",") }

func (o *owner) depositUntil(stop <-chan struct{}) {
	for {
		cents := 1<<60 + int64(len(o.deposits)) // a float64 would round it
		o.deposits = append(o.deposits, cents)
		expect(o.account, deposit{cents, o.copy}, len(o.deposits))
		select {
		case <-stop:
			return
		case <-time.After(depositPause):
		}
	}
}

// check compares the profile in the account's state, uses each of its refs, and asks for a failure.
func (o *owner) check() {
	s := o.awaitDeposits(o.account)
	if s.Mirror.String() != o.mirror.String() {
		log.Fatalf("%v: got the mirror %v, want %v", o.account, s.Mirror, o.mirror)
	}
	if !reflect.DeepEqual(s.Profile, newProfile()) {
		log.Fatalf("%v: got the profile %+v, want %+v", o.account, s.Profile, newProfile())
	}
	_, err := actor.Ask[bool](context.Background(), o.account.With(false).Within(patience))
	if f, ok := errors.AsType[*actor.Failure](err); !ok || f.Code != "refused" {
		log.Fatalf("%v: got %v, want a failure with its code", o.account, err)
	}
	o.awaitDeposits(s.Mirror)
	o.awaitDeposits(o.copy)
	for _, address := range nodes() {
		expect(o.account, visit{address}, address)
	}
}

// awaitDeposits waits until an entity has each deposit once. It ignores their order, which quick successive
// moves may change.
func (o *owner) awaitDeposits(entity actor.Ref[any]) state {
	for start := time.Now(); ; time.Sleep(depositPause) {
		s := ask[state](entity, read{})
		if slices.Sort(s.Deposits); slices.Equal(s.Deposits, o.deposits) {
			return s
		}
		if time.Since(start) > patience {
			log.Fatalf("%v: got %d deposits, want each of %d once: %v", entity, len(s.Deposits), len(o.deposits), s.Deposits)
		}
	}
}

func expect[R comparable](to actor.Ref[any], m any, want R) {
	if got := ask[R](to, m); got != want {
		log.Fatalf("%T to %v: got %v, want %v", m, to, got, want)
	}
}

func ask[R any](to actor.Ref[any], m any) R {
	reply, err := actor.Ask[R](context.Background(), to.With(m).Within(patience))
	if err != nil {
		log.Fatalf("%T to %v: %v", m, to, err)
	}
	return reply
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
