package groups

import "go.etcd.io/raft/v3/raftpb"

// hardState is what a replica stores beside its log.
type hardState struct{ term, vote, commit uint64 }

// hardStates decide when that is written. Term and vote are at once. That more is committed
// waits for the next entries: a write of its own would double the syncs of a command that comes
// alone, and after a restart the primary tells it again. A change of the configuration does not
// wait, since the old configuration may not be there to elect a primary.
type hardStates struct {
	newest, written hardState
	lastChange      uint64 // no entry after it changes the configuration
}

// fill puts into a write what a restarted node goes on from. synced tells that the write is
// made in any case.
func (h *hardStates) fill(w *Write, msg *raftpb.Message, synced bool) {
	if n := len(msg.GetEntries()); n > 0 {
		w.Entries = make([]Entry, n)
	}
	for i, e := range msg.GetEntries() {
		if w.Entries[i] = fromRaft(e); w.Entries[i].Kind == Change {
			h.lastChange = e.GetIndex()
		}
	}
	if msg.Term != nil {
		h.newest = hardState{msg.GetTerm(), msg.GetVote(), msg.GetCommit()}
	}
	if h.newest != h.written && (synced || h.written.commit < h.lastChange) {
		h.written = h.newest
		w.Hard, w.Term, w.Vote, w.Commit = true, h.newest.term, h.newest.vote, h.newest.commit
	}
}
