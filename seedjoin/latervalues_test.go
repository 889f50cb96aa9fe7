package seedjoin

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// TestMachineToleratesUnknownStatesAndCodes: a state that a later version may have counts as no answer, and a reason
// to refuse is told to the operator, as others are, while the joiner goes on asking.
func TestMachineToleratesUnknownStatesAndCodes(t *testing.T) {
	self, from := member.Node{Address: a, UID: 5}, member.Node{Address: b, UID: 6}
	m, err := New(Config{Self: self, Name: "test", Seeds: abc, Rand: rand.New(rand.NewPCG(1, 1))})
	if err != nil {
		t.Fatal(err)
	}
	now := time.Unix(1e9, 0)
	// joins tells whether the machine asks to be let in within some time.
	joins := func(d time.Duration) (asked bool, events []Event) {
		for end := now.Add(d); now.Before(end); now = now.Add(10 * time.Millisecond) {
			m.Tick(now)
			rd := m.Ready()
			asked = asked || slices.ContainsFunc(rd.Messages, func(m *Message) bool { _, ok := m.Body.(Join); return ok && m.To == from })
			events = append(events, rd.Events...)
		}
		return asked, events
	}
	hear := func(body Body) { step(t, m, now, &Message{From: from, To: self, Body: body}) }
	joins(time.Second)
	hear(Answer{Asked: b, Stamp: 1, State: 200, Identity: cluster, View: 7, Lease: true})
	if asked, _ := joins(time.Second); asked {
		t.Error("joins by a node of which it does not know whether it is a member")
	}
	hear(Answer{Asked: b, Stamp: Stamp(time.Second), State: Member, Identity: cluster, View: 7, Lease: true, Finalized: 4})
	if asked, _ := joins(time.Second); !asked {
		t.Fatal("does not join by a member")
	}
	refused := Refusal{Code: 200, Text: "a new reason"}
	hear(refused)
	asked, events := joins(time.Minute)
	if want := (Refused{By: b, Code: refused.Code, Text: refused.Text}); !slices.Contains(events, Event(want)) {
		t.Errorf("got the events %v, want %v among them", events, want)
	}
	if !asked {
		t.Error("does not ask again")
	}
}
