package layout

import (
	"encoding/binary"
	"fmt"

	"github.com/pando-go/pando/clusterd/store"
)

// A store records which version of the cluster's protocol its records need. Until an operator finalizes
// an upgrade, nothing is written that the release before cannot read. A store without the key has version 1.
// The key's text is the error with which the first release refuses the store.
var keyProtocol = []byte("m protocol: this store needs a newer release")

// ProtocolOf reads the version. Call it before reading other records, whose format may depend on it.
func ProtocolOf(s store.Store) (uint32, error) {
	version := uint32(1)
	err := s.Range(keyProtocol, append(keyProtocol[:len(keyProtocol):len(keyProtocol)], 0), func(_, v []byte) error {
		if len(v) != 4 {
			return fmt.Errorf("store: protocol version of %d bytes", len(v))
		}
		version = binary.BigEndian.Uint32(v)
		return nil
	})
	return version, err
}

// ProtocolOp records a version.
func ProtocolOp(version uint32) store.Op {
	return store.Put(keyProtocol, binary.BigEndian.AppendUint32(nil, version))
}
