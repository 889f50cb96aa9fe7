package replica

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestLargeValueIsTransferredOnce: copies that have the same large value do not all send it to whoever reads.
func TestLargeValueIsTransferredOnce(t *testing.T) {
	const size = 1 << 20
	s := newStage(4, time.Hour, rules{})
	sent, lose := 0, 0
	s.mute = func(body any) bool {
		l, ok := body.(*ringpb.Packet_ReadReply)
		if !ok || proto.Size(l.ReadReply) < size {
			return comparing(body)
		}
		sent++
		lose--
		return lose >= 0
	}
	read := func(what string, p *proc, level Level, value string, most int) {
		t.Helper()
		sent = 0
		if c := s.call(p, &call{key: s.key, read: true, level: level}); c.err != nil || c.got != value || sent > most {
			t.Errorf("%s: got %.3q… (%v), sent %d times, want %.3q… sent at most %d times", what, c.got, c.err, sent, value, most)
		}
	}
	one, two := strings.Repeat("1", size), strings.Repeat("2", size)
	s.put(s.a, All, one)
	read("from a copy", s.a, All, one, 0)
	read("from another node", s.d, All, one, 1)
	read("from another node, for a change", s.d, Quorum, one, 1)
	lose = 1
	read("from another node, and it gets lost", s.d, All, one, 4)
	s.deaf[s.c] = true
	s.put(s.a, Quorum, two)
	s.all()
	read("from a copy that is behind", s.c, Quorum, two, 2)
	s.deaf[s.b] = true
	s.put(s.a, Quorum, one)
	s.all()
	read("from another node, and one copy is behind", s.d, All, one, 3)
	if s.err != nil {
		t.Error(s.err)
	}
}
