package proposal

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	"weak"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/roster"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// stage is a leader a with what it knows.
type stage struct {
	Config
	Situation
	drafts Builder
	views  viewchain.Chain
	facts  gossip.Table
}

func node(name string) member.Node { return member.Node{Address: name, UID: 1} }

// lead returns the leader of a settled view of members such as "a b~": ~ has no vote.
func lead(members string) *stage {
	s := &stage{
		Self: node("a"), Downing: downing.KeepMajority{}, Minimums: Minimums{{Count: 1}},
		MaxMessage: 64 << 10, Tombstones: time.Hour, BatchWindow: time.Second,
	}
	v := &memberstate.View{Number: 1, Open: true, NextUp: 1}
	for word := range strings.FieldsSeq(members) {
		info := member.Info{Protocol: 5, Finalized: 4, Voteless: strings.HasSuffix(word, "~")}
		info.NonVoting = info.Voteless
		v.Members = append(v.Members, member.Entry{Node: node(word[:1]), Status: member.Up, UpNumber: v.NextUp, Info: info})
		v.NextUp++
		s.say(word[:1], func(r *memberstate.Record) { r.Own.Info = info })
	}
	s.Situation = Situation{Now: time.Unix(1e9, 0), Views: &s.views, AllReachable: true, CanBecomeUp: func(*memberstate.Record) bool { return true }}
	s.decide(v)
	return s
}

// decide takes a view as decided and active.
func (s *stage) decide(v *memberstate.View) {
	s.views.Learn(v, s.Now, time.Hour)
	s.views.Activate(v.Number)
	s.Roster = roster.Roster{View: v, Facts: &s.facts}
}

// say has a node tell something of itself.
func (s *stage) say(name string, change func(*memberstate.Record)) {
	r := memberstate.Record{Node: node(name), Accepted: 1, Own: memberstate.Own{Present: true, Info: member.Info{Protocol: 5, Finalized: 4}}}
	if old := s.facts.Record(name); old != nil {
		r = *old
	}
	change(&r)
	r.Own.Version++
	s.facts.MergeRecord(&r)
}

// next returns the next view in short, such as "a b:leaving; removed c", and decides it.
func (s *stage) next() string {
	s.RosterSize = 0
	for range s.All() {
		s.RosterSize++
	}
	situation := s.Situation // the engine makes one for each call
	v, _ := s.drafts.Next(&s.Config, &situation)
	if v == nil {
		return ""
	}
	defer s.decide(v)
	var words []string
	for _, m := range v.Members {
		word := m.Address
		if m.Status != member.Up {
			word += ":" + strings.ToLower(m.Status.String())
		}
		if m.Info.Voteless {
			word += "~"
		}
		words = append(words, word)
	}
	for _, t := range v.Removed {
		if t.View == v.Number {
			words = append(words, fmt.Sprintf("-%s:%s", t.Address, t.Cause))
		}
	}
	return strings.Join(words, " ")
}

func (s *stage) want(t *testing.T, what, want string) {
	t.Helper()
	if got := s.next(); got != want {
		t.Errorf("%s: got view %q, want %q", what, got, want)
	}
}

func join(*memberstate.Record)      {}
func leaving(r *memberstate.Record) { r.Own.Leaving = true }
func drained(r *memberstate.Record) { r.Own.Drained = true }

func TestLeaving(t *testing.T) {
	s := lead("a b c")
	s.want(t, "at rest", "")
	s.say("b", leaving)
	s.want(t, "b leaves", "a b:leaving c")
	s.want(t, "it has not drained", "")
	s.say("b", drained)
	s.want(t, "it has drained", "a b:exiting c")
	s.want(t, "it is done", "a c -b:left")
	s.want(t, "at rest again", "")
}

func TestLastVoterStays(t *testing.T) {
	s := lead("a b~")
	s.say("a", leaving)
	s.say("a", drained)
	s.want(t, "the only voter leaves", "a b") // b gets a vote first
	s.want(t, "it leaves", "a:leaving b")
	s.want(t, "the other one stays", "a:exiting b")
}

// Removals are due at once; all else waits for a view that is active and whole.
func TestRemovalsWaitForNothing(t *testing.T) {
	s := lead("a b c")
	s.say("d", join)
	s.say("b", leaving)
	s.AllReachable = false
	s.want(t, "somebody is unreachable", "")
	s.DueForDowning = []member.Node{node("c")}
	s.want(t, "it has been for long", "a b -c:unreachable")
	s.DueForDowning, s.AllReachable = nil, true
	s.want(t, "the rest has its turn", "a b:leaving d")
}

// Joiners come in batches: at once where they are as many as the voters, else after a
// while, and never more than the voters.
func TestJoining(t *testing.T) {
	s := lead("a b")
	s.say("c", join)
	s.want(t, "one joins two", "")
	if _, due := s.drafts.Next(&s.Config, &s.Situation); !due.Equal(s.Now.Add(s.BatchWindow)) {
		t.Errorf("it is due at %v, want after %v", due, s.BatchWindow)
	}
	s.Now = s.Now.Add(s.BatchWindow)
	s.want(t, "nobody else came", "a b c")
	for _, name := range []string{"d", "e", "f", "g", "h"} {
		s.say(name, join)
	}
	s.want(t, "five join three", "a b c d e f")
	s.say("g", func(r *memberstate.Record) { r.Wanted = member.CauseDown })
	s.want(t, "one of the others is not wanted, and holds nobody up", "a b c d e f h -g:down")
}

func TestMinimums(t *testing.T) {
	s := lead("a")
	s.View.Open, s.Minimums = false, Minimums{{Count: 3}, {Role: "db", Count: 1}}
	s.say("b", join)
	s.want(t, "two of three", "")
	s.say("c", join)
	s.want(t, "nobody has the role", "")
	s.say("c", func(r *memberstate.Record) { r.Own.Info.Roles = []string{"db"} })
	s.want(t, "all are there", "a b") // no more than there are voters
	if s.View.Open {
		t.Error("the cluster is open with two of three members")
	}
	s.Now = s.Now.Add(s.BatchWindow)
	s.next()
	s.Now = s.Now.Add(s.BatchWindow)
	s.want(t, "the batch is closed", "a b c")
	if !s.View.Open {
		t.Error("the cluster is not open though all are there")
	}
}

// What an operator finalizes binds those who come later, and is never torn.
func TestFinalized(t *testing.T) {
	s := lead("a b")
	old := func(r *memberstate.Record) { r.Own.Info.Protocol = 4 }
	s.say("c", old)
	s.Now = s.Now.Add(time.Minute)
	s.next()
	s.Now = s.Now.Add(time.Minute)
	s.want(t, "an old one joins", "a b c")
	finalize := func(r *memberstate.Record) { r.Own.Info.Finalized = 5 }
	s.say("a", finalize)
	s.next()
	if got := s.View.Finalized(); got != 4 {
		t.Errorf("version %d is finalized though c does not speak it", got)
	}
	s.say("c", func(r *memberstate.Record) { r.Wanted = member.CauseDown })
	s.next()
	s.next()
	if got := s.View.Finalized(); got != 5 {
		t.Errorf("version %d is finalized, want 5 now that all speak it", got)
	}
	s.say("d", old)
	s.want(t, "an old one comes too late", "a b -d:down")
}

// The leader that makes thousands of drafts makes none anew while nothing has changed.
func TestBuilderSkipsDraftWithoutChanges(t *testing.T) {
	s := lead("a b c")
	s.say("b", leaving)
	s.next()
	looked := 0
	s.say("d", join)
	s.CanBecomeUp = func(*memberstate.Record) bool { looked++; return false }
	for range 5 {
		s.want(t, "d is not fit", "")
	}
	s.AllReachable = false
	for range 5 {
		s.want(t, "somebody is unreachable", "")
	}
	if looked != 5 {
		t.Errorf("looked %d times at the joiner, want 5 while it may become fit", looked)
	}
	if got := testing.AllocsPerRun(5, func() { s.drafts.Next(&s.Config, &s.Situation) }); got != 0 {
		t.Errorf("got %v allocations while nothing has changed, want no draft", got)
	}
	if s.DueForDowning = []member.Node{node("c")}; !slices.Contains(strings.Fields(s.next()), "-c:unreachable") {
		t.Error("what has changed was overlooked")
	}
}

// A view must not keep the one before it alive, or a leader holds all that it ever wrote.
func TestOldViewsAreGarbage(t *testing.T) {
	s := lead("a b c")
	s.say("b", leaving)
	s.next()
	old := weak.Make(s.View)
	s.say("c", leaving)
	s.next()
	s.say("b", drained)
	s.next()
	runtime.GC()
	if old.Value() != nil {
		t.Errorf("view %d is kept beside view %d", old.Value().Number, s.View.Number)
	}
	runtime.KeepAlive(s)
}

// In a crash loop a member and its successor may both be wanted out. A view has room for one
// tombstone an address.
func TestMemberAndJoinerAtOneAddress(t *testing.T) {
	s := lead("a b c")
	s.say("b", func(r *memberstate.Record) { r.UID, r.Wanted = 2, member.CauseDown })
	s.want(t, "the member", "a c -b:replaced")
	s.want(t, "its successor", "a c -b:down")
}
