package multiraft

import (
	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
)

// scratch is the memory of values that are needed only during one step. Each has one user at a time.
type scratch struct {
	packet groupspb.Packet
	item   groupspb.Item
	// proposed is the list of entries of a MsgProp.
	proposed []*raftpb.Entry

	// The fields of a Raft message are pointers, so each would otherwise be an allocation of its own.
	msg    raftpb.Message
	fields struct {
		typ                                    raftpb.MessageType
		to, from, term, logTerm, index, commit uint64
	}
}

// message returns a message that is valid until the next call. Its nodes, terms and indexes are present and
// zero, which the library treats like absence.
//
// The library keeps no part of a MsgProp or MsgAppResp. Of a MsgApp and a MsgHeartbeat it
// keeps Entries and the pointer From, so the caller must replace that: see senderID.
func (s *scratch) message(typ raftpb.MessageType) *raftpb.Message {
	f := &s.fields
	f.typ, f.to, f.from, f.term, f.logTerm, f.index, f.commit = typ, 0, 0, 0, 0, 0, 0
	s.msg = raftpb.Message{Type: &f.typ, To: &f.to, From: &f.from, Term: &f.term, LogTerm: &f.logTerm, Index: &f.index, Commit: &f.commit}
	return &s.msg
}

// releasePacket drops the references to a packet, which may be large.
func (s *scratch) releasePacket() {
	s.packet.Reset()
	s.item.Reset()
	s.msg.Reset()
}

// senderID returns a pointer to a node's id, whose value never changes.
func (m *Machine) senderID(id uint64) *uint64 {
	if p := m.findPeer(id); p != nil {
		return &p.id
	}
	return new(id)
}
