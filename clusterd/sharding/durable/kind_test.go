package durable_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

// Of the messages for a kind the first one is measured, and then one in 64, whichever
// entities and shards they are for.
func TestTimings(t *testing.T) {
	clustertest.Run(t, 1, hosts(new(disks), durable.Config{Shards: 4, Replicas: 1}), func(k *clustertest.Kit) {
		settled(k, 1, 1)
		for i := range 130 {
			if _, err := add(k, 1, fmt.Sprint("c", i%10), 1); err != nil {
				t.Fatal(err)
			}
		}
		want := map[string]uint64{Counter.Name: 3, Journal.Name: 0}
		for _, timing := range durable.Timings(k.Node(1)) {
			waited, _, _ := timing.Waiting.Histogram()
			handled, _, _ := timing.Handling.Histogram()
			if n := want[timing.Kind]; waited != n || handled != n {
				t.Errorf("%s: %d were measured while they waited, %d while they were handled, want %d", timing.Kind, waited, handled, n)
			}
			delete(want, timing.Kind)
		}
		if len(want) > 0 {
			t.Errorf("nothing was told of %v", want)
		}
	})
}

// Who asks an entity of a kind that the node of its shard does not host hears that at once.
func TestKindThatSomeNodesLack(t *testing.T) {
	config := func(i int) clusterd.Config {
		kinds := []durable.AnyKind{Counter, Journal}
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4}, kinds[i/3:]...)}}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		refused := 0
		for i := range 32 {
			if _, err := add(k, 1, fmt.Sprint("c", i), 1); err != nil {
				refused++
				if !errors.Is(err, durable.ErrBadID) || !errors.Is(err, durable.ErrNotDone) {
					t.Fatal(err)
				}
			}
		}
		if refused == 0 || refused == 32 {
			t.Errorf("%d of 32 entities were refused, want those of node 3", refused)
		}
	})
}

// TestWorkForAKindThatIsNotHosted: nodes restart with a program that lacks a kind. Its timers, and
// what is sent to it, wait for one that has it, and the log says so.
func TestWorkForAKindThatIsNotHosted(t *testing.T) {
	longtest.OrRace(t)
	const jobs = 16
	for name, c := range map[string]struct {
		first string // the kind that has the timers
		want  string
	}{
		"timers": {"job", `durable timer failed.*kind=job.*no kind`},
		"sends":  {"relay", `send is delayed.*kind=job`},
	} {
		t.Run(name, func(t *testing.T) {
			var mu sync.Mutex
			done := map[string]int64{} // the states of the jobs, which omit the runs that a move has discarded
			job := later("job", func(c *durable.Context, state *int64) error {
				mu.Lock()
				defer mu.Unlock()
				*state++
				done[c.ID()] = *state
				return nil
			})
			countDone := func() (sum int64) {
				mu.Lock()
				defer mu.Unlock()
				for _, state := range done {
					sum += state
				}
				return sum
			}
			relay := later("relay", func(c *durable.Context, _ *int64) error {
				err := c.Send(job.Ref(c.System(), "of "+c.ID()), wrapperspb.Int64(1))
				if err != nil { // on the node without the kind
					return c.After(time.Second, "later", wrapperspb.Int64(1))
				}
				return nil
			})
			var log bytes.Buffer
			logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
			kinds, stores := []durable.AnyKind{relay, job}, make([]store.Memory, 3)
			clustertest.Run(t, 3, func(i int) clusterd.Config {
				host := durable.Host(durable.Config{Shards: 4, Store: &stores[i-1]}, kinds...)
				return clusterd.Config{Logger: logger, Services: []clusterd.Service{host}}
			}, func(k *clustertest.Kit) {
				settled(k, 3, 1, 2, 3)
				time.Sleep(5 * time.Second)
				first := map[string]durable.Kind[*wrapperspb.Int64Value]{"job": job, "relay": relay}[c.first]
				for i := range jobs {
					durable.Ref(k.Node(1), first, fmt.Sprint(i)).Tell(wrapperspb.Int64(0))
				}
				time.Sleep(time.Second)
				for _, hosted := range []int{1, 2} {
					kinds = kinds[:hosted]
					k.Kill(3)
					k.Restart(3)
					time.Sleep(2 * time.Minute)
					if got := countDone(); (got == jobs) != (hosted == 2) {
						k.T.Errorf("node 3 hosts %d kinds: %d of %d jobs are done", hosted, got, jobs)
					}
				}
			})
			if !regexp.MustCompile(c.want).Match(log.Bytes()) {
				t.Errorf("want %q in the log:\n%s", c.want, &log)
			}
		})
	}
}

// TestSendToAForgottenKind: with package sharding any kind may be another node's, so Send cannot
// refuse one that nobody was given. The log tells that the message waits.
func TestSendToAForgottenKind(t *testing.T) {
	forgotten := later("job", nil)
	relay := later("relay", func(c *durable.Context, _ *int64) error {
		return c.Send(forgotten.Ref(c.System(), "j"), wrapperspb.Int64(1))
	})
	var log bytes.Buffer
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{
			Logger:   slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})),
			Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, relay), sharding.Proxy()},
		}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		durable.Ref(k.Node(1), relay, "r").Tell(wrapperspb.Int64(1))
		time.Sleep(3 * time.Minute)
	})
	if want := `send is delayed.*job/j.*error=`; !regexp.MustCompile(want).Match(log.Bytes()) {
		t.Errorf("want %q in the log:\n%s", want, &log)
	}
}

// later is a kind that does its work at once for the message 1, and in half a minute for 0.
func later(name string, work func(c *durable.Context, state *int64) error) durable.Kind[*wrapperspb.Int64Value] {
	return script{receive: func(c *durable.Context, state *int64, m int64) error {
		if m == 0 {
			return c.After(30*time.Second, "later", wrapperspb.Int64(1))
		}
		return work(c, state)
	}}.kind(name)
}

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

// TestKindChangesHowItStores: a Stateful and a Sourced refuse each other's data, and leave it whole.
func TestKindChangesHowItStores(t *testing.T) {
	stateful, sourced := Counter, Journal
	stateful.Name, sourced.Name = Journal.Name, Counter.Name
	ask := func(k *clustertest.Kit, kind string, m any) (any, error) {
		return durable.Ask[any](k.T.Context(), actor.RefOf[any](k.Node(1).System(), pa.NewPID(actor.EntityAddress, kind+"/a")).With(m))
	}
	text, one := wrapperspb.String("x"), wrapperspb.Int64(1)
	for name, c := range map[string]struct {
		first, second     durable.AnyKind
		toFirst, toSecond any
	}{Journal.Name: {Journal, stateful, text, one}, Counter.Name: {Counter, sourced, one, text}} {
		var d disks
		var answers []string
		useFirst := func(k *clustertest.Kit) {
			answer, err := ask(k, name, c.toFirst)
			if answers = append(answers, fmt.Sprint(answer)); err != nil {
				k.T.Error(err)
			}
		}
		runOn(t, &d, "", c.first, nil, useFirst)
		runOn(t, &d, "", c.second, nil, func(k *clustertest.Kit) {
			if _, err := ask(k, name, c.toSecond); !errors.Is(err, durable.ErrNotDone) || !strings.Contains(err.Error(), "has stored this entity") {
				k.T.Errorf("%s: got %v, want a refusal", name, err)
			}
		})
		if runOn(t, &d, "", c.first, nil, useFirst); answers[0] == answers[1] {
			t.Errorf("%s has begun anew: it answers %q", name, answers)
		}
	}
}

func TestKindWithThePrefixOfTypedEntitiesIsRefused(t *testing.T) {
	_, err := clusterd.Start(t.Context(), clusterd.Config{
		Name: "test", Listen: "127.0.0.1:0", FoundAlone: true, Logger: slog.New(slog.DiscardHandler),
		Services: []clusterd.Service{durable.Host(durable.Config{InMemory: true}, later("typed:job", nil))},
	})
	if want := `kind "typed:job": the prefix "typed:" is reserved; name it "typed~job"`; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q in it", err, want)
	}
}
