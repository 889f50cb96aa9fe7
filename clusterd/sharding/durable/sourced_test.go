package durable_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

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

func TestRefusalBeforePersistDoesNotReplay(t *testing.T) {
	var applied atomic.Int64
	kind := eventCounter{applied: &applied}.kind()
	kind.SnapshotEvery = 1 << 20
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
