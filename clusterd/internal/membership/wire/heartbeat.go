package wire

import (
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Nearly all packets of an idle cluster are heartbeats. Through the tables of fields.go they would
// cost a sixth of a node's work, so this fast path encodes and decodes the same bytes by hand. It
// leaves unusual heartbeats to the tables: an invalid string, a ballot, a field of a later version.

// The numbers of the fields of a packet with a heartbeat.
const (
	toNumber        = 1
	identityNumber  = 2
	heartbeatNumber = 10
)

// appendHeartbeat returns false, and appends nothing, if the fast path does not apply.
func appendHeartbeat(dst []byte, p *core.Packet, h *membership.Heartbeat) ([]byte, bool) {
	to, id := p.To, p.Engine.Identity
	if to.Address == "" || len(to.Address) > 512 || !utf8.ValidString(to.Address) || id.IsZero() || h.Ballot != (memberstate.Term{}) {
		return dst, false
	}
	begin := len(dst) + 2
	dst = append(dst, toNumber<<3|byte(protowire.BytesType), 0)
	dst = protowire.AppendString(append(dst, 1<<3|byte(protowire.BytesType)), to.Address)
	dst = patchLength(appendFixed(dst, 2, to.UID), begin)

	begin = len(dst) + 2
	dst = append(dst, identityNumber<<3|byte(protowire.BytesType), 0)
	dst = protowire.AppendBytes(append(dst, 1<<3|byte(protowire.BytesType)), id.Cluster[:])
	dst = patchLength(appendVarint(dst, 2, id.Branch), begin)

	begin = len(dst) + 2
	dst = append(dst, heartbeatNumber<<3|byte(protowire.BytesType), 0)
	dst = appendVarint(dst, 1, uint64(h.Stamp))
	dst = appendVarint(dst, 2, uint64(h.Echo))
	dst = appendVarint(dst, 3, uint64(h.Lease))
	dst = appendVarint(dst, 4, protowire.EncodeBool(h.Reply))
	dst = appendVarint(dst, 5, h.View)
	dst = appendVarint(dst, 6, h.Decided)
	dst = appendVarint(dst, 7, h.Active)
	dst = appendVarint(dst, 8, h.Counter)
	return patchLength(appendFixed(dst, 9, h.Facts), begin), true
}

func appendVarint(dst []byte, number byte, x uint64) []byte {
	if x == 0 {
		return dst
	}
	return protowire.AppendVarint(append(dst, number<<3|byte(protowire.VarintType)), x)
}

func appendFixed(dst []byte, number byte, x uint64) []byte {
	if x == 0 {
		return dst
	}
	return protowire.AppendFixed64(append(dst, number<<3|byte(protowire.Fixed64Type)), x)
}

// heartbeatPacket holds the parts of a decoded heartbeat in one allocation.
type heartbeatPacket struct {
	packet  core.Packet
	message membership.Message
	body    membership.Heartbeat
}

// decodeHeartbeat returns nil if the fast path does not apply.
func decodeHeartbeat(from member.Node, payload []byte) *core.Packet {
	var l *heartbeatPacket
	var to member.Node
	var id member.Identity
	ok := eachField(payload, func(number protowire.Number, wireType protowire.Type, value []byte) bool {
		switch {
		case wireType != protowire.BytesType || l != nil:
			return false
		case number == toNumber:
			return decodeNode(&to, value)
		case number == identityNumber:
			return decodeIdentity(&id, value)
		case number == heartbeatNumber:
			l = new(heartbeatPacket)
			return decodeBody(&l.body, value)
		}
		return false
	})
	if !ok || l == nil {
		return nil
	}
	l.message = membership.Message{From: from, To: to, Identity: id, Body: &l.body}
	l.packet = core.Packet{From: from, To: to, Engine: &l.message}
	return &l.packet
}

// eachField calls visit for each field of a message, and reports whether all were accepted.
func eachField(b []byte, visit func(number protowire.Number, wireType protowire.Type, value []byte) bool) bool {
	for len(b) > 0 {
		number, wireType, value, rest, err := consumeField(b)
		if err != nil || !visit(number, wireType, value) {
			return false
		}
		b = rest
	}
	return true
}

func decodeNode(n *member.Node, b []byte) bool {
	return eachField(b, func(number protowire.Number, wireType protowire.Type, value []byte) bool {
		switch {
		case number == 1 && wireType == protowire.BytesType && len(value) <= 512 && utf8.Valid(value):
			n.Address = string(value)
		case number == 2 && wireType == protowire.Fixed64Type:
			n.UID, _ = protowire.ConsumeFixed64(value)
		default:
			return false
		}
		return true
	})
}

func decodeIdentity(id *member.Identity, b []byte) bool {
	return eachField(b, func(number protowire.Number, wireType protowire.Type, value []byte) bool {
		switch {
		case number == 1 && wireType == protowire.BytesType && len(value) == len(id.Cluster):
			copy(id.Cluster[:], value)
		case number == 2 && wireType == protowire.VarintType:
			id.Branch, _ = protowire.ConsumeVarint(value)
		default:
			return false
		}
		return true
	})
}

func decodeBody(h *membership.Heartbeat, b []byte) bool {
	var numbers [9]uint64
	if !eachField(b, func(number protowire.Number, wireType protowire.Type, value []byte) bool {
		switch {
		case number < 9 && wireType == protowire.VarintType:
			numbers[number], _ = protowire.ConsumeVarint(value)
		case number == 9 && wireType == protowire.Fixed64Type:
			h.Facts, _ = protowire.ConsumeFixed64(value)
		default:
			return false
		}
		return true
	}) {
		return false
	}
	h.Stamp, h.Echo, h.Lease, h.Reply = int64(numbers[1]), int64(numbers[2]), int64(numbers[3]), numbers[4] != 0
	h.View, h.Decided, h.Active, h.Counter = numbers[5], numbers[6], numbers[7], numbers[8]
	return true
}
