package member

import (
	"slices"
	"time"
)

// Protocol is the newest cluster protocol version that this build supports. It increases with each
// release that changes behavior on which members rely.
const Protocol = 5

// MinProtocol is the oldest version that this build supports. A node joins no cluster that has
// finalized less.
const MinProtocol = 4

// Speaks returns the newest protocol version that the member supports, or 1 if it announces none.
func (i *Info) Speaks() uint32 { return max(1, i.Protocol) }

func (i *Info) finalized() uint32 { return max(1, i.Finalized) }

// The fields Protocol, Finalized, NonVoting, Voteless and Leaving are encoded as an extra pair in Meta. It is
// hashed in key order like any other pair, but does not count towards MaxMeta.
//
// The key is one control character, whose value is Protocol. The value has up to two bytes. The first holds
// Finalized and the flags below, and the second holds Leaving in units of leavingStep.
const (
	maxVersion   = 0x1f // the highest version that the pair can encode
	nonVotingBit = 0x20
	votelessBit  = 0x40

	leavingStep     = 30 * time.Second
	maxLeavingSteps = 120
)

// RoundLeaving rounds d up to a value of [Info.Leaving] that can be encoded, at most an hour.
func RoundLeaving(d time.Duration) time.Duration {
	return min(maxLeavingSteps, (d+leavingStep-1)/leavingStep) * leavingStep
}

// byteString returns a string of one byte, without allocating.
func byteString(b uint32) string { return string([]byte{byte(b)}) }

// versionPair returns the extra pair of Meta. Its key is "" if the Info has no protocol version.
func (i *Info) versionPair() Pair {
	if i.Protocol <= 1 {
		return Pair{}
	}
	p := Pair{Key: byteString(min(i.Protocol, maxVersion))}
	var value uint32
	if i.Finalized > 1 {
		value = min(i.Finalized, maxVersion)
	}
	if i.NonVoting {
		value |= nonVotingBit
	}
	if i.Voteless {
		value |= votelessBit
	}
	if value != 0 || i.Leaving > 0 {
		p.Value = byteString(value)
	}
	if i.Leaving > 0 {
		p.Value += byteString(uint32(RoundLeaving(i.Leaving) / leavingStep))
	}
	return p
}

// Reserved reports whether a key of Meta is reserved for the protocol versions.
func Reserved(key string) bool { return len(key) == 1 && key[0] > 1 && key[0] <= maxVersion }

// Pairs returns Meta in its wire form, which includes the protocol versions.
func (i *Info) Pairs() []Pair {
	pair := i.versionPair()
	if pair.Key == "" {
		return i.Meta
	}
	// SetPairs reads the first reserved key. A malformed Meta may have others, in any order.
	at := slices.IndexFunc(i.Meta, func(p Pair) bool { return pair.Key < p.Key || Reserved(p.Key) })
	if at < 0 {
		at = len(i.Meta)
	}
	return slices.Insert(slices.Clip(i.Meta), at, pair)
}

// SetPairs is the inverse of Pairs.
func (i *Info) SetPairs(pairs []Pair) {
	i.Meta, i.Protocol, i.Finalized, i.NonVoting, i.Voteless, i.Leaving = nil, 0, 0, false, false, 0
	for at, p := range pairs {
		if !Reserved(p.Key) {
			continue
		}
		i.Protocol = uint32(p.Key[0])
		if len(p.Value) > 0 {
			value := p.Value[0]
			i.NonVoting, i.Voteless = value&nonVotingBit != 0, value&votelessBit != 0
			if finalized := uint32(value & maxVersion); finalized > 1 { // versionPair encodes 1 as 0, so a 1 would not survive forwarding
				i.Finalized = finalized
			}
		}
		if len(p.Value) > 1 {
			i.Leaving = time.Duration(min(maxLeavingSteps, p.Value[1])) * leavingStep
		}
		if len(pairs) > 1 {
			i.Meta = append(append(make([]Pair, 0, len(pairs)-1), pairs[:at]...), pairs[at+1:]...)
		}
		return
	}
	i.Meta = pairs
}
