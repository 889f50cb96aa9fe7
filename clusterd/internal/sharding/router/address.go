package router

import (
	"strconv"
	"strings"
	"unicode/utf8"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/seedjoin/member"
)

// tokenPrefix begins the id under which a node forwards a message:
//
//	$entity/HOPS/EPOCH/ORIGIN//KIND/ID/
//
// HOPS is the number of times the message has been forwarded, EPOCH is the slot's epoch as the last sender
// knows it, and ORIGIN identifies the first sender, or is 0 for a message from a moved mailbox. All three are
// in hex. The part after the double slash is constant for an entity. Package remote chooses the connection
// by it, so one node's messages to an entity stay in order. Its barrier waits only if HOPS is 1. The final
// slash keeps an id that ends in #123 from being mistaken for one with a UID.
//
// The sender appends the UID of the slot's home, which the receiving system checks and removes. Otherwise
// a restarted node would forward its predecessor's messages after later ones have taken the new route.
const tokenPrefix = "$entity/"

// groupPrefix is the same for an entity whose state a replica group keeps:
//
//	$durable/HOPS/KIND/ID/
//
// All such kinds share one entry in the routing table. Its name is groupPrefix, which is not a valid name
// for a kind.
const groupPrefix = "$durable/"

const (
	maxHops    = 3   // a message that was forwarded this often is buffered instead
	maxKindLen = 128 // bytes in a kind's name
	maxIDLen   = 512 // bytes in an entity's id
)

// target names the entity that a message is for, and how the message got here.
type target struct {
	kind, id string
	hops     int
	epoch    uint64 // 0 for a local sender
	origin   uint32 // see originOf; 0 for a local sender, and for a moved mailbox
	requeued bool   // the message comes from the mailbox of an entity that has stopped here
	admitted bool   // this node has accepted the message into a queue that may be bounded
}

// withName returns t with the kind and id of name, which has the form KIND/ID. It returns false if name is
// invalid.
func (t target) withName(name string) (target, bool) {
	var ok bool
	t.kind, t.id, ok = strings.Cut(name, "/")
	ok = ok && t.kind != "" && len(t.kind) <= maxKindLen && utf8.ValidString(t.kind) && ValidID(t.id)
	return t, ok
}

// ValidID reports whether an entity may have this id.
func ValidID(id string) bool { return id != "" && len(id) <= maxIDLen && utf8.ValidString(id) }

// parseTokenID reads an id under tokenPrefix.
func parseTokenID(id string) (target, bool) {
	var hops, epoch, origin uint64
	rest := strings.TrimPrefix(id, tokenPrefix)
	ok := cutHex(&rest, &hops, 8) && cutHex(&rest, &epoch, 64) && cutHex(&rest, &origin, 32)
	rest, first := strings.CutPrefix(rest, "/")
	rest, last := strings.CutSuffix(rest, "/")
	t, named := target{hops: int(hops), epoch: epoch, origin: uint32(origin)}.withName(rest)
	return t, ok && first && last && named
}

// parseGroupID reads an id under groupPrefix.
func parseGroupID(id string) (target, bool) {
	var hops uint64
	rest := strings.TrimPrefix(id, groupPrefix)
	ok := cutHex(&rest, &hops, 8)
	rest, last := strings.CutSuffix(rest, "/")
	t, named := target{hops: int(hops)}.withName(rest)
	return t, ok && last && named
}

// cutHex takes a number and a slash off the front of text.
func cutHex(text *string, n *uint64, bits int) bool {
	digits, rest, ok := strings.Cut(*text, "/")
	v, err := strconv.ParseUint(digits, 16, bits)
	*text, *n = rest, v
	return ok && err == nil
}

// address returns the PID to which a message is forwarded on the given node.
func (*Tokens) address(t target, at member.Node) *pa.PID {
	b := make([]byte, 0, len(tokenPrefix)+48+len(t.kind)+len(t.id))
	b = append(b, tokenPrefix...)
	for _, n := range []uint64{uint64(t.hops), t.epoch, uint64(t.origin)} {
		b = strconv.AppendUint(b, n, 16)
		b = append(b, '/')
	}
	b = append(b, '/')
	b = append(b, t.kind...)
	b = append(b, '/')
	b = append(b, t.id...)
	b = append(b, "/#"...)
	return &pa.PID{Address: at.Address, Id: string(strconv.AppendUint(b, at.UID, 16))}
}

func (*Groups) address(t target, at member.Node) *pa.PID {
	return &pa.PID{Address: at.Address, Id: groupPrefix + strconv.Itoa(t.hops) + "/" + t.kind + "/" + t.id + "/"}
}

// originOf returns a short hash that identifies a node in corrections. If two nodes have the same hash, a
// correction also reaches the wrong one, which is harmless.
func originOf(n member.Node) uint32 { return uint32(xxhash.Sum64String(n.Address)) | 1 }

// ref is the PID of an entity's refs.
func (t target) ref() *pa.PID {
	return &pa.PID{Address: actor.EntityAddress, Id: t.kind + "/" + t.id}
}
