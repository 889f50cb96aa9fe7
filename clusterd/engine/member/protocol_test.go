package member

import (
	"bytes"
	"reflect"
	"strings"
	"testing"
	"time"
)

// Nodes of version 1 hold the versions as a pair of Meta. They and newer ones must come
// to the same bytes, or gossip would never be at rest between them.
func TestVersionsTravelAsAPair(t *testing.T) {
	for _, c := range []struct {
		name  string
		info  Info
		pairs []Pair
	}{
		{"nothing", Info{}, nil},
		{"version 1", Info{Protocol: 1, Meta: []Pair{{"a", "1"}}}, []Pair{{"a", "1"}}},
		{"version 2", Info{Protocol: 2}, []Pair{{"\x02", ""}}},
		{"finalized", Info{Protocol: 3, Finalized: 2, Meta: []Pair{{"a", "1"}}}, []Pair{{"\x03", "\x02"}, {"a", "1"}}},
		{"non-voting", Info{Protocol: 2, NonVoting: true}, []Pair{{"\x02", "\x20"}}},
		{"voteless", Info{Protocol: 2, Finalized: 2, NonVoting: true, Voteless: true}, []Pair{{"\x02", "\x62"}}},
		{"long to leave", Info{Protocol: 2, Leaving: time.Minute}, []Pair{{"\x02", "\x00\x02"}}},
		{"in its place", Info{Protocol: 2, Meta: []Pair{{"", "0"}, {"\x01", ""}, {"a", "1"}}}, []Pair{{"", "0"}, {"\x01", ""}, {"\x02", ""}, {"a", "1"}}},
		{"at the end", Info{Protocol: 2, Meta: []Pair{{"", "0"}}}, []Pair{{"", "0"}, {"\x02", ""}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := c.info.Pairs(); !reflect.DeepEqual(got, c.pairs) {
				t.Errorf("Pairs: got %q, want %q", got, c.pairs)
			}
			older := Info{Meta: c.pairs}
			if got, want := c.info.appendBinary(nil), older.appendBinary(nil); !bytes.Equal(got, want) {
				t.Errorf("got the bytes %q, an older node has %q", got, want)
			}
			var back Info
			back.SetPairs(c.pairs)
			if back.Speaks() != c.info.Speaks() || back.Finalized != c.info.Finalized || back.NonVoting != c.info.NonVoting ||
				back.Voteless != c.info.Voteless || back.Leaving != c.info.Leaving || !reflect.DeepEqual(back.Meta, c.info.Meta) {
				t.Errorf("SetPairs: got %+v, want %+v", back, c.info)
			}
		})
	}
}

// Older nodes count the pair as a byte of Meta, and refuse more than a KiB.
func TestSetProtocolNeedsAByte(t *testing.T) {
	full := Info{Meta: []Pair{{"k", strings.Repeat("v", MaxMeta-1)}}}
	if full.SetProtocol(2) || full.Speaks() != 1 {
		t.Errorf("got version %d told without room for it", full.Speaks())
	}
	room := Info{Meta: []Pair{{"k", strings.Repeat("v", MaxMeta-2)}}}
	if !room.SetProtocol(2) || room.Speaks() != 2 {
		t.Errorf("got version %d, want 2", room.Speaks())
	}
	older := Info{Meta: room.Pairs()}
	if err := older.Validate(); err != nil {
		t.Errorf("an older node refuses it: %v", err)
	}
}
