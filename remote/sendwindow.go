package remote

import (
	"slices"
	"time"

	"github.com/pando-go/pando/remote/internal/wire"
)

// sendWindow holds a lane's unacknowledged frames, oldest first. A new connection resumes with the first
// frame that the peer lacks, so nothing is lost or duplicated while both processes run. The queue's lock
// guards it.
//
//	confirmed │ written │ taken for the connection │ to be taken
//	          └ frames[0]  └ written                  └ sent
type sendWindow struct {
	frames       []*batch
	sent         int       // number of frames taken for the connection
	written      int       // number of frames written to it
	bytes        int       // total size of frames
	fragments    int       // total size of the fragments in frames
	seq          uint64    // sequence number of the newest frame
	ack          uint64    // the highest number that was acknowledged
	ackedAt      time.Time // when ack last advanced
	waitingSince time.Time // the same, or when the wait for it began
}

// isFull reports whether the window has reached maxInFlight frames or the given size.
func (w *sendWindow) isFull(bytes int) bool { return len(w.frames) >= maxInFlight || w.bytes >= bytes }

// unsent returns the frames that were not taken for the connection.
func (w *sendWindow) unsent() []*batch { return w.frames[w.sent:] }

// add appends a frame, and gives it the next sequence number.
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

// resume prepares for a new connection. received is the last sequence number that the peer has received.
func (w *sendWindow) resume(received uint64) {
	w.sent = 0
	for _, b := range w.frames {
		if b.seq <= received && b.tries > 0 {
			w.sent++
		}
	}
	w.written, w.ack = w.sent, min(received, w.seq)
}

// acknowledge records an ack. It returns false if that frame was not sent.
func (w *sendWindow) acknowledge(seq uint64, now time.Time) bool {
	last := w.ack
	if w.sent > 0 {
		last = w.frames[w.sent-1].seq
	}
	if seq > last {
		return false
	}
	if seq > w.ack {
		w.ack, w.ackedAt, w.waitingSince = seq, now, now
	}
	return true
}

// markWritten records that all frames taken for the connection have been written.
func (w *sendWindow) markWritten(now time.Time) {
	if w.written == 0 {
		w.waitingSince = now
	}
	w.written = w.sent
}

// ackedFrames returns the frames that are written and acknowledged. The caller then removes them with drop.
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

// blankFrame replaces a frame with an empty batch. It keeps the sequence number, because a Terminated may
// wait for it.
func (w *sendWindow) blankFrame(b *batch) {
	w.bytes -= b.len()
	w.fragments -= len(b.data)
	*b = batch{buf: wire.BeginBatch(nil), tries: b.tries, seq: b.seq, marker: b.marker}
	b.seal(b.seq)
	w.bytes += b.len()
}

// clear forgets all frames as if they were acknowledged. It skips a sequence number, which makes the peer
// discard its incomplete large messages.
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
