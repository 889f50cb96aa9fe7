package actor

import (
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// An actor is reached under several ids: its own, those of its pending asks, and for an entity that of its
// ref. All have the same order key, so that another node's messages to them stay in order.
const (
	orderKeyDigits = 3 // in base 36
	orderKeys      = 36 * 36 * 36

	// The correlation id of an actor's ask has its highest bit set, and the order key below that.
	actorAskBit    = 1 << 63
	orderKeyShift  = 47
	actorAskDigits = 13 // other correlation ids are shorter
)

// OrderKey returns a hash of the receiver that an id leads to. It returns false for the id of an ask whose
// caller is not an actor. In a service's id, which begins with "$", it ignores everything before the last "//",
// where services put data that varies between messages.
//
// It is for Pando's own packages.
func OrderKey(id string) (key uint16, ordered bool) {
	id, _, _ = CutUID(id)
	if id == "" || id[0] != '$' {
		return hashID(id), true
	}
	if strings.HasPrefix(id, askPrefix) {
		return askOrderKey(id[strings.LastIndexByte(id, '/')+1:])
	}
	if _, key, ok := cutOrderKey(id); ok {
		return key, true
	}
	return hashID(id[max(0, strings.LastIndex(id, "//")):]), true
}

func hashID(id string) uint16 { return uint16(xxhash.Sum64String(id) % orderKeys) }

func askOrderKey(id string) (key uint16, ordered bool) {
	if len(id) < actorAskDigits {
		return 0, false
	}
	corr := correlationOf(id)
	return uint16(corr >> orderKeyShift), corr&actorAskBit != 0
}

// askTag returns the high bits for the correlation ids of this actor's asks.
func (c *core) askTag() uint64 {
	key, _ := OrderKey(c.self().Id)
	return actorAskBit | uint64(key)<<orderKeyShift
}

// orderKeySuffix returns what an entity appends to the id of its actor, or "" for any other actor.
func (c *core) orderKeySuffix() string {
	e := c.entity()
	if e == nil {
		return ""
	}
	kind, id := e.EntityName()
	key, _ := OrderKey("$//" + kind + "/" + id + "/")
	return "-" + strconv.FormatUint(orderKeys+uint64(key), 36)[1:] // with leading zeros
}

// cutOrderKey splits off a suffix from [core.orderKeySuffix].
func cutOrderKey(id string) (rest string, key uint16, ok bool) {
	i := len(id) - orderKeyDigits - 1
	if i < 0 || id[i] != '-' || id[len(id)-1] == '/' {
		return id, 0, false
	}
	n, err := strconv.ParseUint(id[i+1:], 36, 16)
	if err != nil {
		return id, 0, false
	}
	return id[:i], uint16(n), true
}
