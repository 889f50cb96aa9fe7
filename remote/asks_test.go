package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/endpoint"
)

// startLoopback starts a real node on a port of its own.
func startLoopback(t *testing.T, uid uint64, change ...func(*Config)) *realNode {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	sys, err := actor.NewSystem(actor.Config{Name: "test", Address: ln.Addr().String(), UID: uid, Logger: log, Small: true})
	if err != nil {
		t.Fatal(err)
	}
	cfg := Config{Logger: log, Expose: []string{"*"}}
	for _, f := range change {
		f(&cfg)
	}
	r, err := Listen(sys, ln, cfg)
	if err != nil {
		t.Fatal(err)
	}
	n := &realNode{sys, r}
	t.Cleanup(func() { n.stop(t) })
	return n
}

// asked has two nodes over loopback and an actor of b's that echoes, but for
// "never", which it does not answer.
func asked(t *testing.T, change ...func(*Config)) (a, b *realNode, echo actor.Ref[string]) {
	t.Helper()
	a, b = startLoopback(t, 1, change...), startLoopback(t, 2, change...)
	_, err := actor.Spawn(b.System, "echo", actor.Func(func(c *actor.Context[string], m string) error {
		if m != "never" {
			c.Reply(m)
		}
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	echo, err = actor.ParseRef[string](a.System, "pando://test@"+b.Address()+"/echo")
	if err != nil {
		t.Fatal(err)
	}
	return a, b, echo
}

func mustAnswer(t *testing.T, echo actor.Ref[string], text string) {
	t.Helper()
	got, err := actor.Ask[string](t.Context(), echo.With(text).Within(30*time.Second))
	if err != nil || got != text {
		t.Fatalf("got %q, %v, want %q", got, err, text)
	}
}

// TestAsksCompleteAmongOtherTraffic: asks of several goroutines are answered while messages of
// all sizes come by the same connection.
func TestAsksCompleteAmongOtherTraffic(t *testing.T) {
	for name, change := range map[string][]func(*Config){
		"plain": nil,
		"TLS":   {selfSigned(t)},
	} {
		t.Run(name, func(t *testing.T) {
			a, b, echo := asked(t, change...)
			const n = 300
			got := make(chan int, n)
			if _, err := actor.Spawn(a.System, "sink", actor.Func(func(_ *actor.Context[string], m string) error {
				got <- len(m)
				return nil
			})); err != nil {
				t.Fatal(err)
			}
			sink, err := actor.ParseRef[string](b.System, "pando://test@"+a.Address()+"/sink")
			if err != nil {
				t.Fatal(err)
			}
			var wg sync.WaitGroup
			for k := range 3 {
				wg.Go(func() {
					for i := range n {
						mustAnswer(t, echo, fmt.Sprint(k, " ", i))
					}
				})
			}
			wg.Go(func() {
				for i := range n {
					sink.Tell(string(make([]byte, i*50)))
				}
			})
			for i := range n {
				if size := <-got; size != i*50 {
					t.Fatalf("message %d has %d bytes, want %d", i, size, i*50)
				}
			}
			wg.Wait()
		})
	}
}

// TestAbandonedAskDoesNotBlockOthers: after its time-out or the end of its context others are answered.
func TestAbandonedAskDoesNotBlockOthers(t *testing.T) {
	_, _, echo := asked(t)
	for range 5 {
		if _, err := actor.Ask[string](t.Context(), echo.With("never").Within(time.Millisecond)); !errors.Is(err, actor.ErrTimeout) {
			t.Errorf("got %v, want ErrTimeout", err)
		}
		mustAnswer(t, echo, "between")
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		if _, err := actor.Ask[string](ctx, echo.With("never")); err == nil {
			t.Error("got an answer, want none")
		}
		cancel()
		mustAnswer(t, echo, "after")
	}
}

// TestAsksSucceedAfterReconnect: whichever side's connection has ended, the next ask is
// answered by another.
func TestAsksSucceedAfterReconnect(t *testing.T) {
	a, b, echo := asked(t)
	for range 3 {
		for _, p := range []*peer{a.r.ensurePeer(b.Address()), b.r.ensurePeer(a.Address())} {
			mustAnswer(t, echo, "before the end")
			for _, q := range p.users {
				q.l.dropConn(endpoint.Node{})
			}
			mustAnswer(t, echo, "after the end")
		}
	}
}
