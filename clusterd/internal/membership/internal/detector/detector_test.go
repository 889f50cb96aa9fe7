package detector

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	beat   = 250 * time.Millisecond
	accuse = 2600 * time.Millisecond
	probe  = accuse / 2
)

// table has one node that watches others.
type table struct {
	*Detector
	now   time.Time
	views viewchain.Chain
	links []*Link
}

func node(i int) member.Node {
	return member.Node{Address: fmt.Sprintf("h%03d:1", i), UID: uint64(i) + 1}
}

func (t *table) Others(yield func(member.Node, bool) bool) {
	for _, l := range t.links {
		if !yield(l.Node, l.Present) {
			return
		}
	}
}

func (t *table) Links(yield func(*Link) bool) { slices.Values(t.links)(yield) }

func (t *table) Link(n member.Node) *Link {
	i := slices.IndexFunc(t.links, func(l *Link) bool { return l.Node == n })
	if i < 0 {
		return nil
	}
	return t.links[i]
}

// lateness suspects after a fixed silence.
type lateness struct{ heard, patience time.Duration }

func (j *lateness) Heard(now time.Duration)        { j.heard = now }
func (j *lateness) Suspect(now time.Duration) bool { return now-j.heard >= j.patience }

// watching returns node 0 and n others, all of which are members and are watched as the
// shape of the cluster says.
func watching(n int, monitors ...member.Node) *table {
	t := &table{now: time.Unix(1e9, 0)}
	v := &memberstate.View{Number: 1, Members: []member.Entry{{Node: node(0), Status: member.Up}}}
	t.Detector = New(Config{
		Self: node(0), Heartbeat: beat, SuspectAfter: accuse, ProbeAfter: probe,
		Rand: rand.New(rand.NewPCG(1, 2)), Views: &t.views, Peers: t,
		NewLinkDetector: func(_, patience, now time.Duration) LinkDetector { return &lateness{now, patience} },
	})
	t.Advance(t.now)
	for i := range n {
		v.Members = append(v.Members, member.Entry{Node: node(i + 1), Status: member.Up})
		l := t.Detector.NewLink(node(i+1), true)
		l.Acked, l.Decided = 1, 1
		t.links = append(t.links, &l)
	}
	t.views.Learn(v, t.now, time.Hour)
	t.RebuildRing()
	t.ChooseTargets(n, Monitors{Nodes: monitors, MemberInterval: beat, JoinerInterval: beat})
	return t
}

// pass lets one interval pass, in which everybody answers but the silent.
func (t *table) pass(silent ...int) Report {
	t.now = t.now.Add(beat)
	t.Advance(t.now)
	for i, l := range t.links {
		if !slices.Contains(silent, i+1) {
			t.OnHeartbeat(l, &message.Heartbeat{Stamp: t.Stamp(), Echo: t.Stamp(), Counter: uint64(t.Stamp()), View: 1, Decided: 1})
		}
	}
	return t.Check()
}

// A member that falls silent is looked for by others, then suspected, and taken back
// with its first answer. Nobody else is.
func TestSilentMemberIsProbedThenSuspected(t *testing.T) {
	d := watching(4)
	for range 8 {
		if r := d.pass(); r.Changed || len(r.Probes) > 0 {
			t.Fatalf("got %+v while all answer", r)
		}
	}
	asked, silence := 0, time.Duration(0)
	for r := (Report{}); !r.Changed; {
		r = d.pass(2)
		silence += beat
		for _, p := range r.Probes {
			if asked++; p.Request.Subject != node(2) || len(p.To) != probeHelpers || slices.Contains(p.To, node(2)) {
				t.Errorf("got %v asked about %v, want the others about %v", p.To, p.Request.Subject, node(2))
			}
		}
		if r.Changed && (!slices.Equal(r.Suspected, []member.Node{node(2)}) || !slices.Equal(r.NewlySuspected, r.Suspected)) {
			t.Errorf("suspects %v, of which %v anew; want %v", r.Suspected, r.NewlySuspected, node(2))
		}
	}
	if silence < accuse || silence > accuse+beat || asked != probeTries {
		t.Errorf("suspected after %v and %d probes, want %v and %d", silence, asked, accuse, probeTries)
	}
	if r := d.pass(); !r.Changed || len(r.Suspected) != 0 {
		t.Errorf("got %+v after an answer, want nobody suspected", r)
	}
}

// Whom others reach is not suspected, but told of as one behind a broken link, for as
// long as they do and its loop goes on.
func TestIndirectProbe(t *testing.T) {
	d := watching(4)
	d.pass()
	counter := uint64(1 << 60)
	vouch := func(r Report) {
		for _, p := range r.Probes {
			counter++
			d.OnPingAck(d.links[1], &message.PingAck{Subject: node(2), Asker: node(0), Stamp: p.Request.Stamp, Counter: counter, View: 1, Decided: 1})
		}
	}
	var last Report
	for range 60 {
		last = d.pass(2)
		if vouch(last); len(last.Suspected) > 0 {
			t.Fatalf("suspects %v, whom others reach", last.Suspected)
		}
	}
	if !slices.Equal(last.IndirectOnly, []member.Node{node(2)}) {
		t.Errorf("reaches %v by way of others alone, want %v", last.IndirectOnly, node(2))
	}
	for counter = 0; len(last.Suspected) == 0; last = d.pass(2) { // its loop stands still now
		vouch(last)
		if counter > 100 {
			t.Fatal("who is wedged is not suspected, since others reach it")
		}
	}
}

// A ping ack that nobody asked for, or that is as old as a silence, tells nothing.
func TestUnsolicitedAndStalePingAcks(t *testing.T) {
	d := watching(4)
	d.pass()
	l := d.links[1]
	old := d.Stamp()
	if d.OnPingAck(l, &message.PingAck{Stamp: old, View: 9}); d.IndirectOnly(l) {
		t.Error("an ack that nobody asked for was taken")
	}
	for range int(accuse/beat) + 2 {
		d.pass(2)
	}
	if d.OnPingAck(l, &message.PingAck{Stamp: old, View: 9}); d.IndirectOnly(l) {
		t.Error("an ack from before the silence was taken")
	}
	if d.OnHeartbeat(l, &message.Heartbeat{Echo: old + 1}); d.Responsive(l) {
		t.Error("an answer to a heartbeat from before the silence was taken for a new one")
	}
	if d.OnPingAck(l, &message.PingAck{Stamp: d.Stamp()}); !d.IndirectOnly(l) {
		t.Error("a new ack was not taken")
	}
}

// Whoever does not take in a view is suspected by what it said after it had time for
// that, not by what it said before: in a large cluster it is heard of every few seconds.
func TestLagIsJudgedByLaterHeartbeats(t *testing.T) {
	d := watching(2)
	l := d.links[0]
	l.Acked, l.Since, l.lastHeardAt = 0, d.now.Add(-time.Hour), d.now
	d.views.DecidedAt = d.now.Add(time.Second - 2*accuse)
	if d.lagsBehindView(l) {
		t.Error("deaf by what it said before it had time to take in the view")
	}
	d.views.DecidedAt = d.now.Add(-time.Second - 2*accuse)
	if !d.lagsBehindView(l) {
		t.Error("not deaf though it had time to take in the view, and did not")
	}
}

// What the node slept through counts against nobody.
func TestSleepIsNoSilence(t *testing.T) {
	d := watching(4)
	d.pass()
	d.now = d.now.Add(time.Hour)
	d.Advance(d.now)
	d.AddStall(time.Hour)
	if r := d.pass(1, 2, 3, 4); r.Changed {
		t.Errorf("suspects %v after an hour of sleep", r.Suspected)
	}
	if before := d.Stamp(); !d.Advance(d.now.Add(-time.Minute)).Equal(d.now) || d.Stamp() != before {
		t.Error("the clock went back")
	}
}

// In a large cluster a node watches a few successors on the ring, and others in the
// place of those that it suspects. A monitor node watches all.
func TestChooseTargets(t *testing.T) {
	for _, c := range []struct {
		others, targets, watched int
		monitors                 []member.Node
	}{
		{reach.All - 1, reach.All - 1, reach.All - 1, nil},
		{100, reach.Successors, reach.Successors, nil},
		{100, reach.Successors, 100, []member.Node{node(0)}},
	} {
		if d := watching(c.others, c.monitors...); len(d.targets) != c.targets || len(d.checked) != c.watched {
			t.Errorf("of %d others got %d targets and %d watched, want %d and %d", c.others, len(d.targets), len(d.checked), c.targets, c.watched)
		}
	}
	d := watching(100)
	first := d.targets[0]
	first.Suspected = true
	d.ChooseTargets(100, Monitors{MemberInterval: beat, JoinerInterval: beat})
	if want := reach.Successors + 1; !slices.Contains(d.targets, first) || len(d.targets) != want || len(d.checked) != want {
		t.Errorf("beside %v, which is suspected, there are %d targets and %d watched, want %d", first.Node, len(d.targets), len(d.checked), want)
	}
}

// While twenty members have let in thousands who are in no view yet, they hear from the
// monitor nodes as often as a lease of twenty asks for.
func TestMemberIntervalAmongManyJoiners(t *testing.T) {
	d := watching(40, node(0))
	joiner := node(1000)
	l := d.Detector.NewLink(joiner, true)
	d.links = append(d.links, &l)
	d.ChooseTargets(5000, Monitors{Nodes: []member.Node{node(0)}, MemberInterval: 2 * beat, JoinerInterval: 5 * beat})
	for _, l := range d.links {
		want := 2 * beat
		switch {
		case l.target:
			want = beat
		case l.Node == joiner:
			want = 5 * beat
		}
		if l.interval != want {
			t.Errorf("%s expects a heartbeat every %v, want %v", l.Node.Address, l.interval, want)
		}
	}
}

// Where heartbeats are rare one without an answer is sent again, at doubling intervals;
// and a pace that changes all the time does not put the next one off for ever.
func TestRareHeartbeats(t *testing.T) {
	d := watching(1)
	l := d.links[0]
	l.setInterval(20 * beat)
	var first time.Time
	var after []time.Duration
	for len(after) < 5 {
		d.now = d.now.Add(beat)
		d.Advance(d.now)
		if !d.heartbeatDue(l) {
			continue
		}
		if first.IsZero() {
			first = d.now
		}
		after = append(after, d.now.Sub(first)/beat)
	}
	if !slices.Equal(after, []time.Duration{0, 1, 2, 4, 8}) {
		t.Errorf("got heartbeats after %d intervals, want repeats after 1, 2, 4 and 8", after)
	}
	const beats = 400
	count := 0
	for i := range beats {
		l.setInterval(time.Duration(20+i%2) * beat)
		l.lastEcho = d.Stamp() // it answers
		d.now = d.now.Add(beat)
		d.Advance(d.now)
		if d.heartbeatDue(l) {
			count++
		}
	}
	if least := beats / 21; count < least {
		t.Errorf("got %d heartbeats in %d beats while the pace changed, want %d", count, beats, least)
	}
}

// While a cluster changes its timing, a node with slower heartbeats is not taken for silent
// between two of them: a joiner would never become Up.
func TestSlowerHeartbeatsAreNotSilenceDuringTimingChange(t *testing.T) {
	d := watching(1)
	d.cfg.HeartbeatOfOthers = 4 * beat
	d.pass()
	for i := 1; i <= 8; i++ {
		if d.pass(1); d.JustHeard(d.links[0]) != (i < 8) {
			t.Errorf("silent for %d heartbeats: speaks %t", i, i == 8)
		}
	}
}
