package plainjson

import (
	"fmt"
	"time"
)

// farTime is the format of a time that RFC 3339 cannot represent: Unix seconds, nanoseconds, and the offset in seconds.
const farTime = "%d %d %d"

func appendTime(b []byte, t time.Time) []byte {
	_, offset := t.Zone()
	if offset%60 != 0 {
		t, offset = t.UTC(), 0
	}
	if out, err := t.AppendText(b); err == nil {
		return out
	}
	return fmt.Appendf(b, farTime, t.Unix(), t.Nanosecond(), offset)
}

// parseFarTime reverses appendTime for a time that is not in RFC 3339.
func parseFarTime(text []byte) (t time.Time, ok bool) {
	var seconds, nanoseconds int64
	var offset int32
	if _, err := fmt.Sscanf(string(text), farTime, &seconds, &nanoseconds, &offset); err != nil {
		return t, false
	}
	if t = time.Unix(seconds, nanoseconds).UTC(); offset != 0 {
		t = t.In(time.FixedZone("", int(offset)))
	}
	return t, string(appendTime(nil, t)) == string(text)
}
