package remote

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"time"

	"github.com/pando-go/pando/remote/internal/wire"
	"github.com/pando-go/pando/remote/throttle"
)

// Config configures a [Remote]. Zero values select defaults. Name, address and UID come from the
// system.
type Config struct {
	// Dial opens a connection, or gives up when ctx ends; nil is TCP. While it waits it may be
	// called again for the same address.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// TLS enables mutual TLS 1.3. Each side needs a certificate whose SANs name the host of its
	// address, signed by RootCAs or ClientCAs. Each of these defaults to the other. Beyond these,
	// only Certificates or its callbacks are needed. nil means plain text, unless TLSFiles is set.
	TLS *tls.Config
	// TLSFiles is TLS from files that may be replaced while the node runs. Only
	// one of the two may be set.
	TLSFiles TLSFiles
	// Secrets are join secrets: both sides must prove one in the handshake. This node proves the
	// first and accepts any, which allows rotation node by node. Use at most 8, each of at least 16
	// random bytes. Without TLS they protect the handshake only: see docs/security.md. Default none.
	Secrets []string
	// SecretFile holds the Secrets, one per line, and may be replaced while the node runs. Only one
	// of the two may be set.
	SecretFile string
	// Plaintext must be true to listen beyond loopback without TLS.
	Plaintext bool
	// Expose lists the actor names that other nodes may tell, ask, watch, stop, and spawn
	// registered kinds under. An entry that ends in "*" matches a prefix; "*" exposes all. Names
	// that begin with '$' are never exposed. Entities, askers, and named actors that have sent to
	// another node need no entry. Anonymous actors are reachable by any holder of their ref.
	// Default none. See [Remote.Expose].
	Expose []string
	// Logger receives connection events (Debug) and peers' errors (Warn). nil means slog.Default().
	Logger *slog.Logger

	// UserLanes is the number of connections per peer for user messages, 1 to 64. The receiving
	// actor determines the lane. Each opens on first use. More lanes let a peer decode in parallel.
	// Default 2.
	UserLanes int
	// IdleTimeout closes a connection that has carried nothing for so long; the
	// next message opens it again. Default 1 min.
	IdleTimeout time.Duration
	// ControlIdleTimeout is the same for control connections. It is shorter, since a node
	// occasionally sends one message to each of many peers. It must exceed the longest heartbeat
	// interval: 4 s in clusters of thousands. The default is the lesser of 15 s and IdleTimeout.
	ControlIdleTimeout time.Duration
	// ForgetAfter is how long an address without connection, message or watch is remembered. To
	// prevent duplicates, sequence numbers are kept longer, for about the last MaxPeers forgotten
	// addresses. Default 24 h.
	ForgetAfter time.Duration
	// Codecs are tried in order, before the built-in ones, to encode and decode messages. Their
	// names must differ.
	Codecs []Codec
	// Compressions are offered to other nodes, best first; a connection uses the
	// first one that both sides have. Default none.
	Compressions []Compression
	// CompressBytes is how long a frame of user messages must be to be
	// compressed. Default 1024.
	CompressBytes int
	// Dump is called with each frame that is written or read, from the goroutine that does it, so
	// it must be quick. It is for debugging and slows all traffic. nil is off.
	Dump func(Frame)
	// DisableBusyPoll turns off busy-polling. Normally, during a rapid exchange of asks and replies,
	// a connection's reader polls its socket for up to 250 µs before it sleeps. That lowers latency
	// on links with a round trip below about 100 µs, but occupies up to one CPU per process while
	// the exchange lasts. Polling happens only on Linux, with GOMAXPROCS above 1. Nodes need not
	// agree on this setting. Default false.
	DisableBusyPoll bool

	// MaxMessage is the limit of one encoded message, in bytes. Default 4 MiB.
	MaxMessage int
	// QueueBytes limits the encoded bytes of queued and unacknowledged user messages for one peer.
	// Failure notices for askers may use an eighth more. The protocols of services have a second
	// quota of this size. Default 16 MiB.
	QueueBytes int
	// ControlMessages and ControlBytes are the limits of control messages that
	// wait for one peer; a single one may be longer. Default 512 and 1 MiB.
	ControlMessages int
	ControlBytes    int

	// DialTimeout bounds the opening of a connection. Default 2 s.
	DialTimeout time.Duration
	// HandshakeTimeout bounds the handshake of an incoming connection, TLS included. Default 5 s.
	HandshakeTimeout time.Duration
	// SilenceTimeout ends a connection from another node on which nothing has
	// arrived for so long. Default 5 min.
	SilenceTimeout time.Duration
	// SpawnTimeout bounds the start of an actor that another node asks for; one
	// that comes up later is stopped. Default 10 s.
	SpawnTimeout time.Duration
	// AckTimeout ends a connection whose other side has acknowledged nothing
	// for so long although something was sent. Default 5 s.
	AckTimeout time.Duration
	// BackoffMin and BackoffMax bound the wait between connection attempts. It doubles with each
	// failure and is shortened at random by up to half; while a control message waits it is at most
	// 0.1 s. Defaults 50 ms and 2 s.
	BackoffMin time.Duration
	BackoffMax time.Duration

	// MaxConns limits inbound connections, MaxHandshakes those still in their handshake, and
	// MaxPeers the known addresses. Defaults 4096, 256 and 65536. A system that uses [Connect]
	// counts as one connection.
	MaxConns      int
	MaxHandshakes int
	MaxPeers      int
	// MaxConnsPerHost and MaxHandshakesPerHost are the same for one IP address,
	// or IPv6 /64, so that no single machine takes all. Defaults 2048 and 64.
	MaxConnsPerHost      int
	MaxHandshakesPerHost int
	// MaxWatches is the limit of watches that one peer holds on local actors. A further watch gets
	// Terminated at once, as if there were no such actor. Default 1048576.
	MaxWatches int

	versions wire.Versions // offered; tests narrow it
}

// withDefaults returns a copy without zero values, or all faults at once.
func (c Config) withDefaults() (Config, error) {
	var faults []error
	c.Logger = throttle.Logger(cmp.Or(c.Logger, slog.Default()))
	c.versions = cmp.Or(c.versions, wire.Versions{Min: 1, Max: 1})
	if c.Dial == nil {
		c.Dial = dialTCP
	}
	setDefault(&faults, "UserLanes", &c.UserLanes, 2)
	setDefault(&faults, "IdleTimeout", &c.IdleTimeout, time.Minute)
	setDefault(&faults, "ControlIdleTimeout", &c.ControlIdleTimeout, min(15*time.Second, c.IdleTimeout))
	setDefault(&faults, "ForgetAfter", &c.ForgetAfter, 24*time.Hour)
	setDefault(&faults, "CompressBytes", &c.CompressBytes, 1024)
	setDefault(&faults, "MaxMessage", &c.MaxMessage, 4<<20)
	setDefault(&faults, "QueueBytes", &c.QueueBytes, 16<<20)
	setDefault(&faults, "ControlMessages", &c.ControlMessages, 512)
	setDefault(&faults, "ControlBytes", &c.ControlBytes, 1<<20)
	setDefault(&faults, "DialTimeout", &c.DialTimeout, 2*time.Second)
	setDefault(&faults, "HandshakeTimeout", &c.HandshakeTimeout, 5*time.Second)
	setDefault(&faults, "SilenceTimeout", &c.SilenceTimeout, 5*time.Minute)
	setDefault(&faults, "SpawnTimeout", &c.SpawnTimeout, 10*time.Second)
	setDefault(&faults, "AckTimeout", &c.AckTimeout, 5*time.Second)
	setDefault(&faults, "BackoffMin", &c.BackoffMin, 50*time.Millisecond)
	setDefault(&faults, "BackoffMax", &c.BackoffMax, 2*time.Second)
	setDefault(&faults, "MaxConns", &c.MaxConns, 4096)
	setDefault(&faults, "MaxHandshakes", &c.MaxHandshakes, 256)
	setDefault(&faults, "MaxConnsPerHost", &c.MaxConnsPerHost, 2048)
	setDefault(&faults, "MaxHandshakesPerHost", &c.MaxHandshakesPerHost, 64)
	setDefault(&faults, "MaxPeers", &c.MaxPeers, 1<<16)
	setDefault(&faults, "MaxWatches", &c.MaxWatches, 1<<20)
	// Multiples of these two are taken, which must not overflow.
	c.AckTimeout, c.BackoffMin = min(c.AckTimeout, 100*365*24*time.Hour), min(c.BackoffMin, 24*time.Hour)
	if len(c.Compressions) > maxCompressions {
		faults = append(faults, fmt.Errorf("more than %d compressions", maxCompressions))
	}
	if c.UserLanes > wire.MaxLanes {
		faults = append(faults, fmt.Errorf("UserLanes %d is above %d", c.UserLanes, wire.MaxLanes))
	}
	faults = append(faults, checkNames("codec", ":", c.Codecs), checkNames("compression", "", c.Compressions))
	if c.MaxMessage > 1<<30 {
		faults = append(faults, fmt.Errorf("MaxMessage %d is above 1 GiB", c.MaxMessage))
	}
	if c.QueueBytes < c.MaxMessage+8*wire.MaxText {
		faults = append(faults, fmt.Errorf("QueueBytes %d has no room for one message of MaxMessage %d", c.QueueBytes, c.MaxMessage))
	}
	faults = append(faults, checkExpose(c.Expose))
	return c, errors.Join(faults...)
}

// credentials gives each handshake the current certificates and join secrets.
type credentials struct {
	tls     func() *tlsPair // nil: plain text
	secrets func() joinSecrets
}

// loadCredentials reads the certificates and secrets for the node at self, which listens
// at ln, and reports all faults at once.
func (c *Config) loadCredentials(self string, ln net.Listener) (credentials, error) {
	var g credentials
	var tlsErr, secretErr, plainErr error
	g.tls, tlsErr = c.tlsSource(self)
	g.secrets, secretErr = c.secretSource()
	if c.TLS == nil && !c.TLSFiles.isSet() && !c.Plaintext && beyondLoopback(ln) {
		plainErr = fmt.Errorf("%v reaches beyond this machine without TLS: set TLS or TLSFiles, or Plaintext if that is meant", ln.Addr())
	}
	return g, errors.Join(tlsErr, secretErr, plainErr)
}

func beyondLoopback(ln net.Listener) bool {
	if ln == nil {
		return false
	}
	tcp, ok := ln.Addr().(*net.TCPAddr)
	return ok && !tcp.IP.IsLoopback()
}

// Check reports all errors that [Listen] would find for a node at address self, except those about
// the listener. self may be "" if not yet known. Check reads the configured files.
func (c Config) Check(self string) error {
	full, err := c.withDefaults()
	_, err2 := full.loadCredentials(self, nil)
	return errors.Join(err, err2)
}

// checkNames finds a name that is no good for codecs or compressions, or that two have.
func checkNames[T interface{ Name() string }](what, without string, list []T) error {
	seen := map[string]bool{}
	for _, x := range list {
		if any(x) == nil {
			return fmt.Errorf("a %s is nil", what)
		}
		n := x.Name()
		if n == "" || len(n) > 32 || strings.ContainsAny(n, without) || seen[n] {
			return fmt.Errorf("%s name %q is empty, too long, has a character that it may not have, or is there twice", what, n)
		}
		seen[n] = true
	}
	return nil
}

func setDefault[T int | time.Duration](faults *[]error, name string, field *T, value T) {
	if *field < 0 {
		*faults = append(*faults, fmt.Errorf("%s is negative", name))
	}
	if *field == 0 {
		*field = value
	}
}
