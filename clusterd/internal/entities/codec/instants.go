package codec

import (
	"bytes"
	"fmt"
	"reflect"
	"time"
)

// keepInstants corrects data, the JSON encoding of v. RFC 3339 drops the seconds of a zone's offset, which most
// zones had in the 19th century, and thereby shifts the instant. Such a time is stored in UTC instead.
func keepInstants(data []byte, s *schema, v reflect.Value) ([]byte, error) {
	if !hasOffset(data) {
		return data, nil
	}
	shifted := map[string][]time.Time{} // by their text in data
	allLeaves(s, v, func(_ *schema, v reflect.Value) bool {
		if t, ok := reflect.TypeAssert[time.Time](v); ok {
			if _, offset := t.Zone(); offset%60 != 0 {
				text, _ := t.MarshalJSON() // the encoder has already reported any error
				shifted[string(text)] = append(shifted[string(text)], t)
			}
		}
		return true
	})
	for text, times := range shifted { // order: each replaces another text
		utc, err := times[0].UTC().MarshalJSON()
		if err != nil || bytes.Count(data, []byte(text)) > len(times) { // a string has the same text
			return nil, fmt.Errorf("the offset of the time %s has seconds; convert it to UTC", text)
		}
		data = bytes.ReplaceAll(data, []byte(text), utc)
	}
	return data, nil
}

// hasOffset reports whether a string in data ends like +01:00 or -01:00.
func hasOffset(data []byte) bool {
	for _, sign := range []byte("+-") {
		for rest, found := data, true; found; {
			if _, rest, found = bytes.Cut(rest, []byte{sign}); len(rest) > 5 && rest[2] == ':' && rest[5] == '"' {
				return true
			}
		}
	}
	return false
}
