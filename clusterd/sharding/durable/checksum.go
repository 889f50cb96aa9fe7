package durable

import "github.com/pando-go/pando/clusterd/internal/storeformat"

// Each record, and each snapshot of a shard, begins with a checksum.
var (
	sealed     = storeformat.Marshal
	parse      = storeformat.Unmarshal
	unseal     = storeformat.Unseal
	errDamaged = storeformat.ErrChecksum
)
