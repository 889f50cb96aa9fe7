package released

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestPlainValues checks plain Go values in messages, in the states of sharding.Movable and in JSON topics.
// This version must decode the bytes of a release, and must encode the same bytes, so that the release can
// decode them too. Each line of the file has a case, a type as it is named on the wire, and the payload.
func TestPlainValues(t *testing.T) {
	must(t, errors.Join(registrationErrors...))
	cases := plainCases()
	forEachRelease(t, "plain.txt", func(t *testing.T) (text []byte) {
		runPlain(t, func(c *plainCluster) {
			for _, pc := range cases {
				e := pc.encode(c)
				text = fmt.Appendf(text, "%s %s %#q\n", pc.name, e.Type, e.Payload)
			}
		})
		return text
	}, func(t *testing.T, recorded []byte) {
		runPlain(t, func(c *plainCluster) {
			for line := range strings.Lines(string(recorded)) {
				var released encoded
				_, err := fmt.Sscanf(line, "%s %s %q", &c.name, &released.Type, &released.Payload)
				must(c.T, err)
				i := slices.IndexFunc(cases, func(pc plainCase) bool { return pc.name == c.name })
				if i < 0 {
					c.T.Fatalf("plainCases no longer has %s", c.name)
				}
				equal(c.T, "encoding of "+c.name, cases[i].encode(c), released)
				got, want := cases[i].decode(c, released)
				if diff := cmp.Diff(got, want, exactly...); diff != "" {
					c.T.Errorf("decoding of %s (-got +want):\n%s", c.name, diff)
				}
			}
		})
	})
}

// exactly also compares the signs of zeros, the offsets of times, and the systems to which refs are bound.
var exactly = []cmp.Option{
	cmp.AllowUnexported(tagged{}),
	cmp.Comparer(func(a, b float64) bool { return math.Float64bits(a) == math.Float64bits(b) }),
	cmp.Comparer(func(a, b time.Time) bool { return a.Format(time.RFC3339Nano) == b.Format(time.RFC3339Nano) }),
	cmp.Comparer(func(a, b netip.Addr) bool { return a == b }),
	cmp.Comparer(func(a, b actor.Ref[string]) bool { return a.String() == b.String() && a.System() == b.System() }),
}

// encoded is a value as it crosses the network.
type encoded struct{ Type, Payload string }

// plainCase is one value on one path. Node 1 encodes it, and node 2 decodes it.
type plainCase struct {
	name   string
	encode func(*plainCluster) encoded
	decode func(*plainCluster, encoded) (got, want any)
}

// onEachPath returns the cases of a value of a registered type. The function binds its refs to a system.
func onEachPath[T any](name string, value func(*actor.System) T) []plainCase {
	return onEachPathAs(name, value, value)
}

// onEachPathAs is like onEachPath for a receiver that has another type.
func onEachPathAs[S, R any](name string, sent func(*actor.System) S, received func(*actor.System) R) []plainCase {
	path := func(prefix string, encode func(*plainCluster, S) encoded, decode func(*plainCluster, encoded) any) plainCase {
		return plainCase{
			prefix + name,
			func(c *plainCluster) encoded { return encode(c, sent(c.Node(1).System())) },
			func(c *plainCluster, e encoded) (got, want any) { return decode(c, e), received(c.Node(2).System()) },
		}
	}
	return []plainCase{
		path("message/", func(c *plainCluster, m S) encoded { return c.encodeMessage(m) }, func(c *plainCluster, e encoded) any { return c.deliver(e) }),
		path("state/", encodeState[S], decodeState[R]),
		path("publication/", encodePublication[S], decodePublication[R]),
	}
}

// builtInMessage returns the case of a message that needs no registration. No codec can send such bytes, so
// the receiver gets those of this version, which the test has compared with the recorded ones.
func builtInMessage(m any) plainCase {
	return plainCase{
		strings.ReplaceAll(fmt.Sprintf("message/%T(%[1]v)", m), " ", ","),
		func(c *plainCluster) encoded { return c.encodeMessage(m) },
		func(c *plainCluster, _ encoded) (got, want any) { return c.deliver(m), m },
	}
}

// plainCluster has two nodes. Node 2 passes on what its actors receive, and its dead letters.
type plainCluster struct {
	*clustertest.Kit
	name     string // of the current case
	received chan any
	names    int // how many names of topics and entities are used

	holders    actor.Kind[bool]
	nextHolder actor.Behavior[bool] // the behavior of the entity that starts next
}

func runPlain(t *testing.T, f func(*plainCluster)) {
	c := new(plainCluster)
	c.holders = actor.NewKind("holder", func(string) actor.Behavior[bool] { return c.nextHolder })
	clustertest.Run(t, 2, func(node int) clusterd.Config {
		cfg := clusterd.Config{
			Expose:   []string{"inbox"},
			Services: []clusterd.Service{pubsub.Host(), sharding.Host(c.holders)},
			Logger:   slog.New(slog.DiscardHandler), // most dead letters are intended, and the others fail the test
		}
		cfg.Harness.Protocol = member.MinProtocol // states have another form once the upgrade is finalized
		cfg.Transport.Codecs = []remote.Codec{verbatim{}}
		if node == 2 {
			cfg.Transport.Codecs = []remote.Codec{remote.JSON(map[string]any{"released.Order": changedOrder{}})}
		}
		return cfg
	}, func(k *clustertest.Kit) {
		c.Kit, c.received = k, make(chan any, 1)
		time.Sleep(time.Minute) // until nothing moves
		spawnReceiver[any](c, "inbox")
		defer k.Node(2).System().Subscribe(func(event any) {
			if letter, ok := event.(*actor.DeadLetter); ok {
				c.received <- letter
			}
		})()
		f(c)
	})
}

func (c *plainCluster) newName() string {
	c.names++
	return fmt.Sprint("name", c.names)
}

func spawnReceiver[M any](c *plainCluster, name string) actor.Ref[M] {
	ref, err := actor.Spawn(c.Node(2).System(), name, actor.Func(func(_ *actor.Context[M], m M) error {
		c.received <- m
		return nil
	}))
	must(c.T, err)
	return ref
}

// receive returns the next message or dead letter of node 2, which must be an M.
func receive[M any](c *plainCluster) M {
	var got any
	select {
	case got = <-c.received:
	case <-time.After(time.Minute):
	}
	m, ok := got.(M)
	if !ok {
		c.T.Fatalf("%s: node 2 got %+v, want a %T", c.name, got, m)
	}
	return m
}

func (c *plainCluster) tell(name string, m any) {
	actor.RefOf[any](c.Node(1).System(), pa.NewPID(c.Address(2), name)).Tell(m)
}

// encodeMessage sends a message to a name that is not exposed, because that dead letter has the bytes from the wire.
func (c *plainCluster) encodeMessage(m any) encoded {
	c.tell("private", m)
	letter := receive[*actor.DeadLetter](c)
	u, ok := letter.Message.(*remote.Undecoded)
	if !ok || len(u.Payload) >= 1024 {
		c.T.Fatalf("%s: got the dead letter %+v, want a complete payload", c.name, letter)
	}
	return encoded{u.Type, string(u.Payload)}
}

func (c *plainCluster) deliver(m any) any {
	c.tell("inbox", m)
	return receive[any](c)
}

// verbatim sends an encoded value in place of the JSON codec.
type verbatim struct{}

func (verbatim) Name() string { return "json" }

func (verbatim) TypeOf(m any) (string, bool) {
	e, ok := m.(encoded)
	return strings.TrimPrefix(e.Type, "json:"), ok
}

func (verbatim) Append(b []byte, _ string, m any) ([]byte, error) {
	return append(b, m.(encoded).Payload...), nil
}

func (verbatim) Decode(string, []byte) (any, error) { return nil, remote.ErrUnknownType }

// encodePublication uses the fact that a JSON topic carries byte slices.
func encodePublication[M any](c *plainCluster, m M) encoded {
	publish(c, pubsub.NewJSONTopic[M], pubsub.NewTopic[[]byte], m)
	return encoded{"bytes", string(receive[[]byte](c))}
}

func decodePublication[M any](c *plainCluster, e encoded) any {
	publish(c, pubsub.NewTopic[[]byte], pubsub.NewJSONTopic[M], []byte(e.Payload))
	return receive[M](c)
}

// publish sends a message through a new topic.
func publish[S, R any](c *plainCluster, sender func(string) pubsub.Topic[S], receiver func(string) pubsub.Topic[R], m S) {
	name := c.newName()
	must(c.T, receiver(name).Subscribe(c.Node(2), spawnReceiver[R](c, name)))
	time.Sleep(5 * time.Second) // until node 1 knows the subscription
	must(c.T, sender(name).Publish(c.Node(1), m))
}

// holder is an entity that runs a function when it receives a message.
type holder[S any] struct {
	sharding.Movable[S]
	run func()
}

func (h *holder[S]) Receive(c *actor.Context[bool], _ bool) error {
	h.run()
	c.Reply(true)
	return nil
}

// withMovable calls f in a new entity on a node. Only an entity's Movable can bind refs.
func withMovable[S any](c *plainCluster, node int, f func(*sharding.Movable[S]) error) {
	id := c.newName()
	for sharding.Home(c.Node(node), c.holders.Name, id) != c.Address(node) {
		id = c.newName()
	}
	h := new(holder[S])
	c.nextHolder = h
	var failure error
	h.run = func() { failure = f(&h.Movable) }
	_, err := actor.Ask[bool](c.T.Context(), sharding.Ref(c.Node(node), c.holders, id).With(true).Within(time.Minute))
	if err = errors.Join(err, failure); err != nil {
		c.T.Fatalf("%s: %v", c.name, err)
	}
}

// encodeState returns the type and the state of the message Entity, which frames.txt has.
func encodeState[S any](c *plainCluster, state S) encoded {
	var snapshot proto.Message
	withMovable(c, 1, func(m *sharding.Movable[S]) (err error) {
		m.State = state
		snapshot, err = m.Snapshot()
		return err
	})
	payload, err := proto.Marshal(snapshot)
	must(c.T, err)
	return encoded{string(proto.MessageName(snapshot)), string(payload)}
}

func decodeState[S any](c *plainCluster, e encoded) (state any) {
	typ, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(e.Type))
	must(c.T, err)
	snapshot := typ.New().Interface()
	must(c.T, proto.Unmarshal([]byte(e.Payload), snapshot))
	withMovable(c, 2, func(m *sharding.Movable[S]) error {
		err := m.Restore(snapshot)
		state = m.State
		return err
	})
	return state
}
