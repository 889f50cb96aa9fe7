package durable_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// eventCounter is a Sourced that counts its events. Message n persists n events, and is then refused if n
// is negative or zero.
type eventCounter struct {
	count    int64
	applied  *atomic.Int64
	snapshot func(count int64) (proto.Message, error)
}

func (l eventCounter) kind() durable.Kind[*wrapperspb.Int64Value] {
	return durable.NewKind("eventCounter", func(string) durable.Behavior[*wrapperspb.Int64Value] { return new(l) })
}

func (l *eventCounter) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	for range max(m.Value, -m.Value) {
		if err := c.Persist(m); err != nil {
			return err
		}
	}
	if m.Value <= 0 {
		return errors.New("refused")
	}
	c.Reply(wrapperspb.Int64(l.count))
	return nil
}

func (l *eventCounter) Apply(proto.Message) error {
	l.count++
	l.applied.Add(1)
	return nil
}

func (l *eventCounter) Snapshot() (proto.Message, error) { return l.snapshot(l.count) }

func (l *eventCounter) Restore(m proto.Message) error {
	l.count = m.(*wrapperspb.Int64Value).Value
	return nil
}

// carelessCounter changes its state outside Apply before it refuses the message 0.
type carelessCounter struct{ eventCounter }

func (l *carelessCounter) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	if m.Value == 0 {
		l.count = -1
	}
	return l.eventCounter.Receive(c, m)
}

func TestErrorLeavesSourcedEntityOfAnySizeUnchanged(t *testing.T) {
	kind := durable.NewKind("careless", func(string) durable.Behavior[*wrapperspb.Int64Value] {
		return &carelessCounter{eventCounter{applied: new(atomic.Int64)}}
	})
	kind.SnapshotEvery = 1 << 20
	for _, events := range []int64{1, 100, 20_000} {
		durabletest.Run(t, func(k *durabletest.Kit) {
			kind.Ref(k.System(), "l").Tell(wrapperspb.Int64(events))
			if _, err := askKit(k, kind, "l", 0); err == nil {
				k.Error("the message was not refused")
			}
			if count, err := askKit(k, kind, "l", 1); count != events+1 {
				k.Errorf("got %d, %v; want %d", count, err, events+1)
			}
		}, kind)
	}
}

func TestRefusalBeforePersistDoesNotReplay(t *testing.T) {
	var applied atomic.Int64
	kind := eventCounter{applied: &applied}.kind()
	kind.SnapshotEvery, kind.SkipReplayOnRefusal = 1<<20, true
	durabletest.Run(t, func(k *durabletest.Kit) {
		kind.Ref(k.System(), "l").Tell(wrapperspb.Int64(5000))
		for range 20 {
			if _, err := askKit(k, kind, "l", 0); err == nil {
				k.Error("the message was not refused")
			}
		}
		if applied.Load() != 5000 {
			k.Errorf("Apply was called %d times for 5000 events", applied.Load())
		}
		if _, err := askKit(k, kind, "l", -3); err == nil {
			k.Error("the message was not refused")
		}
		if count, err := askKit(k, kind, "l", 1); count != 5001 {
			k.Errorf("got %d, %v; want 5001, since a refusal after Persist undoes its events", count, err)
		}
	}, kind)
}

func TestFailingSnapshotDoesNotFailWrites(t *testing.T) {
	for name, fail := range map[string]func() (proto.Message, error){
		"error":         func() (proto.Message, error) { return nil, errors.New("no") },
		"nil":           func() (proto.Message, error) { return nil, nil },
		"invalid UTF-8": func() (proto.Message, error) { return wrapperspb.String("\xc3"), nil },
		"panic":         func() (proto.Message, error) { panic("no") },
	} {
		t.Run(name, func(t *testing.T) {
			var applied, failed atomic.Int64
			kind := eventCounter{applied: &applied, snapshot: func(count int64) (proto.Message, error) {
				if count <= 200 {
					failed.Add(1)
					return fail()
				}
				return wrapperspb.Int64(count), nil
			}}.kind()
			runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
				ref := durable.Ref(k.Node(1), kind, "l")
				for want := int64(1); want <= 300; want++ {
					if count, err := askNumber(ref, 1, time.Second); count != want {
						k.T.Fatalf("got %d, %v; want %d", count, err, want)
					}
				}
				log.wantOne(k.T, "cannot take a snapshot", "kind=eventCounter", "id=l")
				if failed.Load() > 20 {
					k.T.Errorf("Snapshot was tried %d times in 200 writes, want at most 20", failed.Load())
				}
				time.Sleep(5 * time.Second) // the entity is passivated
				applied.Store(0)
				if count, err := askNumber(ref, 1, time.Second); count != 301 || applied.Load() > 20 {
					k.T.Errorf("got %d, %v from %d events; want 301 from a recent snapshot", count, err, applied.Load())
				}
			}, durable.Host(durable.Config{Shards: 1, Replicas: 1, Idle: time.Second}, kind))
		})
	}
}

// total adds up what it receives, as events.
type total struct{ sum int64 }

func (s *total) Apply(ev proto.Message) error {
	s.sum += ev.(*wrapperspb.Int64Value).Value
	return nil
}

func (s *total) Snapshot() (proto.Message, error) { return wrapperspb.Int64(s.sum), nil }

func (s *total) Restore(m proto.Message) error {
	s.sum = m.(*wrapperspb.Int64Value).Value
	return nil
}

func (s *total) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	defer func() { c.Reply(wrapperspb.Int64(s.sum)) }()
	return c.Persist(m)
}

// TestSourcedHasNoStateToRead: who reads the state of an entity that stores events is told
// so, and does not get an empty one.
func TestSourcedHasNoStateToRead(t *testing.T) {
	events := durable.NewKind("events", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &total{} })
	snapshots := events
	snapshots.Name, snapshots.SnapshotEvery = "snapshots", 1
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, events, snapshots)}}
	}, func(k *clustertest.Kit) {
		for _, kind := range []durable.Kind[*wrapperspb.Int64Value]{events, snapshots} {
			if _, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), durable.Ref(k.Node(1), kind, "a").With(wrapperspb.Int64(5))); err != nil {
				k.T.Fatal(err)
			}
			var got wrapperspb.Int64Value
			check := func(how string, err error) {
				if err == nil || !strings.Contains(err.Error(), "Sourced") {
					k.T.Errorf("%s: %s: got %v, %v, want an error that tells why", kind.Name, how, &got, err)
				}
			}
			for e, err := range durable.Entities(k.T.Context(), k.Node(1), kind.Name) {
				if err != nil {
					k.T.Fatal(err)
				}
				check("Entry.State", e.State(&got))
			}
			_, err := durable.Peek(k.Node(1), kind.Name, "a", &got)
			check("Peek", err)
		}
	})
}

// replayed is a total that counts the events that it is given.
type replayed struct {
	total
	events *int
}

func (r *replayed) Apply(ev proto.Message) error {
	*r.events++
	return r.total.Apply(ev)
}

// TestEmptyEventsAreFolded: events without fields have no bytes. Snapshots take their place all
// the same, so an entity does not keep and replay all that it ever had.
func TestEmptyEventsAreFolded(t *testing.T) {
	events := 0
	kind := durable.NewKind("replayed", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &replayed{events: &events} })
	kind.SnapshotEvery = 10
	durabletest.Run(t, func(k *durabletest.Kit) {
		persist := func() {
			if _, err := durable.Ask[*wrapperspb.Int64Value](k.Context(), kind.Ref(k.System(), "r").With(wrapperspb.Int64(0))); err != nil {
				k.Fatal(err)
			}
		}
		for range 1000 {
			persist()
		}
		k.Restart()
		events = 0
		if persist(); events > 50 {
			k.Errorf("a start and one message apply %d events, want at most 50", events)
		}
	}, kind)
}

// document has a large text of which each event replaces the beginning.
type document struct {
	text               string
	applied, snapshots *int
}

func (d *document) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	if m.Value == "" {
		c.Reply(wrapperspb.String(d.text))
		return nil
	}
	return c.Persist(m)
}

func (d *document) Apply(ev proto.Message) error {
	edit := ev.(*wrapperspb.StringValue).Value
	d.text = edit + d.text[min(len(edit), len(d.text)):]
	*d.applied++
	return nil
}

func (d *document) Snapshot() (proto.Message, error) {
	*d.snapshots++
	return wrapperspb.String(d.text), nil
}

func (d *document) Restore(m proto.Message) error {
	d.text = m.(*wrapperspb.StringValue).Value
	return nil
}

// TestSnapshotOfAQuietEntity: a large snapshot comes to its end also where the entity leaves
// the memory between any two of its messages.
func TestSnapshotOfAQuietEntity(t *testing.T) {
	applied, snapshots := 0, 0
	kind := durable.NewKind("document", func(string) durable.Behavior[*wrapperspb.StringValue] {
		return &document{applied: &applied, snapshots: &snapshots}
	})
	durabletest.Run(t, func(k *durabletest.Kit) {
		ref := kind.Ref(k.System(), "d")
		ref.Tell(wrapperspb.String(strings.Repeat("a", 400<<10)))
		for range 30 {
			k.Advance(10 * time.Minute)
			ref.Tell(wrapperspb.String(strings.Repeat("b", 50<<10)))
		}
		k.Restart()
		applied = 0
		text, err := durable.Ask[*wrapperspb.StringValue](k.Context(), ref.With(wrapperspb.String("")))
		if want := strings.Repeat("b", 50<<10) + strings.Repeat("a", 350<<10); text.GetValue() != want || err != nil {
			k.Errorf("got another text, of %d bytes: %v", len(text.GetValue()), err)
		}
		if applied > 8 || snapshots > 5 {
			k.Errorf("%d events are kept after %d snapshots, want at most 8 and 5", applied, snapshots)
		}
	}, kind)
}
