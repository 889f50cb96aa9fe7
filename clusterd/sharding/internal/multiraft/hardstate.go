package multiraft

import "go.etcd.io/raft/v3/raftpb"

// hardState is what a replica stores beside its log.
type hardState struct{ term, vote, commit uint64 }

// hardStateWriter decides when the hard state is written. Term and vote are written at once. A new
// commit index waits for the next entries: its own write would double the syncs of a lone command,
// and after a restart the primary sends it again. The commit of a configuration change does not
// wait, since the old configuration may not be there to elect a primary.
type hardStateWriter struct {
	latestHardState, writtenHardState hardState
	lastConfIndex                     uint64 // no entry after it changes the configuration
}

// fillWrite copies the entries of msg into w, and the hard state if it is due. synced says that the
// write is made in any case.
func (h *hardStateWriter) fillWrite(w *Write, msg *raftpb.Message, synced bool) {
	if n := len(msg.GetEntries()); n > 0 {
		w.Entries = make([]Entry, n)
	}
	for i, e := range msg.GetEntries() {
		if w.Entries[i] = fromRaft(e); w.Entries[i].Kind == Change {
			h.lastConfIndex = e.GetIndex()
		}
	}
	if msg.Term != nil {
		h.latestHardState = hardState{msg.GetTerm(), msg.GetVote(), msg.GetCommit()}
	}
	if h.latestHardState != h.writtenHardState && (synced || h.writtenHardState.commit < h.lastConfIndex) {
		h.writtenHardState = h.latestHardState
		w.Hard, w.Term, w.Vote, w.Commit = true, h.latestHardState.term, h.latestHardState.vote, h.latestHardState.commit
	}
}
