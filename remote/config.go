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

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/remote/internal/creds"
	"github.com/pando-go/pando/remote/internal/tcp"
	"github.com/pando-go/pando/remote/internal/wire"
)

// Config configures a [Remote]. Zero values select defaults. Name, address and UID come from the
// system.
type Config struct {
	// Dial opens a connection, and must return when ctx is done. It may be called concurrently for
	// the same address. If nil, TCP is used.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// DialRemembered is like Dial for the ip:port at which the node with a host name in its address was
	// last seen. It is tried when the name fails, is slow or leads to another node. If Dial is nil, the
	// default uses TCP. Otherwise nil means that only Dial is used.
	DialRemembered func(ctx context.Context, address, ip string) (net.Conn, error)
	// TLS enables mutual TLS 1.3. Each side needs a certificate whose SANs name the host of its
	// address, signed by RootCAs or ClientCAs. If only one of the two pools is set, it is used for
	// both. The only other required setting is Certificates, or the equivalent callbacks. If TLS is
	// nil and TLSFiles is not set, connections are unencrypted.
	TLS *tls.Config
	// TLSFiles enables mutual TLS with files that can be replaced while the node runs. TLS and
	// TLSFiles are mutually exclusive.
	TLSFiles TLSFiles
	// Secrets are the join secrets. Both sides of a connection must prove during the handshake that
	// they know one. This node uses the first secret for its own proof and accepts any of them, so
	// secrets can be rotated one node at a time. Use at most 8, each of at least 16 random bytes.
	// Without TLS they protect the handshake only: see docs/operations/security.md. Default none.
	Secrets []string
	// SecretFile is the path of a file with one join secret per line. The file can be replaced
	// while the node runs. Secrets and SecretFile are mutually exclusive.
	SecretFile string
	// Plaintext must be true to listen on a non-loopback address without TLS.
	Plaintext bool
	// Expose lists the actor names that other nodes may tell, ask, watch, stop, and spawn
	// registered kinds under. An entry that ends in "*" matches a prefix; "*" exposes all. Names
	// that begin with '$' are never exposed. Entities, pending asks, and named actors that have
	// sent a message to another node need no entry. Anonymous actors are reachable by any holder of
	// their ref. Default none. See [Remote.Expose].
	Expose []string
	// Logger receives connection events (Debug) and peers' errors (Warn). nil means slog.Default().
	Logger *slog.Logger

	// UserLanes is the number of connections per peer for messages to actors and entities, 1 to 64,
	// of which at most 60 are used. The receiver determines the lane. More lanes let a peer decode in
	// parallel. Three further connections carry replies and typed calls, the protocols of services,
	// and publications. Each connection opens on first use. Default 2.
	UserLanes int
	// IdleTimeout is how long an unused connection stays open. The next message reopens it. Default
	// 1 min.
	IdleTimeout time.Duration
	// ControlIdleTimeout is the idle timeout for control connections. It is shorter, since a node
	// occasionally sends one message to each of many peers. It must exceed the longest heartbeat
	// interval: 4 s in clusters of thousands. The default is the lesser of 15 s and IdleTimeout.
	ControlIdleTimeout time.Duration
	// ForgetAfter is how long an address with no connections, messages or watches is remembered. To
	// prevent duplicates, sequence numbers are kept longer, for about the last MaxPeers forgotten
	// addresses. Default 24 h.
	ForgetAfter time.Duration
	// Codecs are tried in order, before the built-in ones and [RegisterType], to encode and decode messages. Their
	// names must differ.
	Codecs []Codec
	// Compressions lists the algorithms offered to other nodes, in order of preference. A
	// connection uses the first one that both sides support. Default none.
	Compressions []Compression
	// CompressBytes is the minimum size, in bytes, at which a frame of user messages is compressed.
	// Default 1024.
	CompressBytes int
	// Dump is called for each frame that is written or read. It runs on the connection's goroutine,
	// so it must return quickly. It is intended for debugging and slows all traffic. The default,
	// nil, turns it off.
	Dump func(Frame)
	// DisableBusyPoll turns off busy-polling. Normally, during a rapid exchange of asks and replies,
	// a connection's reader polls its socket for up to 250 µs before it sleeps. That lowers latency
	// on links with a round trip below about 100 µs, but occupies up to one CPU per process while
	// the exchange lasts. Polling happens only on Linux, with GOMAXPROCS above 1. Nodes need not
	// agree on this setting. Default false.
	DisableBusyPoll bool

	// MaxMessage is the maximum size of an encoded message or reply, in bytes. Split larger data into
	// parts. Services that store data need at least the default. Default 4 MiB.
	MaxMessage int
	// QueueBytes sets a fixed limit on the encoded bytes of queued and unacknowledged user messages for
	// one peer. Failure replies to asks may exceed the limit by one eighth. Lanes that are nearly empty may use
	// half of that reserve. The internal messages of services have a separate quota of QueueBytes.
	// Messages beyond the limit are dropped with a warning, and one that exceeds it alone, with its
	// headers, fails with [ErrTooLarge].
	//
	// By default, memory bounds the queue to a node. Ref.Send waits at 16 MiB at the latest. Beyond that,
	// tells, asks, replies and publications share a quarter of the memory limit (see [actor.System]), or 1 GiB
	// if there is no limit. One peer gets half of what the others leave of that, and nothing while the
	// process is near its limit. Queues to and from a system that uses [Connect] hold 16 MiB.
	QueueBytes int
	// ControlMessages and ControlBytes limit the number and total size of the control messages
	// queued for one peer. A single message may exceed ControlBytes. Default 512 and 1 MiB.
	ControlMessages int
	ControlBytes    int

	// DialTimeout is the time limit for opening a connection. It applies separately to a host name and
	// to its remembered IP address. A name whose lookups keep timing out gets up to 20 s, in which a
	// resolver can pass over silent name servers. Default 2 s.
	DialTimeout time.Duration
	// HandshakeTimeout is the time limit for the handshake of an inbound connection, including TLS.
	// Default 5 s.
	HandshakeTimeout time.Duration
	// SilenceTimeout is how long an inbound connection may receive no data before it is closed.
	// Default 5 min.
	SilenceTimeout time.Duration
	// SpawnTimeout is the time limit for starting an actor at another node's request. An actor that
	// starts too late is stopped. It also limits how long [Spawn] waits for a node that accepts no request. Default 10 s.
	SpawnTimeout time.Duration
	// AckTimeout is how long a connection with unacknowledged data waits for any acknowledgement
	// before it is closed. Default 5 s.
	AckTimeout time.Duration
	// BackoffMin and BackoffMax bound the delay between connection attempts. The delay doubles with
	// each failure and is shortened at random by up to half. While a control message is queued, it
	// is at most 0.1 s. Defaults 50 ms and 2 s.
	BackoffMin time.Duration
	BackoffMax time.Duration

	// MaxConns limits inbound connections, MaxHandshakes those still in their handshake, and
	// MaxPeers the known addresses. Defaults 4096, 256 and 65536. A system that uses [Connect]
	// counts as one connection. The three further connections of each peer (see UserLanes) count
	// towards separate limits, of three times MaxConns and MaxConnsPerHost.
	//
	// The defaults keep file descriptors for members and stores: systems that use Connect may take
	// an eighth of the limit on open files, and handshakes a sixteenth.
	MaxConns      int
	MaxHandshakes int
	MaxPeers      int
	// MaxConnsPerHost and MaxHandshakesPerHost are the corresponding limits per IP address, or per
	// IPv6 /64 prefix. They prevent one machine from exhausting the overall limits. Defaults 2048
	// and 64, or half of the default of MaxHandshakes if that is less.
	MaxConnsPerHost      int
	MaxHandshakesPerHost int
	// MaxWatches is the maximum number of watches that one peer can hold on local actors. A watch
	// beyond the limit receives Terminated immediately, as if the actor did not exist. Default
	// 1048576.
	MaxWatches int

	versions    wire.Versions // the protocol versions to offer; only tests set it
	fixedQueues bool          // the program has set QueueBytes
	// maxClientConns is the number of inbound connections from which tunnels are refused.
	maxClientConns int
}

// withDefaults returns a copy of c with the defaults filled in, and an error that lists every invalid
// setting.
func (c Config) withDefaults() (Config, error) {
	var faults []error
	c.Logger = proclimit.Logger(cmp.Or(c.Logger, slog.Default()))
	c.versions = cmp.Or(c.versions, wire.Versions{Min: 1, Max: 1})
	if c.Dial == nil && c.DialRemembered == nil {
		c.DialRemembered = func(ctx context.Context, _, ip string) (net.Conn, error) { return tcp.Dial(ctx, ip) }
	}
	if c.Dial == nil {
		c.Dial = tcp.Dial
	}
	setDefault(&faults, "UserLanes", &c.UserLanes, 2)
	setDefault(&faults, "IdleTimeout", &c.IdleTimeout, time.Minute)
	setDefault(&faults, "ControlIdleTimeout", &c.ControlIdleTimeout, min(15*time.Second, c.IdleTimeout))
	setDefault(&faults, "ForgetAfter", &c.ForgetAfter, 24*time.Hour)
	setDefault(&faults, "CompressBytes", &c.CompressBytes, 1024)
	setDefault(&faults, "MaxMessage", &c.MaxMessage, 4<<20)
	c.fixedQueues = c.QueueBytes != 0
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
	files := proclimit.Files()
	c.maxClientConns = cmp.Or(c.maxClientConns, c.MaxConns, files.ClusterClients())
	setDefault(&faults, "MaxConns", &c.MaxConns, 4096)
	setDefault(&faults, "MaxHandshakes", &c.MaxHandshakes, min(256, files.Handshakes()))
	setDefault(&faults, "MaxConnsPerHost", &c.MaxConnsPerHost, 2048)
	setDefault(&faults, "MaxHandshakesPerHost", &c.MaxHandshakesPerHost, min(64, files.Handshakes()/2))
	setDefault(&faults, "MaxPeers", &c.MaxPeers, 1<<16)
	setDefault(&faults, "MaxWatches", &c.MaxWatches, 1<<20)
	// These two are multiplied later, so cap them to prevent an overflow.
	c.AckTimeout, c.BackoffMin = min(c.AckTimeout, 100*365*24*time.Hour), min(c.BackoffMin, 24*time.Hour)
	if len(c.Compressions) > maxCompressions {
		faults = append(faults, fmt.Errorf("more than %d compressions", maxCompressions))
	}
	if c.UserLanes > wire.MaxLanes {
		faults = append(faults, fmt.Errorf("UserLanes %d exceeds %d", c.UserLanes, wire.MaxLanes))
	}
	faults = append(faults, checkNames("codec", ":", c.Codecs), checkNames("compression", "", c.Compressions))
	if c.MaxMessage > 1<<30 {
		faults = append(faults, fmt.Errorf("MaxMessage %d exceeds 1 GiB", c.MaxMessage))
	}
	if c.QueueBytes < c.MaxMessage+8*wire.MaxText {
		faults = append(faults, fmt.Errorf("QueueBytes %d is too small for one message of MaxMessage %d", c.QueueBytes, c.MaxMessage))
	}
	faults = append(faults, checkExpose(c.Expose))
	return c, errors.Join(faults...)
}

// credentials gives each handshake the current certificates and join secrets.
type credentials struct {
	tls     func() *creds.Pair // nil without TLS
	secrets func() []string
}

// loadCredentials reads the certificates and secrets for the node at self, which listens at ln, and reports
// all errors together.
func (c *Config) loadCredentials(self string, ln net.Listener) (credentials, error) {
	var g credentials
	var tlsErr, secretErr, plainErr error
	g.tls, tlsErr = c.credsConfig().TLSSource(self)
	g.secrets, secretErr = c.credsConfig().SecretSource()
	if c.TLS == nil && c.TLSFiles == (TLSFiles{}) && !c.Plaintext && beyondLoopback(ln) {
		plainErr = fmt.Errorf("%v is not a loopback address and TLS is not configured: set TLS or TLSFiles, or set Plaintext to allow unencrypted traffic", ln.Addr())
	}
	return g, errors.Join(tlsErr, secretErr, plainErr)
}

func (c *Config) credsConfig() *creds.Config {
	return &creds.Config{TLS: c.TLS, TLSFiles: creds.Files(c.TLSFiles), Secrets: c.Secrets, SecretFile: c.SecretFile, Logger: c.Logger}
}

func beyondLoopback(ln net.Listener) bool {
	if ln == nil {
		return false
	}
	addr, ok := ln.Addr().(*net.TCPAddr)
	return ok && !addr.IP.IsLoopback()
}

// Check reports all errors that [Listen] would find for a node at address self, except those about
// the listener. self may be "" if not yet known. Check reads the configured files.
func (c Config) Check(self string) error {
	full, err := c.withDefaults()
	_, err2 := full.loadCredentials(self, nil)
	return errors.Join(err, err2)
}

// checkNames returns an error if the name of a codec or compression is invalid or duplicated. without holds
// the forbidden characters.
func checkNames[T interface{ Name() string }](what, without string, list []T) error {
	seen := map[string]bool{}
	for _, x := range list {
		if any(x) == nil {
			return fmt.Errorf("a %s is nil", what)
		}
		n := x.Name()
		if n == "" || len(n) > 32 || strings.ContainsAny(n, without) || seen[n] {
			return fmt.Errorf("%s name %q is empty, too long, duplicated or contains an invalid character", what, n)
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
