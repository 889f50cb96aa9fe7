package remote_test

import (
	"maps"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
)

// A node replies to an ask and crashes before its transport has acknowledged the message.
func TestAnsweredAskIsNoDeadLetter(t *testing.T) {
	ask := func(a member, text string) error {
		return askPlain(a.echoAt("c:1").With(text))
	}
	asks := map[string]func(member) error{
		"small":     func(a member) error { return ask(a, "hello") },
		"large":     func(a member) error { return ask(a, strings.Repeat("x", 200<<10)) },
		"forwarded": func(a member) error { return ask(a, "hello") },
		"with Ack":  func(a member) error { return askPlain(a.echoAt("c:1").With("hello").Ack()) },
		"future": func(a member) error {
			return a.Proto().Root.RequestFuture(a.echoAt("c:1").PID(), "hello", time.Minute).Wait()
		},
	}
	for ending, end := range map[string]func(*testing.T, member){
		"removed":   func(_ *testing.T, a member) { a.r.Removed(remote.Node{Address: "c:1", UID: 3}) },
		"restarted": func(_ *testing.T, a member) { a.r.Known(remote.Node{Address: "c:1", UID: 4}) },
		"closed":    func(t *testing.T, a member) { _ = a.r.Close(t.Context()) },
	} {
		for name, ask := range asks {
			t.Run(name+", "+ending, func(t *testing.T) {
				members(t, func(t *testing.T, n *memnet.Network, a, b member) {
					c := newMember(t, n, "c:1", 3)
					if name == "forwarded" {
						b.spawnEcho(t, 0)
						c.spawnForwarder(t, "b:1")
					} else {
						c.spawnEcho(t, 0)
					}
					for range 3 {
						if err := ask(a); err != nil {
							t.Error(err)
						}
					}
					c.crash(n)
					end(t, a)
					if got := a.DeadLetters(); got != (actor.DeadLetterCounts{}) {
						t.Errorf("got dead letters %+v, want none", got)
					}
				})
			})
		}
	}
}

// Messages without a reply stay dead letters, and are marked if they were written to a connection.
func TestDeadLettersThatMayHaveArrived(t *testing.T) {
	members(t, func(t *testing.T, n *memnet.Network, a, _ member) {
		var mu sync.Mutex
		got := map[string]bool{}
		a.Subscribe(func(event any) {
			if l, ok := event.(*actor.DeadLetter); ok && l.Reason == actor.ErrNodeRemoved {
				mu.Lock()
				defer mu.Unlock()
				got[l.Message.(string)] = l.MaybeDelivered
			}
		})
		c, echo := newMember(t, n, "c:1", 3), a.echoAt("c:1")
		c.spawnEcho(t, 0)
		if err := askPlain(echo.With("answered")); err != nil {
			t.Error(err)
		}
		echo.Tell("delivered")
		synctest.Wait()
		n.Cut("a:1", "c:1")
		if err := askPlain(echo.With("timed out")); err == nil {
			t.Error("got a reply over a cut link")
		}
		c.crash(n)
		time.Sleep(time.Minute)
		echo.Tell("never sent")
		a.r.Removed(remote.Node{Address: "c:1", UID: 3})
		mu.Lock()
		defer mu.Unlock()
		if want := map[string]bool{"delivered": true, "timed out": true, "never sent": false}; !maps.Equal(got, want) {
			t.Errorf("got MaybeDelivered %v, want %v", got, want)
		}
	})
}
