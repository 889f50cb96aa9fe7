package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/node/derivedtls"
	"github.com/pando-go/pando/clusterd/internal/node/logfilter"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/member"
)

// ErrNoGateway is returned when no node responds. The nodes may be down or unreachable, lack a
// [Gateway], or use a different cluster name, secret or CA. Refused connections are logged.
var ErrNoGateway = errors.New("client: no node answers")

var errClosed = fmt.Errorf("client: closed: %w", actor.ErrStopped)

// Config describes a [Client].
type Config struct {
	// Name is the cluster's name. Required.
	Name string
	// Nodes are the addresses of some members. One running member is enough, since the client learns
	// the others from it. Required.
	Nodes []string
	// Lookup returns the current addresses of some members. If it is set, the client calls it whenever a node does
	// not respond, so it finds a cluster whose addresses have all changed. It may block until its context is done.
	// [Connect] then also fails without waiting if the nodes refuse the client's name or credentials.
	Lookup func(ctx context.Context) ([]string, error)
	// ID identifies this client to the members. A client that restarts with the same ID replaces
	// its predecessor, and messages in transit to the predecessor are dropped. By default a unique
	// ID is generated.
	ID string
	// Transport configures the connection. Its TLS, Secrets and Codecs must be compatible with
	// those of the members.
	Transport remote.Config
	// DeriveTLS enables mutual TLS with certificates that are derived from Transport.Secrets or
	// Transport.SecretFile. Set it if the members set clusterd.Config.DeriveTLS, as those of package app do.
	// Nodes must then have the host names that the members advertise. It requires a secret, and cannot be
	// combined with TLS, TLSFiles or Plaintext in Transport.
	DeriveTLS bool
	// Tracer is an OpenTelemetry tracer. If it is set, a trace in the context of a request continues
	// through the gateway to the entity. The members need clusterd.Config.Tracer as well.
	Tracer trace.Tracer
}

// Client is a connection to a cluster from a program that is not a member.
type Client struct {
	sys          *actor.System
	remote       atomic.Pointer[remote.Remote]
	log          *slog.Logger
	seeds        *seedList
	gateway      atomic.Pointer[route]
	hold         hold
	parting      sync.WaitGroup                      // goroutines that keep former gateways from leaving
	refused      atomic.Pointer[remote.RefusedError] // why a member does not let this client connect, until one answers
	lastGateway  atomic.Value                        // the address of the member that has last answered
	closing      atomic.Bool                         // Close was called
	superseded   atomic.Bool                         // another program has taken this one's place there; never cleared, or the two would take it in turns
	inflight     atomic.Pointer[inflight]            // nil unless a ping is under way
	asking       sync.WaitGroup                      // goroutines that wait for answers to pings
	subs         *subscriptions
	decoders     decoders
	gatewayEpoch atomic.Uint64                 // identifies the current gateway in delivery ids
	former       atomic.Pointer[formerGateway] // nil unless a leaving gateway still serves subscriptions
	watcher      actor.Ref[any]
	quit         context.CancelFunc
	ended        chan struct{}
	once         sync.Once

	// Owned by the goroutine that pings: Connect, then keepAlive.
	fallbacks       []string // the members that can take the gateway's place
	candidates      []string // while the gateway reaches no quorum: those that may
	leavingGateways []string // kept as long as the current gateway lists them
	probed          int      // how many candidates were probed
	failures        int      // consecutive failovers; logged at each power of two
	stamp           topics.Stamp
}

// route is the gateway. Its id names the member's incarnation, once that is known.
type route struct {
	*pa.PID
	publisher *pa.PID // the sender of publications through it; see [topics.Stamp]
}

// Connect connects to a cluster and returns once a member has replied. If ctx is done first, the
// error matches [ErrNoGateway]. ctx applies only to this call.
func Connect(ctx context.Context, cfg Config) (*Client, error) {
	if cfg.Name == "" || len(cfg.Nodes) == 0 {
		return nil, errors.New("client: Name and Nodes are required")
	}
	for _, address := range cfg.Nodes {
		if _, _, err := net.SplitHostPort(address); err != nil {
			return nil, fmt.Errorf("client: Nodes: %w", err)
		}
	}
	c, err := start(cfg)
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	c.seeds = newSeedList(cfg.Nodes, cfg.Lookup, c.log)
	if err := c.findGateway(ctx, cfg.Lookup != nil); err != nil {
		expired, cancel := context.WithCancel(ctx)
		cancel()
		_ = c.remote.Load().Close(expired) // the queued pings are not worth waiting for
		return nil, errors.Join(err, c.shutdown())
	}
	following, quit := context.WithCancel(context.Background())
	c.quit = quit
	go c.keepAlive(following)
	return c, nil
}

// findGateway pings the seeds in turn until one replies. With failFast, a refusal of the client's settings
// leaves each other seed one attempt. So does a gateway whose release is too old.
func (c *Client) findGateway(ctx context.Context, failFast bool) error {
	var why error // of the last attempt that ctx did not cut short
	var refusal error
	sinceRefusal := 0
	for at := rand.IntN(len(c.seeds.get())); ; at++ {
		seeds := c.seeds.get()
		c.setGateway(&pa.PID{Address: seeds[at%len(seeds)]})
		err := c.sendPing(ctx)
		if err == nil {
			return nil
		}
		if refused := c.refused.Load(); failFast && refused != nil && slices.Contains(wrongSettings, refused.Code) {
			refusal = refused
		}
		if refusal != nil {
			sinceRefusal++
			if sinceRefusal >= len(seeds) {
				return fmt.Errorf("%w: %w", ErrNoGateway, refusal)
			}
		}
		c.seeds.refresh()
		if why == nil || ctx.Err() == nil {
			why = err
		}
		select {
		case <-time.After(retryEvery):
		case <-ctx.Done():
			return fmt.Errorf("%w: %s: %w", ErrNoGateway, strings.Join(seeds, ", "), why)
		}
	}
}

// wrongSettings are the refusals that only an operator can resolve.
var wrongSettings = []string{remote.CodeCertificate, remote.CodeCluster, remote.CodeSecret, remote.CodeTLS}

func start(cfg Config) (*Client, error) {
	if cfg.DeriveTLS {
		if err := derivedtls.Enable(&cfg.Transport, "Transport.Secrets or Transport.SecretFile"); err != nil {
			return nil, err
		}
	}
	log := cmp.Or(cfg.Transport.Logger, slog.Default())
	address, err := remote.TunnelAddress(cfg.ID, cfg.Transport)
	if err != nil {
		return nil, err
	}
	c := &Client{log: log, ended: make(chan struct{}), subs: newSubscriptions()}
	// Until a node has replied, all dead letters are pings, whose failure Connect returns.
	systemLog := logfilter.New(log, func(level slog.Level, enabled bool) bool {
		return enabled && (level != slog.LevelInfo || c.lastGateway.Load() != nil)
	})
	sys, err := actor.NewSystem(actor.Config{
		Name: cfg.Name, Address: address, UID: member.NextUID(time.Now(), 0, rand.Uint64()), Logger: systemLog,
		Tracer: cfg.Tracer,
	})
	if err != nil {
		return nil, err
	}
	c.sys = sys
	c.stamp.Client = rand.Uint64()
	c.hold.maxBytes = int64(cmp.Or(cfg.Transport.QueueBytes, defaultQueueBytes))
	cfg.Transport.UserLanes = cmp.Or(cfg.Transport.UserLanes, 1)
	c.watchDials(&cfg.Transport)
	r, err := remote.Connect(sys, cfg.Transport)
	if err == nil {
		c.remote.Store(r)
		c.watcher, err = actor.Spawn(sys, "", func() actor.Behavior[any] { return &watcher{c} })
	}
	if err != nil {
		return nil, errors.Join(err, sys.Close(context.Background()))
	}
	sys.Subscribe(c.handleRefusal)
	c.gatewayEpoch.Store(rand.Uint64())
	sys.ServiceHandle().HandlePrefix(deliveryPrefix, inbox.Func(c.deliver))
	sys.ServiceHandle().HandlePrefix(leavePrefix, inbox.Func(func(*pa.PID, any) { c.subs.wake() }))
	topics.IgnoreReplies(sys)
	process := &entities{func(to *pa.PID, msg any) { c.send(outgoing{"entity", to.Id, msg}) }, c}
	sys.Proto().ProcessRegistry.RegisterAddressResolver(func(pid *pa.PID) (pa.Process, bool) {
		return process, pid.Address == actor.EntityAddress
	})
	return c, nil
}

// System returns the client's actor system. Use it to create entity refs and to spawn subscribers.
func (c *Client) System() *actor.System { return c.sys }

// closeTimeout is how long Close waits for what is still to be sent.
const closeTimeout = 3 * time.Second

// closeLinger outlasts the transport's delay of acknowledgements. A node makes dead letters of unacknowledged replies.
const closeLinger = 60 * time.Millisecond

// Close flushes queued messages and stops the client, with all actors of its system.
func (c *Client) Close() error {
	var err error
	c.once.Do(func() {
		c.closing.Store(true)
		c.quit()
		<-c.ended
		time.Sleep(closeLinger)
		err = c.shutdown()
	})
	return err
}

func (c *Client) shutdown() error {
	c.seeds.close()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	defer c.asking.Wait() // closing the system ends their asks
	return errors.Join(c.remote.Load().Close(ctx), c.sys.Close(ctx))
}

// typedCall is a call of a typed entity. Its caller waits for the reply, so it has no order to keep.
type typedCall interface{ PandoTypedCall() }

// send hands a message to the gateway, or holds it during a switch.
func (c *Client) send(m outgoing) {
	if _, ok := pa.UnwrapEnvelopeMessage(m.message).(typedCall); ok {
		c.sendNow(m)
		return
	}
	for !c.hold.enter() {
		held, err := c.hold.add(m)
		if err != nil {
			c.sys.ServiceHandle().DeadLetter(viaGateway(c.gateway.Load().PID, m.what, m.to), nil, m.message, err)
		}
		if held || err != nil {
			return
		}
	}
	defer c.hold.exit()
	c.sendNow(m)
}

func (c *Client) sendNow(m outgoing) {
	gateway, msg := c.gateway.Load(), m.message
	via := viaGateway(gateway.PID, m.what, m.to)
	if m.what == "publish" {
		bare, header := topics.Unwrap(msg)
		msg = &pa.MessageEnvelope{Message: bare, Header: header, Sender: gateway.publisher}
	} else if question, ok := msg.(*pa.MessageEnvelope); ok {
		// The gateway may have restarted since the last ping, so the transport decides which
		// incarnation has the ask. It does not track asks of other systems that this one forwards.
		target := via
		if strings.HasPrefix(question.Sender.GetId(), "$ask/") {
			target = gateway.PID
		}
		c.sys.ServiceHandle().SetAskTarget(question.Sender, target)
	}
	c.sys.Proto().Root.Send(via, msg)
}

// viaGateway returns the PID at which a gateway takes a message. What follows the double slash
// decides about the connection, and so about the order.
func viaGateway(gateway *pa.PID, what, to string) *pa.PID {
	return &pa.PID{Address: gateway.Address, Id: prefix + what + "//" + to + "/"}
}

// entities is the process behind all refs of entities.
type entities struct {
	inbox.Func
	client *Client
}

var _ actor.Sender = (*entities)(nil)

// SendWait implements actor.Sender. It waits for the end of a switch, and for room in the queue to the gateway.
func (e *entities) SendWait(ctx context.Context, to *pa.PID, msg any) error {
	if !inbox.Poll(ctx, e.client.hold.enter) {
		return ctx.Err()
	}
	defer e.client.hold.exit()
	via := viaGateway(e.client.gateway.Load().PID, "entity", to.Id)
	process, _ := e.client.sys.Proto().ProcessRegistry.Get(via)
	if queue, ok := process.(actor.Sender); ok {
		return queue.SendWait(ctx, via, msg)
	}
	return ErrNoGateway
}
