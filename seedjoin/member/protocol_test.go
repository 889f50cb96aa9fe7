package member

import (
	"bytes"
	"reflect"
	"strings"
	"testing"
	"time"
)

// The wire form and the digest of the versions must not change, or gossip would never be at rest during
// a rolling upgrade.
func TestVersionsTravelAsAPair(t *testing.T) {
	for _, c := range []struct {
		name  string
		info  Info
		pairs []Pair
	}{
		{"nothing", Info{}, nil},
		{"no version", Info{Meta: []Pair{{"a", "1"}}}, []Pair{{"a", "1"}}},
		{"version 4", Info{Protocol: 4}, []Pair{{"\x04", ""}}},
		{"finalized", Info{Protocol: 5, Finalized: 4, Meta: []Pair{{"a", "1"}}}, []Pair{{"\x05", "\x04"}, {"a", "1"}}},
		{"non-voting", Info{Protocol: 4, NonVoting: true}, []Pair{{"\x04", "\x20"}}},
		{"voteless", Info{Protocol: 4, Finalized: 4, NonVoting: true, Voteless: true}, []Pair{{"\x04", "\x64"}}},
		{"long to leave", Info{Protocol: 4, Leaving: time.Minute}, []Pair{{"\x04", "\x00\x02"}}},
		{"in its place", Info{Protocol: 4, Meta: []Pair{{"", "0"}, {"\x01", ""}, {"a", "1"}}}, []Pair{{"", "0"}, {"\x01", ""}, {"\x04", ""}, {"a", "1"}}},
		{"at the end", Info{Protocol: 4, Meta: []Pair{{"", "0"}}}, []Pair{{"", "0"}, {"\x04", ""}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := c.info.Pairs(); !reflect.DeepEqual(got, c.pairs) {
				t.Errorf("Pairs: got %q, want %q", got, c.pairs)
			}
			plain := Info{Meta: c.pairs}
			if got, want := c.info.AppendBinary(nil), plain.AppendBinary(nil); !bytes.Equal(got, want) {
				t.Errorf("got the bytes %q, want %q", got, want)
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

func TestVersionsTravelWithAFullMeta(t *testing.T) {
	full := Info{Protocol: 4, Finalized: 4, Meta: []Pair{{"k", strings.Repeat("v", MaxMeta-1)}}}
	var received Info
	received.SetPairs(full.Pairs())
	if err := received.Validate(); err != nil || !reflect.DeepEqual(received, full) {
		t.Errorf("got the versions %d and %d, %v; want 4 and 4", received.Protocol, received.Finalized, err)
	}
}
