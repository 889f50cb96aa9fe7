package replica

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestFillToleratesLateFetchReply: a new copy is filled whole although an answer comes so late that the same was
// asked again.
func TestFillToleratesLateFetchReply(t *testing.T) {
	s := newStage(4, time.Hour, rules{})
	s.mute = comparing
	s.among(s.b, s.c)
	r := s.b.m.rangeOf(keyPosition(s.key))
	var keys []string
	for i := 0; len(keys) < 100; i++ {
		if s.key = fmt.Sprint("k", i); s.b.m.rangeOf(keyPosition(s.key)) == r {
			s.put(s.b, Quorum, "1")
			keys = append(keys, s.key)
		}
	}
	s.replaceC()
	asked, late, drop := 0, (*ringpb.Packet)(nil), s.drop
	s.drop = func(from *proc, p *ringpb.Packet) bool {
		switch p.Body.(type) {
		case *ringpb.Packet_Fetch:
			if p.To != s.b.name {
				break
			}
			if asked++; asked == 2 {
				s.after(0, func() { s.d.step(func(now time.Time) { _ = s.d.m.Receive(now, late) }) })
			}
		case *ringpb.Packet_FetchReply:
			if from == s.b && late == nil {
				late = p
				return true
			}
		}
		return drop(from, p)
	}
	s.await("d is filled", func() bool { return s.replaced() && s.d.m.serves(s.d.m.rangeOf(keyPosition(s.key))) })
	if s.err != nil || asked < 2 {
		t.Fatalf("%v, asked %d times", s.err, asked)
	}
	lacking := 0
	for _, s.key = range keys {
		if s.d.entry(s.key) == nil {
			lacking++
		}
	}
	if lacking > 0 {
		t.Errorf("d lacks %d of %d keys that were acknowledged", lacking, len(keys))
	}
}
