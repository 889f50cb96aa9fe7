package remote

import (
	"cmp"
	"maps"
	"net"
	"slices"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// maxSystem is how many stop messages may wait for one peer. The other kinds are bounded by the number of
// active watches.
const maxSystem = 1 << 20

// systemWindow limits the unacknowledged system messages on a connection, and thus how many can be ahead of
// a heartbeat.
const systemWindow = 4096

// systemKey is equal for system messages that replace each other, such as a watch and its unwatch. Only the
// latest is kept.
type systemKey struct {
	class         remotepb.System_Op
	target, other string
}

type systemMessage struct {
	op            remotepb.System_Op
	target, other string
	why           uint32
	lane          uint32 // for Terminated: the watcher's user lane
	after         uint64 // for Terminated: the frame on that lane that must arrive first
	watch         uint64 // for Watch: its number; for Terminated: the highest watch number that it ends
}

func (m systemMessage) key() systemKey {
	class := m.op
	if class == remotepb.System_OP_UNWATCH {
		class = remotepb.System_OP_WATCH
	}
	return systemKey{class, m.target, m.other}
}

type systemItem struct {
	systemMessage
	seq uint64
}

// systemLog holds the system messages that the peer has not acknowledged. A message is dropped when a newer
// one replaces it, so the number of active watches bounds the size, however long the peer is unreachable.
// The queue's lock guards it.
type systemLog struct {
	seq         uint64
	lastWritten uint64 // the highest number written on the connection
	pending     map[systemKey]*systemItem
	unsent      []*systemItem // in order; obsolete ones are skipped
	inflight    []*systemItem // written, in order
}

// put adds a message. It returns false if the log is full.
func (l *systemLog) put(m systemMessage) bool {
	if len(l.pending) >= maxSystem && m.op == remotepb.System_OP_STOP {
		return false
	}
	l.seq++
	if l.pending == nil {
		l.pending = make(map[systemKey]*systemItem)
	}
	if old := l.pending[m.key()]; old != nil {
		m.watch = max(m.watch, old.watch) // an older Terminated may have been delayed behind user messages
	}
	item := &systemItem{m, l.seq}
	l.pending[m.key()] = item
	l.unsent = append(l.unsent, item)
	if len(l.unsent) > 2*len(l.pending)+64 {
		l.unsent = slices.DeleteFunc(l.unsent, l.isObsolete)
	}
	return true
}

// isObsolete reports whether a newer message replaced the item, or it was acknowledged.
func (l *systemLog) isObsolete(i *systemItem) bool { return l.pending[i.key()] != i }

func (l *systemLog) sendable() bool { return len(l.unsent) > 0 && len(l.inflight) < systemWindow }
func (l *systemLog) unacked() bool  { return len(l.inflight) > 0 }
func (l *systemLog) empty() bool    { return len(l.pending) == 0 }

// resume prepares for a new connection. received is the last sequence number that the peer has received.
func (l *systemLog) resume(received uint64) {
	maps.DeleteFunc(l.pending, func(_ systemKey, i *systemItem) bool { return i.seq <= received })
	l.disconnected()
	slices.SortFunc(l.unsent, func(a, b *systemItem) int { return cmp.Compare(a.seq, b.seq) })
	l.lastWritten = min(received, l.seq)
}

// nextFrames appends the frames to write.
func (l *systemLog) nextFrames(b net.Buffers) net.Buffers {
	for l.sendable() {
		i := l.unsent[0]
		l.unsent[0], l.unsent = nil, l.unsent[1:]
		if l.isObsolete(i) {
			continue
		}
		frame, err := wire.AppendFrame(nil, wire.KindSystem, &remotepb.System{
			Seq: i.seq, Op: i.op, Target: i.target, Other: i.other, Why: i.why,
			Lane: i.lane, After: i.after, Watch: i.watch,
		})
		if err != nil { // cannot happen: ids are checked before put
			delete(l.pending, i.key())
			continue
		}
		b = append(b, frame)
		l.inflight = append(l.inflight, i)
		l.lastWritten = i.seq
	}
	return b
}

func (l *systemLog) handleAck(seq uint64) error {
	if seq > l.lastWritten {
		return wire.Malformed("ack of system message %d, which was not sent", seq)
	}
	n := 0
	for n < len(l.inflight) && l.inflight[n].seq <= seq {
		if i := l.inflight[n]; !l.isObsolete(i) {
			delete(l.pending, i.key())
		}
		n++
	}
	l.inflight = slices.Delete(l.inflight, 0, n)
	return nil
}

// disconnected marks all unacknowledged messages as unsent. resume restores their order.
func (l *systemLog) disconnected() {
	l.inflight, l.unsent = nil, slices.AppendSeq(l.unsent[:0], maps.Values(l.pending))
}

// clear drops all messages, but does not reset the sequence number.
func (l *systemLog) clear() {
	clear(l.pending)
	l.unsent, l.inflight, l.lastWritten = nil, nil, l.seq
}
