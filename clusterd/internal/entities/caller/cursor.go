package caller

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// origin is the position of a reader that has found a history empty. It is valid until the history is full,
// after which the first events may have been dropped. It is never modified, or sent to the entity.
var origin = &durablepb.EventPosition{Checksum: 1}

func isOrigin(p *durablepb.EventPosition) bool {
	return p.GetNumber() == 0 && p.GetChecksum() == origin.Checksum
}

// cursorBytes is the size of an event's number and checksum.
const cursorBytes = 16

// FormatCursor returns the text of a position, which is empty for the zero position.
func FormatCursor(p *durablepb.EventPosition) string {
	if p.GetChecksum() == 0 {
		return ""
	}
	data := binary.BigEndian.AppendUint64(make([]byte, 0, cursorBytes), p.Number)
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(data, p.Checksum))
}

// ParseCursor is the inverse of [FormatCursor].
func ParseCursor(cursor string) (*durablepb.EventPosition, error) {
	p := new(durablepb.EventPosition)
	if len(cursor) == base64.RawURLEncoding.EncodedLen(cursorBytes) {
		if data, err := base64.RawURLEncoding.DecodeString(cursor); err == nil && len(data) == cursorBytes {
			p.Number, p.Checksum = binary.BigEndian.Uint64(data), binary.BigEndian.Uint64(data[8:])
		}
	}
	if cursor != "" && !isOrigin(p) && (p.Number == 0 || p.Checksum == 0) {
		return nil, fmt.Errorf("the cursor %.40q is malformed", cursor)
	}
	return p, nil
}
