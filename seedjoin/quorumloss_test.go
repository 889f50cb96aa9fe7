package seedjoin

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// successor is a member without a quorum, and the new process at the other voter's address.
type successor struct {
	t       *testing.T
	now     time.Time
	member  *Machine
	process *Machine
	answers []*Message // of the new process
	agreed  bool
}

// newSuccessor returns the two just after the new process has given its vote.
func newSuccessor(t *testing.T) *successor {
	t.Helper()
	left := newCutOff(t, five[1], five[2])
	process, err := New(Config{Self: member.Node{Address: c, UID: 6}, Name: "test", Seeds: []string{a}, Rand: rand.New(rand.NewPCG(2, 2))})
	if err != nil {
		t.Fatal(err)
	}
	s := &successor{t: t, now: left.now, member: left.m, process: process}
	left.stand.Replaced = five[2:3]
	step(t, s.member, s.now, SetStanding{left.stand})
	s.run(10 * time.Millisecond)
	return s
}

// run passes the messages between the two.
func (s *successor) run(d time.Duration) {
	for end := s.now.Add(d); s.now.Before(end); s.now = s.now.Add(time.Millisecond) {
		s.member.Tick(s.now)
		rd := s.member.Ready()
		s.agreed = s.agreed || slices.ContainsFunc(rd.Events, func(e Event) bool { _, ok := e.(RecoveryAgreed); return ok })
		for _, msg := range rd.Messages {
			if msg.To.Address == c {
				step(s.t, s.process, s.now, msg)
			}
		}
		for _, msg := range s.process.Ready().Messages {
			if msg.To.Address != b {
				continue
			}
			if _, ok := msg.Body.(Answer); ok {
				s.answers = append(s.answers, msg)
			}
			step(s.t, s.member, s.now, msg)
		}
	}
}

// invited has the new process hear of a cluster that acts.
func (s *successor) invited() {
	step(s.t, s.process, s.now, &Message{From: five[3], To: member.Node{Address: c}, Body: Invite{Asked: c, Name: "test", Identity: cluster, View: 9}})
	s.run(10 * time.Millisecond)
}

func TestRecoveryVoteIsRevoked(t *testing.T) {
	cases := []struct {
		name   string
		happen func(*successor)
		want   bool
	}{
		{"nothing happens", func(*successor) {}, true},
		{"a cluster invites the new process", (*successor).invited, false},
		{"the same after the member has asked who is there", func(s *successor) {
			step(s.t, s.member, s.now, &Message{From: s.process.cfg.Self, To: member.Node{Address: b}, Body: Probe{Asked: b, Name: "test", Stamp: 1}})
			s.run(10 * time.Millisecond)
			s.invited()
		}, false},
		{"the same, and the vote arrives once more", func(s *successor) {
			votes := s.answers
			s.invited()
			for _, msg := range votes {
				step(s.t, s.member, s.now, msg)
			}
		}, false},
	}
	for _, tc := range cases {
		t.Run(tc.name, func(t *testing.T) {
			s := newSuccessor(t)
			tc.happen(s)
			s.run(2 * time.Second)
			if s.agreed != tc.want {
				t.Errorf("got agreed %v, want %v", s.agreed, tc.want)
			}
		})
	}
}
