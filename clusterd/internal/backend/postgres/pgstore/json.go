package pgstore

import (
	"encoding/binary"

	"github.com/pando-go/pando/clusterd/internal/entities/jsonb"
)

// splitJSON returns data as text if jsonb accepts it, and otherwise as bytes. Either is stored exactly, so
// it is harmless if a protobuf message happens to be valid JSON.
func splitJSON(data []byte) (text string, bytes []byte) {
	if jsonb.Accepts(data) {
		return string(data), nil
	}
	return "", data
}

// stateColumns selects the arguments of joinState from the table of entities.
const stateColumns = `version, coalesce(convert_to(json_text, 'UTF8'), bytes)`

// joinState reverses shardstate.SplitState.
func joinState(version int, data []byte) []byte {
	return append(binary.AppendUvarint(make([]byte, 0, 1+len(data)), uint64(version)), data...)
}
