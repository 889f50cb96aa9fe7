package router

import (
	"strconv"
	"strings"
	"unicode/utf8"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// tokenPrefix begins the id under which a node passes a message on:
//
//	$entity/HOPS/EPOCH/ORIGIN//KIND/ID/
//
// HOPS counts the nodes that it has come to, EPOCH is that under which its last
// sender thinks that the slot is held, ORIGIN tells who sent it first, all in hex.
// What follows the double slash is always the same for an entity: by that, package
// remote chooses the connection, so that all that one node sends another for it stays
// in order. The last slash keeps an id that ends in #123 from looking like one that is
// meant for an incarnation.
const tokenPrefix = "$entity/"

// groupPrefix is the same for an entity whose state a replica group keeps:
//
//	$durable/HOPS/KIND/ID/
//
// All these kinds have one row in the table, which has this name, as no kind can.
const groupPrefix = "$durable/"

const (
	maxHops    = 3   // between nodes; after the last one a message waits
	maxKindLen = 128 // bytes in a kind's name
	maxIDLen   = 512 // bytes in an entity's id
)

// target names the entity that a message is for, and how the message got here.
type target struct {
	kind, id string
	hops     int
	epoch    uint64 // 0 from this node
	origin   uint32 // see originOf; 0 from this node
	admitted bool   // this node has accepted the message into a queue that may be bounded
}

// withName returns the target with a name, KIND/ID; false if it is not allowed.
func (t target) withName(name string) (target, bool) {
	var ok bool
	t.kind, t.id, ok = strings.Cut(name, "/")
	ok = ok && t.kind != "" && len(t.kind) <= maxKindLen && utf8.ValidString(t.kind) && ValidID(t.id)
	return t, ok
}

// ValidID tells whether an entity may have this id.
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

// address returns the PID under which a node takes the message.
func (*Tokens) address(t target, at string) *pa.PID {
	b := make([]byte, 0, len(tokenPrefix)+32+len(t.kind)+len(t.id))
	b = append(b, tokenPrefix...)
	for _, n := range []uint64{uint64(t.hops), t.epoch, uint64(t.origin)} {
		b = strconv.AppendUint(b, n, 16)
		b = append(b, '/')
	}
	b = append(b, '/')
	b = append(b, t.kind...)
	b = append(b, '/')
	b = append(b, t.id...)
	return &pa.PID{Address: at, Id: string(append(b, '/'))}
}

func (*Groups) address(t target, at string) *pa.PID {
	return &pa.PID{Address: at, Id: groupPrefix + strconv.Itoa(t.hops) + "/" + t.kind + "/" + t.id + "/"}
}

// originOf is a short name of a node, for corrections. Two nodes may have the
// same one: then a correction reaches the wrong one, and does no harm there.
func originOf(n member.Node) uint32 { return uint32(xxhash.Sum64String(n.Address)) | 1 }

// ref is the PID of an entity's refs.
func (t target) ref() *pa.PID {
	return &pa.PID{Address: actor.EntityAddress, Id: t.kind + "/" + t.id}
}
