// Package lanetest shows how package remote treats the messages for an ID. That package cannot import
// the packages above it, so it repeats some of their IDs, and their tests check them here.
package lanetest

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
)

// The names of the dedicated lanes.
const (
	Calls    = "calls"
	Services = "services"
	Topics   = "topics"
)

// Check fails the test unless a message for id takes the named lane.
func Check(t *testing.T, id, lane string) {
	t.Helper()
	var got []string
	Queue(t, id, func(_ *actor.System, r *remote.Remote) {
		for _, peer := range r.PeerStats() {
			for _, l := range peer.Lanes {
				if l.Sent > 0 {
					got = append(got, l.Name)
				}
			}
		}
	})
	if len(got) != 1 || got[0] != lane {
		t.Errorf("a message for %q took the lanes %q, want %q; see remote/lanechoice.go", id, got, lane)
	}
}

// Queue sends a message for id to a node that never responds, and calls inspect while the message is
// queued. It runs in virtual time, so it must not be called inside a synctest bubble.
func Queue(t *testing.T, id string, inspect func(*actor.System, *remote.Remote)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		log := slog.New(slog.DiscardHandler)
		sys, err := actor.NewSystem(actor.Config{Address: "a:1", Logger: log})
		if err != nil {
			t.Fatal(err)
		}
		defer sys.Close(t.Context())
		ln, err := memnet.New().Listen(sys.Address())
		if err != nil {
			t.Fatal(err)
		}
		r, err := remote.Listen(sys, ln, remote.Config{Logger: log, Dial: dialSilentNode})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close(canceledContext())
		sys.Proto().Root.Send(pa.NewPID("b:1", id), []byte{1})
		inspect(sys, r)
	})
}

func dialSilentNode(ctx context.Context, _ string) (net.Conn, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func canceledContext() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}
