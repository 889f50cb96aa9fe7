package wire

import (
	"strconv"
	"time"
)

// timeLeftKey names the header that says how much longer an asker waits, in decimal milliseconds.
// It is a header rather than a field because nodes that do not know it pass headers on.
const timeLeftKey = "pando-time-left"

// maxTimeLeftDigits is the length of the largest uint32.
const maxTimeLeftDigits = 10

// TimeLeft is the value of that header. It is kept out of the map of headers, which saves
// allocations and hides it from receivers. The zero value means that the header is absent.
type TimeLeft struct {
	Millis uint32
	Valid  bool
}

// Duration returns Millis as a duration.
func (t TimeLeft) Duration() time.Duration { return time.Duration(t.Millis) * time.Millisecond }

// SetTimeLeft adds the header to e, unless e.Headers leave no room for it. left must be less than
// 49 days.
func (e *Outgoing) SetTimeLeft(left time.Duration) {
	if len(e.Headers) < MaxHeaders && e.headersSize()+len(timeLeftKey)+maxTimeLeftDigits <= MaxHeaderBytes {
		e.TimeLeft = TimeLeft{Millis: uint32(max(left, 0).Milliseconds()), Valid: true}
	}
}

// parseTimeLeft treats a malformed value as absent: the message is then handled in any case.
func parseTimeLeft(value []byte) TimeLeft {
	n, err := strconv.ParseUint(string(value), 10, 32)
	if err != nil {
		return TimeLeft{}
	}
	return TimeLeft{Millis: uint32(n), Valid: true}
}

func (t TimeLeft) append(b []byte) []byte {
	var digits [maxTimeLeftDigits]byte
	return appendHeader(b, timeLeftKey, string(strconv.AppendUint(digits[:0], uint64(t.Millis), 10)))
}

func (t TimeLeft) size() int {
	var field [64]byte
	return len(t.append(field[:0]))
}
