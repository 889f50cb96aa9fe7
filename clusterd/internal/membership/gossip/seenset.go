package gossip

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// SeenSet is Akka's strategy. Each message carries the set of nodes that have seen the current
// digest, and goes only to nodes outside it. The receiver answers with its own set, and both merge.
// A full set proves convergence. It costs n/8 bytes a message and saves no messages.
//
// Received sets are merged in the next round, so all messages of a round carry the same set.
type SeenSet struct {
	peerSampler
	nodesHash uint64 // hash of the nodes in their order
	seen      bitset // who has seen the digest, as far as is known here
	received  bitset // to be added to seen
	seenCopy  bitset // a copy of seen for messages; nil = to be made
}

// Aim implements [Strategy].
func (s *SeenSet) Aim(all func() []member.Node) {
	s.peerSampler.Aim(all)
	s.nodesHash = 1
	for _, n := range s.nodes {
		s.nodesHash = bits.RotateLeft64(s.nodesHash, 7)*0x9e3779b97f4a7c15 ^ n.UID
	}
	s.reset()
}

// reset leaves in the set only this node.
func (s *SeenSet) reset() {
	s.seen, s.received, s.seenCopy = newBitset(len(s.nodes)), newBitset(len(s.nodes)), nil
	if i, ok := s.find(s.cfg.Self); ok {
		s.seen.add(i)
	}
}

// Changed implements [Strategy].
func (s *SeenSet) Changed(now time.Time, digest uint64, _ Facts) {
	if s.setDigest(digest) {
		s.reset()
		s.scheduleExtraRound(now)
	}
}

// Heard implements [Strategy].
func (s *SeenSet) Heard(_ time.Time, from member.Node, note *Note, _ Facts) []Letter {
	if note.Digest == 0 || note.Digest != s.digest || note.Peers != s.nodesHash || len(note.Seen) != len(s.received) {
		return nil
	}
	s.received.or(note.Seen)
	if note.Answer {
		return nil
	}
	return []Letter{{To: from, Note: s.note(true)}}
}

func (s *SeenSet) note(answer bool) Note {
	if s.seenCopy == nil {
		s.seenCopy = slices.Clone(s.seen)
	}
	return Note{Digest: s.digest, Answer: answer, Peers: s.nodesHash, Seen: s.seenCopy}
}

// Next implements [Strategy].
func (s *SeenSet) Next(now time.Time, r *rand.Rand) []Letter {
	if s.digest == 0 {
		return nil
	}
	s.seen.or(s.received)
	s.seenCopy = nil
	copy(s.informed, s.seen)
	s.informedCount = s.informed.count()
	drawn := s.sample(min(s.cfg.Fanout, s.sendBudget()), r)
	s.finishRound(now, len(drawn), 2*s.informedCount < len(s.nodes))
	return s.letters(drawn, func() Note { return s.note(false) })
}

// CatchUp implements [Strategy]: an extra round.
func (s *SeenSet) CatchUp(now time.Time, r *rand.Rand) []Letter { return s.Next(now, r) }
