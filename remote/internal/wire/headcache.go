package wire

import "google.golang.org/protobuf/encoding/protowire"

// HeadCache caches the encoded head of an envelope. Most messages have the same receiver, sender
// and type as the previous one, so only the payload differs. The zero HeadCache matches nothing.
type HeadCache struct {
	to, fromAddress, from, typ string
	names                      *Names
	head                       []byte
}

// Matches reports whether the head of e, were it written with the names n, is the cached one. The
// texts of e must be strings, as they are before Store.
func (s *HeadCache) Matches(n *Names, e *Outgoing) bool {
	return s.names == n && s.to == e.To.S && s.typ == e.Type.S && s.from == e.From.S &&
		s.fromAddress == e.FromAddress.S && len(e.Headers) == 0
}

// Store caches the head of e; numbered is e with the numbers that its texts have in n. A head with
// an unnumbered text is not cached, since the text might get a number later.
func (s *HeadCache) Store(n *Names, e, numbered *Outgoing) {
	for _, t := range [...]Text{numbered.To, numbered.FromAddress, numbered.From, numbered.Type} {
		if t.S != "" {
			return
		}
	}
	if len(e.Headers) > 0 {
		return
	}
	s.names, s.to, s.fromAddress, s.from, s.typ = n, e.To.S, e.FromAddress.S, e.From.S, e.Type.S
	s.head = numbered.appendTexts(s.head[:0])
}

// Size returns the encoded size of an envelope with a payload of n bytes.
func (s *HeadCache) Size(n int) int { return 1 + protowire.SizeBytes(s.size(n)) }

func (s *HeadCache) size(n int) int {
	if n == 0 {
		return len(s.head)
	}
	return len(s.head) + 1 + protowire.SizeBytes(n)
}

// AppendHead appends an envelope to the batch that b ends with, up to its payload of
// n bytes, which is to follow.
func (s *HeadCache) AppendHead(b []byte, n int) []byte {
	b = append(b, batchEnvelopes<<3|byte(protowire.BytesType))
	b = appendLen(b, s.size(n))
	b = append(b, s.head...)
	if n == 0 {
		return b
	}
	b = append(b, envelopePayload<<3|byte(protowire.BytesType))
	return appendLen(b, n)
}

// appendLen is protowire.AppendVarint with a fast path for one byte.
func appendLen(b []byte, n int) []byte {
	if n < 0x80 {
		return append(b, byte(n))
	}
	return protowire.AppendVarint(b, uint64(n))
}
