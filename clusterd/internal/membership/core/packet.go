package core

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// Input is one of *[Packet], [SendFailed] and [SetStores], or a command for one of the two
// parts: an [membership.Input] such as membership.Leave, or [seedjoin.Seeds], [seedjoin.Connected] or
// [seedjoin.Dissolve].
type Input any

// Packet is one control message between two cores. To.UID 0 means "whoever is
// there". Exactly one of the bodies is set, and its From and To are those of
// the packet.
type Packet struct {
	From, To member.Node
	Engine   *membership.Message
	Join     *seedjoin.Message
	Process  uint64 // with Join: see [Gatekeeper]; 0 if the sender has none
}

// SendFailed tells that a packet to To certainly or probably did not arrive.
type SendFailed struct {
	To      member.Node
	Nobody  bool   // connection refused: nothing listens there
	Refused string // the other side's reason (wrong cluster name, …); "" = other failure
	Exceed  uint64 // with Refused: the number that this node's UID must exceed; 0 = that is not the reason
}

// SetStores sets this node's store identities. Info publishes them under StoresKey.
type SetStores struct {
	Stores seedjoin.Stores
	Info   member.Info
}

// check refuses what is not for the incarnation self.
func (p *Packet) check(self member.Node) error {
	switch {
	case p == nil, (p.Engine == nil) == (p.Join == nil):
		return ErrMalformed
	case p.Engine != nil && (p.Engine.From != p.From || p.Engine.To != p.To):
		return ErrMalformed
	case p.Join != nil && (p.Join.From != p.From || p.Join.To != p.To):
		return ErrMalformed
	case p.To.UID != 0 && p.To.UID != self.UID:
		return fmt.Errorf("%w: %s, this is %s", ErrMisaddressed, p.To, self)
	}
	return nil
}
