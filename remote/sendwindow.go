package remote

import (
	"slices"
	"time"

	"github.com/pando-go/pando/remote/internal/wire"
)

// sendWindow has the frames of a lane that the other side has not confirmed, oldest first.
// Each connection begins with the first of them, so that nothing is lost or doubled while
// both processes live. The lock of its queue guards it.
//
//	confirmed │ written │ taken for the connection │ to be taken
//	          └ frames[0]  └ written                  └ sent
type sendWindow struct {
	frames       []*batch
	sent         int       // how many of them have been taken for the connection
	written      int       // how many of these have been written
	bytes        int       // of all frames
	fragments    int       // bytes of fragments among them
	seq          uint64    // of the newest frame
	ack          uint64    // the highest number that was acknowledged
	waitingSince time.Time // when ack last rose, or since when an ack is expected
}

// isFull reports whether as much is under way as may be.
func (w *sendWindow) isFull(bytes int) bool { return len(w.frames) >= maxInFlight || w.bytes >= bytes }

// unsent returns the frames that were not taken for the connection.
func (w *sendWindow) unsent() []*batch { return w.frames[w.sent:] }

// add gives a frame the next number.
func (w *sendWindow) add(b *batch) {
	w.seq++
	b.seal(w.seq)
	w.push(b)
}

func (w *sendWindow) push(b *batch) {
	w.frames = append(w.frames, b)
	w.bytes += b.len()
	w.fragments += len(b.data)
}

// abandon adds a frame that ends a transfer before all of it was sent.
func (w *sendWindow) abandon(transfer uint64) {
	w.seq++
	end := wire.Fragment{Seq: w.seq, Transfer: transfer}
	w.push(&batch{buf: end.AppendHead(nil), seq: w.seq})
}

// resume prepares for a new connection, whose other side has received frames up to a number.
func (w *sendWindow) resume(received uint64) {
	w.sent = 0
	for _, b := range w.frames {
		if b.seq <= received && b.tries > 0 {
			w.sent++
		}
	}
	w.written, w.ack = w.sent, min(received, w.seq)
}

// acknowledge takes note of an acknowledgement; false if it is of a frame that was not sent.
func (w *sendWindow) acknowledge(seq uint64, now time.Time) bool {
	last := w.ack
	if w.sent > 0 {
		last = w.frames[w.sent-1].seq
	}
	if seq > last {
		return false
	}
	if seq > w.ack {
		w.ack, w.waitingSince = seq, now
	}
	return true
}

// markWritten notes that what was taken for the connection is written.
func (w *sendWindow) markWritten(now time.Time) {
	if w.written == 0 {
		w.waitingSince = now
	}
	w.written = w.sent
}

// ackedFrames returns the frames that are written and acknowledged, which drop forgets.
func (w *sendWindow) ackedFrames() []*batch {
	n := 0
	for n < w.written && w.frames[n].seq <= w.ack {
		n++
	}
	return w.frames[:n]
}

func (w *sendWindow) drop(n int) {
	for _, b := range w.frames[:n] {
		w.bytes -= b.len()
		w.fragments -= len(b.data)
	}
	w.frames = slices.Delete(w.frames, 0, n)
	w.sent, w.written = w.sent-n, w.written-n
}

// blankFrame puts an empty batch in the place of a frame, whose number may be waited for.
func (w *sendWindow) blankFrame(b *batch) {
	w.bytes -= b.len()
	w.fragments -= len(b.data)
	*b = batch{buf: wire.BeginBatch(nil), tries: b.tries, seq: b.seq}
	b.seal(b.seq)
	w.bytes += b.len()
}

// clear forgets all frames as if they were acknowledged. It leaves out a number, so that the
// other side drops the parts of large messages that it has.
func (w *sendWindow) clear() { *w = sendWindow{seq: w.seq + 1, ack: w.seq + 1} }

// seal completes a frame with its number.
func (b *batch) seal(seq uint64) {
	b.seq = seq
	if b.transfer == nil {
		wire.EndBatch(b.buf, seq)
		return
	}
	f := wire.Fragment{Seq: seq, Transfer: b.transfer.id, Size: uint64(b.transfer.size()), Data: b.data}
	b.buf = f.AppendHead(make([]byte, 0, wire.FragmentHead))
}
