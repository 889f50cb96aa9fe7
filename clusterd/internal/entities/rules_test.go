package entities

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotplan"
	"github.com/pando-go/pando/clusterd/slots"
)

// page is an entity that keeps what it receives, line by line, but for orders.
type page struct {
	s    *scene
	text wrapperspb.StringValue
}

func (p *page) State() proto.Message { return &p.text }

func (p *page) Started(c *Context) error {
	if c.ID() == "boss" {
		p.s.terms = append(p.s.terms, router.Term(c.Context()))
	}
	return nil
}

func (p *page) Receive(c *Context, m *wrapperspb.StringValue) error {
	order, arg, _ := strings.Cut(m.Value, " ")
	switch order {
	case "refuse":
		return errors.New("refused")
	case "send":
		return c.Send(p.s.ref("reader"), wrapperspb.String(arg))
	case "delete":
		c.Delete()
	case "set":
		return c.At(time.Now().Add(time.Minute), "t", wrapperspb.String("rang"))
	case "cancel":
		c.Cancel("t")
	case "fill":
		for i := range shardstate.MaxTimers + 1 {
			if err := c.At(time.Now().Add(time.Hour), fmt.Sprint(i), wrapperspb.String("rang")); err != nil {
				return err
			}
		}
	default:
		p.text.Value += m.Value + "\n"
	}
	return nil
}

// scene is a shard without a cluster, whose log can be held up.
type scene struct {
	*actortest.Kit
	alone *Alone
	terms []string // under which the boss has started
	holds bool
	held  []Proposal

	confirmed []uint64 // of what was delivered
}

func (s *scene) ref(id string) actor.Ref[*wrapperspb.StringValue] {
	return actor.EntityRef[*wrapperspb.StringValue](s.System(), "page", id)
}

func (s *scene) tell(id string, orders ...string) {
	for _, text := range orders {
		s.ref(id).Tell(wrapperspb.String(text))
	}
	s.Settle()
}

// text is what an entity has in the shard's state.
func (s *scene) text(id string) string {
	s.Settle()
	var text wrapperspb.StringValue
	if rec := s.alone.State(0).Get(shardstate.Key{Kind: "page", ID: id}); rec != nil {
		if err := rec.Read(&text); err != nil {
			s.Fatal(err)
		}
	}
	return strings.TrimSpace(strings.ReplaceAll(text.Value, "\n", " "))
}

// hold keeps what is proposed out of the log, until release or a crash.
func (s *scene) hold() { s.holds = true }

func (s *scene) release() {
	s.holds = false
	for _, p := range s.held {
		s.alone.apply(p)
	}
	s.held = nil
	s.Settle()
}

func (s *scene) propose(p Proposal) {
	if s.holds {
		s.held = append(s.held, p)
		return
	}
	s.alone.apply(p)
}

func (s *scene) crash() {
	s.holds, s.held = false, nil
	if err := s.alone.Restart(); err != nil {
		s.Fatal(err)
	}
	s.Settle()
}

// deliver brings the reader a message of another shard.
func (s *scene) deliver(number uint64, text string) {
	s.deliverSend(&durablepb.Send{Number: number, Kind: "page", Id: "reader", Type: "google.protobuf.StringValue", Data: shardstate.Marshal(wrapperspb.String(text))})
}

// flag is a typed entity that exists after its method "set".
var flag = shardstate.Key{Kind: shardstate.TypedPrefix + "flag", ID: "a"}

func (s *scene) deliverToFlag(number uint64, method string) {
	s.deliverSend(&durablepb.Send{Number: number, Kind: flag.Kind, Id: flag.ID, Type: method, Since: time.Now().UnixNano()})
}

func (s *scene) deliverSend(send *durablepb.Send) {
	from := actortest.Spawn(s.Kit, actor.Func(func(_ *actor.Context[any], m any) error {
		if c, ok := m.(*durablepb.Confirmed); ok {
			s.confirmed = append(s.confirmed, c.GetNumber())
		}
		return nil
	}))
	s.System().Proto().Root.Send(entityPID(send.Kind, send.Id), &pa.MessageEnvelope{Sender: from.PID(), Message: &durablepb.Delivery{
		Shard: 9, Low: 1, Sends: []*durablepb.Send{send},
	}})
	s.Settle()
}

// ruleTests are rules that can be taken out, each with a scenario that tells what has gone wrong,
// "" for nothing.
var ruleTests = []struct {
	name     string
	without  rules
	scenario func(s *scene) string
}{
	{"what always runs starts again", rules{restart: true}, func(s *scene) string {
		s.tell("boss", "refuse")
		s.Advance(time.Minute)
		return unless(len(s.terms) == 2, "a minute after an error the boss does not run")
	}},
	{"terms grow", rules{term: true}, func(s *scene) string {
		s.crash()
		return unless(len(s.terms) == 2 && s.terms[0] < s.terms[1], "started under terms %v", s.terms)
	}},
	{"numbered entities are even", rules{numbered: true}, func(s *scene) string {
		daemons := &Kind{Always: map[string]bool{}}
		for i := range 16 {
			daemons.Always[fmt.Sprint(i)] = true
		}
		rt := &Runtime{cfg: Config{Shards: 256, without: s.alone.rt.cfg.without}, kinds: map[string]*Kind{"daemon": daemons}}
		members := []slots.Member{{Node: "a"}, {Node: "b"}, {Node: "c"}, {Node: "d"}}
		units := slotplan.Planner{Copies: 3}.PlanSets(make([][]slots.Node, 256), members, rt.NumberedShards()...)
		by := map[slots.Node]int{}
		for id := range daemons.Always {
			by[units[rt.ShardOf(slots.Of(id))][0]]++
		}
		return unless(by["a"] == 4 && by["b"] == 4 && by["c"] == 4 && by["d"] == 4, "16 daemons on 4 nodes: %v", by)
	}},
	{"a cancelled timer is silent", rules{arming: true}, func(s *scene) string {
		s.tell("reader", "set")
		s.hold()
		s.tell("reader", "cancel")
		s.Advance(time.Minute)
		s.release()
		return unless(s.text("reader") == "", "after its timer was cancelled the reader has %q", s.text("reader"))
	}},
	{"the count of sends outlives who sends", rules{counter: true}, func(s *scene) string {
		s.tell("author", "send 1", "delete")
		s.crash()
		s.tell("author", "send 2")
		return unless(s.text("reader") == "1 2", "sent 1 and 2, the reader has %q", s.text("reader"))
	}},
	{"the count begins at the clock", rules{clock: true}, func(s *scene) string {
		backup := s.alone.State(0).Freeze().Message()
		s.tell("author", "send 1")
		backup.Received = s.alone.State(0).Freeze().Message().Received // the reader is in another shard, whose store is not from a backup
		s.Advance(time.Second)
		old := shardstate.New(0, slots.Count)
		if err := old.Restore(shardstate.Marshal(backup)); err != nil {
			s.Fatal(err)
		}
		s.alone.Stop()
		s.alone.replica.(*wholeReplica).state.Store(old)
		s.alone.begin()
		s.tell("author", "send 2")
		return unless(s.text("reader") == "2", "sent 2 after a restore, the reader has %q", s.text("reader"))
	}},
	{"the shard knows what was taken", rules{memory: true}, func(s *scene) string {
		s.deliver(5, "once")
		s.tell("reader", "delete")
		s.deliver(5, "once")
		return unless(s.text("reader") == "", "deleted after it took a message, the reader has %q again", s.text("reader"))
	}},
	{"confirmed is what is committed", rules{committed: true}, func(s *scene) string {
		s.hold()
		s.deliver(5, "once")
		s.crash()
		return unless(len(s.confirmed) == 0 || s.text("reader") != "", "message %v was confirmed, and lost in a crash", s.confirmed)
	}},
	{"the shard knows what a typed entity has taken", rules{memory: true}, func(s *scene) string {
		s.deliverToFlag(5, "set")
		s.deliverToFlag(6, typed.DeleteMethod)
		s.deliverToFlag(5, "set")
		return unless(s.alone.State(0).Get(flag) == nil, "a repeated send has created the deleted entity again")
	}},
	{"a typed entity confirms what is committed", rules{committed: true}, func(s *scene) string {
		s.hold()
		s.deliverToFlag(5, "set")
		s.crash()
		return unless(len(s.confirmed) == 0 || s.alone.State(0).Get(flag) != nil, "send %v was confirmed, and lost in a crash", s.confirmed)
	}},
	{"a refused message was taken", rules{refusal: true}, func(s *scene) string {
		s.tell("author", "send refuse", "send 2")
		s.Advance(time.Hour)
		return unless(s.text("reader") == "2", "an hour after a message that it refused the reader has %q, want 2", s.text("reader"))
	}},
	{"timers have a limit", rules{bounds: true}, func(s *scene) string {
		s.tell("reader", "fill")
		n := s.alone.State(0).Get(shardstate.Key{Kind: "page", ID: "reader"}).TimerCount()
		return unless(n == 0, "an entity has %d timers", n)
	}},
	{"a listing is of one moment", rules{moment: true}, func(s *scene) string {
		for _, id := range []string{"a", "b", "c"} {
			s.tell(id, strings.Repeat("x", pageBytes))
		}
		l, ask := &lister{rt: s.alone.rt, listings: map[uint64]*listing{}}, &durablepb.List{Kind: "page"}
		var ids []string
		for more := true; more; {
			got, err := l.page(listCall{List: ask}, time.Now())
			if err != nil {
				s.Fatal(err)
			}
			for _, e := range got.GetEntities() {
				ids = append(ids, e.GetId())
			}
			ask.After, ask.Listing, more = ids[len(ids)-1], got.GetListing(), got.GetMore()
			s.tell("c", "delete")
			s.tell("a2", "new")
		}
		return unless(slices.Equal(ids, []string{"a", "b", "c"}), "there were a, b and c, and the pages have %v", ids)
	}},
}

func unless(ok bool, fault string, args ...any) string {
	if ok {
		return ""
	}
	return fmt.Sprintf(fault, args...)
}

// TestRules shows what each rule is there for: its scenario ends well with it, and not without.
func TestRules(t *testing.T) {
	for _, r := range ruleTests {
		t.Run(strings.ReplaceAll(r.name, " ", "-"), func(t *testing.T) {
			if fault := play(t, rules{}, r.scenario); fault != "" {
				t.Errorf("with all rules: %s", fault)
			}
			fault := play(t, r.without, r.scenario)
			if t.Log("without it:", fault); fault == "" {
				t.Error("nothing goes wrong without it")
			}
		})
	}
}

func play(t *testing.T, without rules, scenario func(*scene) string) (fault string) {
	actortest.Run(t, func(k *actortest.Kit) {
		s := &scene{Kit: k}
		kind := newKind("page", Quorum, func(string) Behavior[*wrapperspb.StringValue] { return &page{s: s} })
		kind.Always = map[string]bool{"boss": true}
		cfg := testConfig(k.System(), kind)
		flags := typed.NewKind(flag.Kind)
		flags.Add(&typed.Method{Name: "set", Role: typed.Write, Run: func(t *typed.Turn) *durablepb.Outcome {
			t.SetState(1, nil)
			return typed.OK(nil)
		}})
		cfg.without, cfg.Typed = without, &typed.Application{Kinds: map[string]*typed.Kind{flag.Kind: flags}}
		var err error
		if s.alone, err = RunAlone(cfg, newWholeReplica()); err != nil {
			k.Fatal(err)
		}
		s.alone.propose = s.propose
		s.Settle()
		fault = scenario(s)
	})
	return fault
}
