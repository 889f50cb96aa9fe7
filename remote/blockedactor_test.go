package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/memnet"
)

// realNode is an actor system with a Remote.
type realNode struct {
	*actor.System
	r *Remote
}

// startReal starts a node with an address of the network.
func startReal(t *testing.T, net *memnet.Network, address string, uid uint64) *realNode {
	t.Helper()
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	sys, err := actor.NewSystem(actor.Config{Name: "test", Address: address, UID: uid, Logger: log, Small: true})
	if err != nil {
		t.Fatal(err)
	}
	ln, err := net.Listen(address)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Listen(sys, ln, Config{Dial: net.Dialer(address), Logger: log, Expose: []string{"*"}, UserLanes: 1})
	if err != nil {
		t.Fatal(err)
	}
	return &realNode{sys, r}
}

func (n *realNode) stop(t *testing.T) {
	t.Helper()
	if err := n.r.Close(context.Background()); err != nil {
		t.Error(err)
	}
	if err := n.Close(context.Background()); err != nil {
		t.Error(err)
	}
}

// besideAnEcho has two nodes, of which b runs the behavior "odd" beside an echo, in a
// bubble. All messages of a to b share a lane.
func besideAnEcho(t *testing.T, odd func(m string), f func(t *testing.T, a, b *realNode, odd, echo actor.Ref[string])) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		net := memnet.New()
		a, b := startReal(t, net, "a:1", 1), startReal(t, net, "b:1", 2)
		behave := func(name string, new func() actor.Behavior[string]) actor.Ref[string] {
			if _, err := actor.Spawn(b.System, name, new); err != nil {
				t.Fatal(err)
			}
			ref, err := actor.ParseRef[string](a.System, "pando://test@b:1/"+name)
			if err != nil {
				t.Fatal(err)
			}
			return ref
		}
		strange := behave("odd", actor.Func(func(_ *actor.Context[string], m string) error {
			odd(m)
			return nil
		}))
		echo := behave("echo", actor.Func(func(c *actor.Context[string], m string) error {
			c.Reply(m)
			return nil
		}))
		for range 3 { // from the second on, the names have numbers
			strange.Tell("first")
			synctest.Wait()
			if _, err := actor.Ask[string](t.Context(), echo.With("first")); err != nil {
				t.Fatal(err)
			}
		}
		defer func() { // also after t.Fatal: what runs on would keep the bubble, and the test, for ever
			a.stop(t)
			b.stop(t)
			time.Sleep(10 * time.Millisecond) // protoactor's dead letter throttle ends by itself
		}()
		f(t, a, b, strange, echo)
	})
}

func TestBlockedActorDoesNotHoldItsLane(t *testing.T) {
	const patience = 3 * time.Millisecond
	gate := make(chan struct{})
	besideAnEcho(t, func(m string) {
		if m == "block" {
			<-gate
		}
	}, func(t *testing.T, a, b *realNode, odd, echo actor.Ref[string]) {
		gate = make(chan struct{}) // of the bubble
		defer close(gate)          // whatever fails, the nodes can stop
		odd.Tell("block")
		synctest.Wait()
		for i := range 3 {
			text := fmt.Sprint(i)
			got, err := actor.Ask[string](t.Context(), echo.With(text).Within(patience))
			if errors.Is(err, actor.ErrTimeout) {
				t.Fatalf("ask %d: behind an actor that blocks, no answer after %v", i, patience)
			}
			if err != nil || got != text {
				t.Errorf("got %q, %v, want %q", got, err, text)
			}
		}
	})
}

func TestCloseDoesNotWaitForABlockedActor(t *testing.T) {
	gate := make(chan struct{})
	besideAnEcho(t, func(m string) {
		if m == "block" {
			<-gate
		}
	}, func(t *testing.T, a, b *realNode, odd, _ actor.Ref[string]) {
		gate = make(chan struct{})
		odd.Tell("block")
		synctest.Wait()
		patience := time.AfterFunc(10*time.Second, func() {
			t.Error("Close waits for an actor that blocks")
			close(gate)
		})
		if err := b.r.Close(t.Context()); err != nil {
			t.Error(err)
		}
		if patience.Stop() {
			close(gate)
		}
	})
}

func TestActorThatEndsItsGoroutine(t *testing.T) {
	besideAnEcho(t, func(m string) {
		if m == "exit" {
			runtime.Goexit()
		}
	}, func(t *testing.T, _, _ *realNode, odd, echo actor.Ref[string]) {
		for range 3 {
			odd.Tell("exit")
			synctest.Wait()
			if got, err := actor.Ask[string](t.Context(), echo.With("after").Within(time.Second)); err != nil || got != "after" {
				t.Errorf("got %q, %v, want the answer", got, err)
			}
		}
	})
}

// TestHandlerCanAskSendingNode: the answer comes by the connection that has brought the message in hand.
func TestHandlerCanAskSendingNode(t *testing.T) {
	var ask func() (string, error)
	answers := make(chan string, 1)
	besideAnEcho(t, func(m string) {
		if m == "ask" {
			got, err := ask()
			if err != nil {
				got = err.Error()
			}
			answers <- got
		}
	}, func(t *testing.T, a, b *realNode, odd, _ actor.Ref[string]) {
		answers = make(chan string, 1)
		if _, err := actor.Spawn(a.System, "echo", actor.Func(func(c *actor.Context[string], m string) error {
			c.Reply(m)
			return nil
		})); err != nil {
			t.Fatal(err)
		}
		back, err := actor.ParseRef[string](b.System, "pando://test@a:1/echo")
		if err != nil {
			t.Fatal(err)
		}
		ask = func() (string, error) { return actor.Ask[string](t.Context(), back.With("back").Within(time.Second)) }
		for range 5 {
			odd.Tell("ask")
			if got := <-answers; got != "back" {
				t.Errorf("got %q, want the answer", got)
			}
		}
	})
}
