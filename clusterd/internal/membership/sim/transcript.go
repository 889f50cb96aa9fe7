package sim

import (
	"encoding/binary"
	"fmt"
	"io"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

// record is one line of the transcript. It is formatted only when needed.
type record struct {
	at       time.Duration
	number   uint64 // the event during which it was written
	kind     eventKind
	from, to int // 0 = nobody
	packet   *core.Packet
	fail     *core.SendFailed
	event    engine.Event
	text     string
}

// transcript keeps the newest records, and a hash of all records. If out is set, it also writes each record
// there.
type transcript struct {
	tail    []record // the newest records, at most 2*tailLen
	tailLen int      // how many records Tail returns
	hash    uint64
	out     io.Writer
	line    []byte // a reused buffer
}

// record adds a record to the transcript.
func (s *Sim) record(r record) {
	if r.kind != evAction {
		s.eventCount++
	}
	r.at, r.number = s.now, s.eventCount
	s.log.add(r)
}

// recordAction adds an action of the simulator to the transcript.
func (s *Sim) recordAction(format string, args ...any) {
	s.lastActionAt = s.now
	text := fmt.Sprintf(format, args...)
	s.record(record{kind: evAction, text: text})
	s.observe(Sight{Action: withNodeNames(text)})
}

func (t *transcript) add(r record) {
	b := binary.LittleEndian.AppendUint64(t.line[:0], t.hash)
	b = binary.LittleEndian.AppendUint64(b, uint64(r.at))
	b = binary.LittleEndian.AppendUint64(b, uint64(r.kind)<<48|uint64(r.from)<<24|uint64(r.to))
	if r.event != nil {
		b = append(b, r.event.String()...)
	}
	b = append(b, r.text...)
	if t.out != nil {
		line := len(b)
		b = append(r.appendTo(b), '\n')
		_, _ = t.out.Write(b[line:]) // the caller that supplied the writer must detect its errors
	}
	t.hash, t.line = xxhash.Sum64(b), b
	if r.kind == evWake || t.tailLen == 0 {
		return // timers would fill the tail and tell nothing
	}
	t.tail = appendBounded(t.tail, r, 2*t.tailLen)
}

// Hash returns a fingerprint of all that has happened: equal for equal runs.
// With Config.Transcript set it covers the content of every packet too.
func (s *Sim) Hash() uint64 { return s.log.hash }

// Tail returns the newest lines of the transcript, oldest first.
func (s *Sim) Tail() []string {
	records := s.log.tail[max(0, len(s.log.tail)-s.log.tailLen):]
	lines := make([]string, 0, len(records))
	for i := range records {
		lines = append(lines, clip(string(records[i].appendTo(nil))))
	}
	return lines
}

// maxLineWidth is how much of a line a tail shows.
const maxLineWidth = 400

func clip(line string) string {
	if len(line) > maxLineWidth {
		return line[:maxLineWidth] + "…"
	}
	return line
}

// appendTo appends the line: time, event number, node, what happened.
func (r *record) appendTo(b []byte) []byte {
	b = fmt.Appendf(b, "%9.4fs #%d ", r.at.Seconds(), r.number)
	if r.to != 0 {
		b = fmt.Appendf(b, "%s ", name(r.to))
	}
	switch {
	case r.packet != nil:
		b = fmt.Appendf(b, "<- %s %s", name(r.from), withNodeNames(contentOf(r.packet)))
	case r.fail != nil:
		b = fmt.Appendf(b, "could not send to %s%s", withNodeNames(r.fail.To.String()), failureSuffix(r.fail))
	case r.event != nil:
		b = fmt.Appendf(b, "* %s", withNodeNames(r.event.String()))
	case r.text != "":
		b = append(b, withNodeNames(r.text)...)
	default:
		b = append(b, r.kind.String()...)
	}
	return b
}

func failureSuffix(f *core.SendFailed) string {
	switch {
	case f.Nobody:
		return ": nobody there"
	case f.Refused != "":
		return ": " + f.Refused
	}
	return ""
}
