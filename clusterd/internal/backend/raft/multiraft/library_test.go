package multiraft

import (
	"slices"
	"testing"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// These tests pin behaviors of the Raft library that this package relies on, and that the library does not
// document. If one fails with a newer version, change the function that it names.

// bareNode is voter 1 of three in the library alone, with the options of this package.
type bareNode struct {
	*raft.RawNode
	t       *testing.T
	storage *raft.MemoryStorage
}

func newBareNode(t *testing.T) bareNode {
	t.Helper()
	storage := raft.NewMemoryStorage()
	err := storage.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
		Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &raftpb.ConfState{Voters: []uint64{1, 2, 3}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	rn, err := raft.NewRawNode(&raft.Config{
		ID: 1, ElectionTick: 10, HeartbeatTick: 1, Storage: storage, Applied: 1, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 8,
		AsyncStorageWrites: true, PreVote: true, DisableProposalForwarding: true, StepDownOnRemoval: true, Logger: discardLogger{},
	})
	if err != nil {
		t.Fatal(err)
	}
	return bareNode{rn, t, storage}
}

func (n bareNode) step(m *raftpb.Message) {
	n.t.Helper()
	if err := n.Step(m); err != nil {
		n.t.Fatalf("%v: %v", m.GetType(), err)
	}
}

// receive steps a message of node 2.
func (n bareNode) receive(typ raftpb.MessageType, term, index uint64) {
	n.t.Helper()
	n.step(&raftpb.Message{Type: typ.Enum(), From: new(uint64(2)), To: new(uint64(1)), Term: new(term), Index: new(index)})
}

// flush stores what is ready, and returns the messages to other nodes.
func (n bareNode) flush() (sent []*raftpb.Message) {
	n.t.Helper()
	for n.HasReady() {
		for _, m := range n.Ready().Messages {
			if !raft.IsLocalMsgTarget(m.GetTo()) {
				sent = append(sent, m)
				continue
			}
			if m.GetTo() == raft.LocalAppendThread {
				if err := n.storage.Append(m.Entries); err != nil {
					n.t.Fatal(err)
				}
			}
			for _, r := range m.Responses {
				if r.GetTo() == 1 {
					n.step(r)
				}
			}
		}
	}
	return sent
}

// newBareLeader returns a leader whose first entry node 2 has acknowledged.
func newBareLeader(t *testing.T) bareNode {
	t.Helper()
	n := newBareNode(t)
	if err := n.Campaign(); err != nil {
		t.Fatal(err)
	}
	for _, reply := range []raftpb.MessageType{raftpb.MsgPreVoteResp, raftpb.MsgVoteResp, raftpb.MsgAppResp} {
		n.flush()
		n.receive(reply, 1, 2)
	}
	n.flush()
	if s := n.BasicStatus(); s.RaftState != raft.StateLeader || s.GetCommit() != 2 {
		t.Fatalf("got %+v, want a leader that has committed entry 2", s)
	}
	return n
}

// See group.stepDown.
func TestLibraryStepsDownAfterTwoLocalQuorumChecks(t *testing.T) {
	n := newBareLeader(t)
	term := n.BasicStatus().GetTerm()
	for range 2 {
		n.step(&raftpb.Message{Type: raftpb.MsgCheckQuorum.Enum(), From: new(raft.LocalAppendThread)})
	}
	if s := n.BasicStatus(); s.RaftState != raft.StateFollower || s.GetTerm() != term {
		t.Errorf("got %v in term %d, want a follower in term %d", s.RaftState, s.GetTerm(), term)
	}
}

// See group.mayWithhold.
func TestLibrarySharesAProposalWithReady(t *testing.T) {
	const command = "command"
	n := newBareLeader(t)
	n.step(&raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(uint64(1)), Entries: []*raftpb.Entry{placeholder}})
	rd := n.Ready()
	if len(rd.Entries) != 1 {
		t.Fatalf("got the entries %v, want one", rd.Entries)
	}
	rd.Entries[0].Data = []byte(command)

	// Node 3 is sent the entry later, from the part of the log that is not stored yet.
	n.step(&raftpb.Message{Type: raftpb.MsgAppResp.Enum(), From: new(uint64(3)), To: new(uint64(1)), Term: new(uint64(1)), Index: new(uint64(2))})
	messages := slices.Concat(rd.Messages, n.Ready().Messages)
	for _, to := range []uint64{raft.LocalAppendThread, 2, 3} {
		if !slices.ContainsFunc(messages, func(m *raftpb.Message) bool {
			return m.GetTo() == to && len(m.Entries) == 1 && string(m.Entries[0].Data) == command
		}) {
			t.Errorf("no message to %x has the command: %v", to, messages)
		}
	}
}

// See scratch.message.
func TestLibraryKeepsOnlySenderAndEntriesOfAMessage(t *testing.T) {
	for _, typ := range []raftpb.MessageType{raftpb.MsgApp, raftpb.MsgHeartbeat, raftpb.MsgAppResp, raftpb.MsgProp} {
		for _, index := range []uint64{1, 9} { // accepted and rejected
			sent := func(overwrite bool) []*raftpb.Message {
				n := newBareNode(t)
				var s scratch
				msg := s.message(typ)
				msg.From, *msg.To, *msg.Term, *msg.Index, *msg.LogTerm, *msg.Commit = new(uint64(2)), 1, 1, index, 1, 1
				switch typ {
				case raftpb.MsgProp:
					n, *msg.Term, msg.Entries = newBareLeader(t), 0, []*raftpb.Entry{placeholder}
				case raftpb.MsgAppResp:
					n, *msg.From, msg.Reject = newBareLeader(t), 3, new(index > 1)
				}
				n.step(msg)
				if overwrite {
					clear(msg.Entries)
					s.message(0)
				}
				return n.flush()
			}
			if got, want := sent(true), sent(false); !slices.EqualFunc(got, want, func(a, b *raftpb.Message) bool { return proto.Equal(a, b) }) {
				t.Errorf("%v at index %d: got %v, want %v", typ, index, got, want)
			}
		}
	}
}

// See campaignTransfer.
func TestLibraryMarksOnlyTheVoteRequestsOfATransferee(t *testing.T) {
	wantContext := func(n bareNode, want string) {
		t.Helper()
		sent := n.flush()
		if len(sent) != 2 || slices.ContainsFunc(sent, func(m *raftpb.Message) bool { return m.GetType() != raftpb.MsgVote || string(m.Context) != want }) {
			t.Errorf("got %v, want two vote requests with the context %q", sent, want)
		}
	}
	transferee := newBareNode(t)
	transferee.receive(raftpb.MsgTimeoutNow, 1, 0)
	wantContext(transferee, campaignTransfer)

	candidate := newBareNode(t)
	if err := candidate.Campaign(); err != nil {
		t.Fatal(err)
	}
	candidate.flush()
	candidate.receive(raftpb.MsgPreVoteResp, 1, 0)
	wantContext(candidate, "")
}
