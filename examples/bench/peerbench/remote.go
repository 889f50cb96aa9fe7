package main

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/pando-go/pando/examples/internal/launcher"
)

// The remote lines measure two processes over loopback. The near one sends and
// asks; the far one has one actor that counts what it receives and one that
// answers what it is asked. What the two say to each other about the measurement
// goes through the far one's stdin and stdout, never through the runtime.

// far is the side that receives.
type far struct {
	// address is what the near side needs to reach the two actors.
	address string
}

// near is the side that sends, connected to a far one.
type near interface {
	// message returns a new message of the measurement's payload, in the runtime's encoding.
	message(seq uint64) any
	// telling calls f with a function that tells the counting actor and may block on a full queue.
	// Sent messages are never modified. f runs in an actor if only actors send in order.
	telling(ctx context.Context, f func(tell remoteTell) error) error
	// asking calls f in n goroutines, or in n actors if only actors can ask. Each gets a function
	// that asks the echo.
	asking(ctx context.Context, n int, f func(ask remoteAsk) error) error
}

// remoteTell sends m to the counting actor. A nil m flushes the batch, if the runtime needs that.
type remoteTell func(m any) error

// remoteAsk sends m to the echo and returns the digest of its reply.
type remoteAsk func(m any) (digest, error)

// sideConfig configures either process of a measurement.
type sideConfig struct {
	identity identity // of both, for TLS
	payload  payload
	got      func(digest) // the far side's counter; called by one actor
}

// remotePeer is an entry of the list of runtimes with a network.
type remotePeer struct {
	peer
	serve func(sideConfig) (far, error)
	dial  func(ctx context.Context, s sideConfig, address string) (near, error)
}

// bareTCP names the baseline, which is listed like a runtime.
const bareTCP = "tcp"

// oursTLS is Pando with TLS on.
const oursTLS = "pando-tls"

// oursNoPoll is Pando with busy-polling disabled.
const oursNoPoll = "pando-nopoll"

// oursPlain and goaktPlain send a plain struct instead of a protobuf message, as ergo always does.
const oursPlain, goaktPlain = "pando-plain", "goakt-plain"

// remotePeers are the runtimes in the order of the tables; Pando is the first.
func remotePeers() []remotePeer {
	list := []remotePeer{
		{peer{name: ours}, pandoVariant{}.serve, pandoVariant{}.dial},
		{peer{name: oursTLS, title: "Pando, TLS"}, pandoVariant{tls: true}.serve, pandoVariant{tls: true}.dial},
		{peer{name: oursNoPoll, title: "Pando, no polling"}, pandoVariant{noPoll: true}.serve, pandoVariant{noPoll: true}.dial},
		{peer{name: oursPlain, title: "Pando, plain struct"}, pandoVariant{plain: true}.serve, pandoVariant{plain: true}.dial},
		{peer{name: "protoactor"}, serveProtoactor, dialProtoactor},
		{peer{name: "goakt"}, goaktVariant{}.serve, goaktVariant{}.dial},
		{peer{name: goaktPlain, title: "goakt, plain struct"}, goaktVariant{plain: true}.serve, goaktVariant{plain: true}.dial},
		{peer{name: "hollywood"}, serveHollywood, dialHollywood},
		{peer{name: "ergo"}, serveErgo, dialErgo},
		{peer{name: bareTCP, title: "bare TCP"}, serveTCP, dialTCP},
	}
	for i := range list {
		if p, err := find("runtime", list[i].name, peers(), peer.id); err == nil {
			list[i].peer = p
		}
	}
	for _, p := range list {
		if p.name == "protoactor" || p.name == "goakt" || p.name == "hollywood" {
			list = append(list, withGenerated(p))
		}
	}
	return list
}

// freePort finds a port for a runtime that cannot take one by itself.
func freePort() (int, error) {
	addresses, err := launcher.FreeAddresses(1)
	if err != nil {
		return 0, err
	}
	return int(netip.MustParseAddrPort(addresses[0]).Port()), nil
}

// inParallel calls f in n goroutines and returns the first error.
func inParallel(n int, f func() error) error {
	errs := make(chan error, n)
	for range n {
		go func() { errs <- f() }()
	}
	var first error
	for range n {
		if err := <-errs; first == nil {
			first = err
		}
	}
	return first
}

// awaitConnection retries an ask until it succeeds: runtimes connect at the first message, and some
// lose it.
func awaitConnection(ctx context.Context, n near) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for {
		err := n.asking(ctx, 1, func(ask remoteAsk) error {
			_, err := ask(n.message(1))
			return err
		})
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the other side does not answer: %w", err)
		case <-time.After(50 * time.Millisecond):
		}
	}
}
