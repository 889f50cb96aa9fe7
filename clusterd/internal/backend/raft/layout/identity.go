package layout

import (
	crand "crypto/rand"
	"encoding/binary"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// ErrForeignStore means that a store belongs to the data of another cluster.
var ErrForeignStore = errors.New("durable: the store belongs to other data than the cluster's")

// Identity identifies the data of a cluster and lists the stores that it was created on. The
// released schema fixes the name of its message.
type Identity = durablepb.Charter

// FirstMembers returns the initial replicas of a shard, beginning with its primary. They are consecutive nodes
// of the identity, and each shard starts one node later, which spreads replicas and primaries evenly. The
// result must never change, because nodes that start later compute it too.
func FirstMembers(ch *Identity, shard int) []uint64 {
	n := len(ch.GetNodes())
	list := make([]uint64, 0, ch.GetReplicas())
	for k := range min(n, int(ch.GetReplicas())) {
		list = append(list, ch.GetNodes()[(shard+k)%n])
	}
	return list
}

// GroupID identifies a shard's group. It is a short form of the store's id.
func GroupID(ch *Identity) uint64 {
	const bits = 1<<40 - 1
	return ch.GetId()&bits | 1
}

// RandomID returns a random store id, which is neither 0 nor reserved by the Raft library.
func RandomID() uint64 {
	var b [8]byte
	crand.Read(b[:]) // never fails
	return binary.BigEndian.Uint64(b[:])&(1<<62-1) | 1
}

// IdentityOp records an identity.
func IdentityOp(id *Identity) store.Op {
	return store.Put(keyIdentity, storeformat.Marshal(keyIdentity, id))
}
