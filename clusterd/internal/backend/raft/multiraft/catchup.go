package multiraft

// A returning node may lack gigabytes of retained entries, and the library limits only what each
// group has in flight. So the sender bounds the entries on the link to a node, and the receiver those
// that wait for its disk. The excess is dropped, and the library retries after a heartbeat.

// catchUpWindow counts the entries that were read from the disk for one peer, and may be on the link.
type catchUpWindow struct {
	bytes int
	// openedStamp is when the first of them was sent.
	openedStamp int64
}

func (w *catchUpWindow) add(bytes int, stamp int64) {
	if w.bytes == 0 {
		w.openedStamp = stamp
	}
	w.bytes += bytes
}

// acknowledge starts a new window if the peer has answered a heartbeat that was sent during this one.
// So the link holds at most two windows.
func (w *catchUpWindow) acknowledge(stamp int64) {
	if stamp > w.openedStamp {
		w.bytes = 0
	}
}

// catchUpWindow returns the window that limits this group's reads for a node, or nil if there is none.
func (g *group) catchUpWindow(to uint64) *catchUpWindow {
	if mem := g.member(to); g.onRows && mem != nil && mem.peer != nil {
		return &mem.peer.catchUp
	}
	return nil
}
