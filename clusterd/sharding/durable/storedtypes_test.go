package durable_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

// formerType returns a message with the fields of an Int64Value, whose type is not in the registry.
func formerType(t *testing.T, name string) proto.Message {
	t.Helper()
	message := protodesc.ToDescriptorProto(wrapperspb.Int64(0).ProtoReflect().Descriptor())
	message.Name = &name
	file, err := protodesc.NewFile(&descriptorpb.FileDescriptorProto{
		Name: new("former.proto"), Package: new("former"), MessageType: []*descriptorpb.DescriptorProto{message},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	m := dynamicpb.NewMessage(file.Messages().Get(0))
	m.Set(m.Descriptor().Fields().Get(0), protoreflect.ValueOfInt64(7))
	return m
}

// archive stores a message in the way that a command names, and adds up the numbers that it gets back.
type archive struct {
	stored proto.Message
	sum    int64
}

func archives(stored proto.Message) durable.Kind[any] {
	return durable.Kind[any]{Name: "archive", SnapshotEvery: 2, New: func(string) durable.Behavior[any] { return &archive{stored: stored} }}
}

func (a *archive) Receive(c *durable.Context, m any) error {
	c.Reply(wrapperspb.Int64(a.sum))
	switch m {
	case "event":
		return c.Persist(a.stored)
	case "snapshot":
		return errors.Join(c.Persist(wrapperspb.Int64(0)), c.Persist(wrapperspb.Int64(0)))
	case "timer":
		return c.After(30*time.Second, "t", a.stored)
	case "send":
		return c.Send(actor.EntityRef[any](c.System(), c.Kind(), c.ID()), a.stored)
	case "delete":
		c.Delete()
	}
	if n, ok := m.(*wrapperspb.Int64Value); ok {
		return c.Persist(n)
	}
	return nil
}

func (a *archive) Apply(m proto.Message) error {
	n, _ := m.(*wrapperspb.Int64Value)
	a.sum += n.GetValue()
	return nil
}

func (a *archive) Snapshot() (proto.Message, error) { return a.stored, nil }
func (a *archive) Restore(m proto.Message) error    { return a.Apply(m) }

// archived returns the configuration of a store in which the entity "a" has handled the commands.
func archived(t *testing.T, kind durable.Kind[any], commands ...string) durable.Config {
	cfg := durable.Config{Shards: 1, Replicas: 1, Store: new(store.Memory)}
	runLogged(t, 1, func(k *clustertest.Kit, _ *warningLog) {
		for _, command := range commands {
			if _, err := durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), kind, "a").With(command)); err != nil {
				k.T.Fatal(err)
			}
		}
	}, durable.Host(cfg, kind))
	return cfg
}

var storedUses = []string{"event", "snapshot", "timer", "send"}

func TestUnknownStoredTypeIsReportedAtStart(t *testing.T) {
	kind := archives(formerType(t, "Paid"))
	for _, use := range storedUses {
		t.Run(use, func(t *testing.T) {
			runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
				log.wantOne(k.T, "stored message type is unknown", "kind=archive", "types=former.Paid")
			}, durable.Host(archived(t, kind, use), kind))
		})
	}
}

func TestUnknownStoredKindIsReportedAtStart(t *testing.T) {
	runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
		log.wantOne(k.T, "stored kind is not hosted", "kind=archive")
	}, durable.Host(archived(t, archives(wrapperspb.Int64(1)), "event"), Counter))
}

func TestDeletedTypesAndKindsAreNotReported(t *testing.T) {
	runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
		if lines := log.with("stored"); len(lines) > 0 {
			k.T.Errorf("got the warnings %v, want none", lines)
		}
	}, durable.Host(archived(t, archives(formerType(t, "Paid")), "event", "delete"), Counter))
}

// renames counts the aliases of this process, which cannot be removed.
var renames atomic.Int64

func TestRenamedStoredTypeIsReadThroughAlias(t *testing.T) {
	for _, use := range storedUses {
		t.Run(use, func(t *testing.T) {
			former := formerType(t, fmt.Sprint("Renamed", renames.Add(1)))
			cfg := archived(t, archives(former), use)
			if err := remote.AliasType(string(proto.MessageName(former)), new(wrapperspb.Int64Value)); err != nil {
				t.Fatal(err)
			}
			kind := archives(wrapperspb.Int64(0))
			runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
				time.Sleep(time.Minute)
				sum, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), durable.Ref(k.Node(1), kind, "a").With("read"))
				if lines := log.with("former."); sum.GetValue() != 7 || len(lines) > 0 {
					k.T.Errorf("got %v, %v and the warnings %v; want 7 and none", sum, err, lines)
				}
			}, durable.Host(cfg, kind))
		})
	}
}
