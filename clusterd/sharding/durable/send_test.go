package durable_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// sender passes on what it gets, to a ref that its id names.
type sender struct {
	to func(*actor.System) actor.Addressable
}

func (s sender) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	if err := c.Send(s.to(c.System()), m); err != nil {
		return err
	}
	c.Reply(m)
	return nil
}

// TestRefusedSendBlocksNobody: a message that its receiver refuses has an end that is
// counted, and the next one arrives. What is for no durable entity is refused at once.
func TestRefusedSendBlocksNobody(t *testing.T) {
	kind := durable.NewKind("sender", func(id string) durable.Behavior[*wrapperspb.StringValue] {
		return sender{func(sys *actor.System) actor.Addressable {
			if id == "astray" {
				return actor.EntityRef[any](sys, "nobody", "x")
			}
			return Reader.Ref(sys, "r")
		}}
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4, Replicas: 1}, kind, Reader)}}
	}, func(k *clustertest.Kit) {
		send := func(id, text string) error {
			_, err := durable.Ask[*wrapperspb.StringValue](k.T.Context(), durable.Ref(k.Node(1), kind, id).With(wrapperspb.String(text)))
			return err
		}
		for _, text := range []string{"w 1", "bad", "w 2"} {
			if err := send("a", text); err != nil {
				k.T.Error(err)
			}
		}
		checkLines(k, "r", map[string]int64{"w": 2})
		if s, err := durable.StatusOf(k.Node(1)); err != nil || s.Undelivered != 1 {
			k.T.Errorf("status: got %d undelivered, %v, want 1", s.Undelivered, err)
		}
		if err := send("astray", "x"); err == nil {
			k.T.Error("a message for a kind that is not durable was taken")
		}
	})
}

// TestRepeatedSendsAreNoDeadLetters: what was on its way to a node that crashed comes again. So
// nobody who looks at dead letters is told that it was lost.
func TestRepeatedSendsAreNoDeadLetters(t *testing.T) {
	kind := durable.NewKind("sender", func(id string) durable.Behavior[*wrapperspb.StringValue] {
		return sender{func(sys *actor.System) actor.Addressable { return Reader.Ref(sys, "reader of "+id) }}
	})
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 16}, kind, Reader)}}
	}, func(k *clustertest.Kit) {
		k.Settle()
		time.Sleep(time.Minute) // the shards are where they stay
		var senders []string
		for i := range 100 {
			if id := fmt.Sprint(i); sharding.Home(k.Node(1), kind.Name, id) != k.Address(3) {
				senders = append(senders, id)
			}
		}
		if len(senders) == 0 {
			k.T.Fatal("all senders run on node 3")
		}
		k.Kill(3)
		for _, id := range senders {
			durable.Ref(k.Node(1), kind, id).Tell(wrapperspb.String("w 1"))
		}
		time.Sleep(time.Minute)
		for _, id := range senders {
			checkLines(k, "reader of "+id, map[string]int64{"w": 1})
		}
		for i := 1; i <= 2; i++ {
			if lost := k.Node(i).System().DeadLetters(); lost != (actor.DeadLetterCounts{}) {
				k.T.Errorf("node %d has the dead letters %+v", i, lost)
			}
		}
	})
}

// TestRepeatedSendStartsNobody: a message deletes its receiver, and is repeated since the
// confirmation is slow. Started must not bring the entity back then.
func TestRepeatedSendStartsNobody(t *testing.T) {
	plan := script{
		started: func(c *durable.Context, _ *int64) error { return c.After(time.Hour, "bill", wrapperspb.Int64(0)) },
		receive: func(c *durable.Context, _ *int64, _ int64) error { c.Delete(); return nil },
	}.kind("plan")
	relay := script{receive: func(c *durable.Context, _ *int64, m int64) error {
		c.Reply(wrapperspb.Int64(m))
		return c.Send(plan.Ref(c.System(), "p"), wrapperspb.Int64(m))
	}}.kind("relay")
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, plan, relay)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		time.Sleep(5 * time.Second)
		for i := 1; i <= 3; i++ {
			k.Slow(i, i%3+1, 300*time.Millisecond)
		}
		if _, err := durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), relay, "r").With(wrapperspb.Int64(1))); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		for e, err := range durable.Entities(k.T.Context(), k.Node(1), plan.Name) {
			k.T.Errorf("got the entity %q, %v, want none", e.ID, err)
		}
	})
}

func TestDroppedSendIsLogged(t *testing.T) {
	payer := fanOut(func(int64) (string, string) { return "bank", "" })
	refuses := script{receive: func(*durable.Context, *int64, int64) error { return errors.New("account closed") }}.kind("bank")
	wantsText := Journal
	wantsText.Name = "bank"
	timesOut := actor.NewKind("bank", func(string) actor.Behavior[any] {
		return actor.Func(func(c *actor.Context[any], _ any) error { c.Fail(context.DeadlineExceeded); return nil })()
	})
	for reason, services := range map[string][]clusterd.Service{
		"account closed":    {oneShard(1, payer, refuses)},
		"accepts":           {oneShard(1, payer, wantsText)},
		"deadline exceeded": {oneShard(1, payer), sharding.Host(timesOut)},
	} {
		t.Run(reason, func(t *testing.T) {
			runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
				durable.Ref(k.Node(1), payer, "ada").Tell(wrapperspb.Int64(1))
				time.Sleep(time.Second)
				log.wantOne(k.T, "durable send dropped", "bank/0", "google.protobuf.Int64Value", reason)
			}, services...)
		})
	}
}

// TestSendThatWantsTooManyTimers: the caller's error names the limit. What was sent waits a day for timers
// to end. Then it is a dead letter, and what follows it arrives.
func TestSendThatWantsTooManyTimers(t *testing.T) {
	longtest.OrRace(t)
	clock := script{receive: func(c *durable.Context, set *int64, more int64) (err error) {
		for ; more > 0 && err == nil; more-- {
			*set++
			err = c.After(1000*time.Hour, fmt.Sprint(*set), wrapperspb.Int64(0))
		}
		return err
	}}.kind("clock")
	relay := script{receive: func(c *durable.Context, _ *int64, m int64) error {
		return c.Send(clock.Ref(c.System(), "c"), wrapperspb.Int64(m))
	}}.kind("relay")
	durabletest.Run(t, func(k *durabletest.Kit) {
		if _, err := askKit(k, clock, "c", 1001); !errors.Is(err, durable.ErrFull) || !strings.Contains(err.Error(), "1000 timers") {
			k.Errorf("got %v, want ErrFull with the limit", err)
		}
		for _, m := range []int64{1000, 1, 0} {
			relay.Ref(k.System(), "r").Tell(wrapperspb.Int64(m))
		}
		k.Advance(23 * time.Hour)
		if lost := k.DeadLetters(); len(lost) != 0 {
			k.Errorf("got the dead letters %v before a day is over", lost)
		}
		k.Advance(2 * time.Hour)
		if lost := k.DeadLetters(); len(lost) != 1 || !errors.Is(lost[0].Reason, durable.ErrFull) {
			k.Errorf("got the dead letters %v, want one for ErrFull", lost)
		}
	}, clock, relay)
}

// TestSendToInvalidReceiver: beside package sharding any kind may come to be hosted, but none whose
// name is not allowed. The sender gets an error immediately, as in a kit.
func TestSendToInvalidReceiver(t *testing.T) {
	names := []string{"", strings.Repeat("k", 65), "\xff"}
	relay := script{receive: func(c *durable.Context, _ *int64, i int64) error {
		c.Reply("sent")
		if int(i) == len(names) {
			return c.Send(nil, wrapperspb.Int64(1))
		}
		return c.Send(actor.EntityRef[any](c.System(), names[i], "x"), wrapperspb.Int64(1))
	}}.kind("relay")
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, relay), sharding.Proxy()}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		for i, want := range []string{"no kind", "no kind", "no kind", "zero Ref"} {
			_, err := durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), relay, "r").With(wrapperspb.Int64(int64(i))))
			if !strings.Contains(fmt.Sprint(err), want) {
				k.T.Errorf("case %d: got %v, want %q in it", i, err, want)
			}
		}
	})
}

var laterTypes atomic.Int32

// laterType makes a type of message that this program does not know until it is registered.
func laterType(t *testing.T) protoreflect.MessageType {
	t.Helper()
	name := fmt.Sprint("Later", laterTypes.Add(1))
	file, err := protodesc.NewFile(&descriptorpb.FileDescriptorProto{
		Name: new(name + ".proto"), Package: new("durable.test"),
		MessageType: []*descriptorpb.DescriptorProto{{Name: new(name)}},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return dynamicpb.NewMessageType(file.Messages().Get(0))
}

// typeLog writes down the type of what it gets. Entity "a" forwards its messages to "b".
type typeLog struct {
	id  string
	got wrapperspb.StringValue
}

func (n *typeLog) State() proto.Message { return &n.got }

func (n *typeLog) Receive(c *durable.Context, m proto.Message) error {
	if n.id == "a" {
		return c.Send(durable.Kind[proto.Message]{Name: "typelog"}.Ref(c.System(), "b"), m)
	}
	n.got.Value += string(m.ProtoReflect().Descriptor().Name()) + " "
	return nil
}

var TypeLog = durable.NewKind("typelog", func(id string) durable.Behavior[proto.Message] { return &typeLog{id: id} })

// TestSendOfANewerProgram: in a roll an older node may get a message whose type only the
// newer program knows. It waits until a program has the type, a day at most, and those after
// it with it.
func TestSendOfANewerProgram(t *testing.T) {
	for name, known := range map[string]bool{"comes": true, "never comes": false} {
		t.Run(name, func(t *testing.T) {
			later := laterType(t)
			durabletest.Run(t, func(k *durabletest.Kit) {
				a := TypeLog.Ref(k.System(), "a")
				a.Tell(later.New().Interface())
				a.Tell(wrapperspb.String("behind it"))
				k.Advance(5 * time.Minute)
				want := ""
				check := func() {
					k.Helper()
					var got wrapperspb.StringValue
					if k.State(TypeLog, "b", &got); got.Value != want {
						k.Errorf("got %q, want %q", got.Value, want)
					}
				}
				if check(); len(k.DeadLetters()) > 0 {
					k.Errorf("dead letters: %v", k.DeadLetters()[0].Reason)
				}
				if known {
					if err := protoregistry.GlobalTypes.RegisterMessage(later); err != nil {
						k.Fatal(err)
					}
					want = string(later.Descriptor().Name()) + " StringValue "
					k.Advance(time.Minute)
				} else {
					want = "StringValue "
					k.Advance(24 * time.Hour)
					if dead := k.DeadLetters(); len(dead) != 1 || !strings.Contains(dead[0].Reason.Error(), "does not know") {
						k.Errorf("dead letters: %v, want one that tells why", dead)
					}
				}
				check()
			}, TypeLog)
		})
	}
}
