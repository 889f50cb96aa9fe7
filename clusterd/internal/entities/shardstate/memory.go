package shardstate

// Approximate heap bytes that Size does not count. Size already includes those of timers and sends.
const (
	recordOverhead = 192 // the Record, its map entry, and the rounding of small allocations
	eventOverhead  = 48  // the Message in Record.Events
	mapOverhead    = 160 // the MapInfo in Record.Maps

	inboundOverhead = 96  // an inbound and its map entry
	marksOverhead   = 320 // the smallest inbound.last
	markOverhead    = 80  // an entry of inbound.last
)

// overhead returns the heap that a record occupies beyond its Size. r may be nil.
func (r *Record) overhead() int {
	if r == nil {
		return 0
	}
	return recordOverhead + eventOverhead*len(r.Events) + mapOverhead*len(r.Maps)
}

// HeapBytes estimates the heap that the state occupies.
func (st *State) HeapBytes() int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.bytes + st.overhead + st.ledger.SessionBytes + st.ledger.KeyBytes
}
