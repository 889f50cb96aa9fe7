package multiraft

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"
)

// A message with stubs waits until the shell has read its entries, so that a slow disk delays only the
// member that needs them. Later appends to that member wait behind it, or they would be rejected. To Raft,
// a waiting message is a delayed one, and a dropped one is lost: the library retries after a heartbeat.

// logReads schedules the reads of all groups.
type logReads struct {
	// activeReads have a read in progress. waitingReads wait for one of Limits.Reads, oldest first.
	activeReads, waitingReads []*sendQueue
	lastReadID                uint64
}

// sendQueue holds a group's messages for one node, in the order of their entries. Limits.Inflight bounds
// it. Invariant: the first message begins with a stub, and the queue is in activeReads or waitingReads.
type sendQueue struct {
	g        *group
	to       uint64
	messages []*raftpb.Message
	readID   uint64
}

// leadingStubs counts the stubs of a message. They precede all other entries.
func leadingStubs(msg *raftpb.Message) (n int) {
	for n < len(msg.GetEntries()) && isStub(msg.Entries[n]) {
		n++
	}
	return n
}

// sendLoaded sends a message as soon as it has no stubs.
func (g *group) sendLoaded(msg *raftpb.Message) {
	i := slices.IndexFunc(g.sendQueues, func(q *sendQueue) bool { return q.to == msg.GetTo() })
	switch hasStubs := leadingStubs(msg) > 0; {
	case i >= 0 && (hasStubs || msg.GetType() == raftpb.MsgApp):
		g.sendQueues[i].add(msg)
	case hasStubs:
		q := &sendQueue{g: g, to: msg.GetTo(), messages: []*raftpb.Message{msg}}
		g.sendQueues, g.m.waitingReads = append(g.sendQueues, q), append(g.m.waitingReads, q)
	default:
		g.enqueue(msg.GetTo(), g.raftItem(msg))
	}
}

// add drops a message unless it continues the last one. The others are retries.
func (q *sendQueue) add(msg *raftpb.Message) {
	last := q.messages[len(q.messages)-1]
	if len(msg.Entries) > 0 && msg.GetIndex() == last.GetIndex()+uint64(len(last.Entries)) {
		q.messages = append(q.messages, msg)
	}
}

// close detaches the queue from its group.
func (q *sendQueue) close() {
	q.g.sendQueues = slices.DeleteFunc(q.g.sendQueues, func(o *sendQueue) bool { return o == q })
}

// obsolete reports whether the replica or the term of the messages has ended.
func (q *sendQueue) obsolete() bool { return q.g.rn == nil || q.g.term != q.messages[0].GetTerm() }

// startLogReads asks for the entries of waiting queues. It drops those whose receiver has enough on its link.
func (m *Machine) startLogReads() {
	m.waitingReads = slices.DeleteFunc(m.waitingReads, func(q *sendQueue) bool {
		switch window := q.g.catchUpWindow(q.to); {
		case q.obsolete(), window != nil && window.bytes >= m.cfg.Limits.CatchUpBytes:
			q.close()
		case len(m.activeReads) >= m.cfg.Limits.Reads:
			return false
		default:
			m.lastReadID++
			q.readID, m.activeReads = m.lastReadID, append(m.activeReads, q)
			after, stubs := q.messages[0].GetIndex(), uint64(leadingStubs(q.messages[0]))
			m.out.LogReads = append(m.out.LogReads, LogRead{Shard: q.g.shard, ID: q.readID, First: after + 1, Last: after + stubs})
		}
		return true
	})
}

// handleLogEntries sends the messages that have waited for a read, up to the next one with stubs.
func (m *Machine) handleLogEntries(in LogEntries) error {
	i := slices.IndexFunc(m.activeReads, func(q *sendQueue) bool { return q.readID == in.ID })
	if i < 0 {
		return ErrInput
	}
	q := m.activeReads[i]
	m.activeReads = slices.Delete(m.activeReads, i, i+1)
	q.close()
	if q.obsolete() || !q.replaceStubs(in.Entries) {
		return nil
	}
	if mem := q.g.member(q.to); mem != nil {
		mem.lastAppendStamp = m.stamp() // only a heartbeat after this one can show that they were lost
	}
	for _, msg := range q.messages {
		q.g.sendLoaded(msg)
	}
	return nil
}

// replaceStubs puts stored entries into the first message. The library could only estimate their size, so
// the message is split after them. If they are unreadable, it returns false, and the retry sends a snapshot.
func (q *sendQueue) replaceStubs(stored []Entry) bool {
	g, msg := q.g, q.messages[0]
	entries, window := msg.Entries, g.catchUpWindow(q.to)
	n := min(max(len(stored), 1), leadingStubs(msg))
	for i, stub := range entries[:n] {
		if i >= len(stored) || stored[i].Index != stub.GetIndex() || stored[i].Term != stub.GetTerm() {
			g.storage.lastUnreadable = max(g.storage.lastUnreadable, stub.GetIndex())
			return false
		}
		entries[i] = toRaft(stored[i])
		if window != nil {
			window.add(entrySize(entries[i]), g.m.stamp())
		}
	}
	msg.Entries = entries[:n]
	if n < len(entries) && msg.GetType() == raftpb.MsgApp {
		q.messages = slices.Insert(q.messages, 1, &raftpb.Message{Type: msg.Type, From: msg.From, To: msg.To, Term: msg.Term, Commit: msg.Commit,
			Index: entries[n-1].Index, LogTerm: entries[n-1].Term, Entries: entries[n:]})
	}
	return true
}
