package engine

// Deprecated: Use [Prepare].
type ReadWave = Prepare

// Deprecated: Use [Accept].
type WriteWave = Accept

// Deprecated: Use [PingRequest].
type Seek = PingRequest

// Deprecated: Use [PingAck].
type Sign = PingAck

// Deprecated: Use [Bootstrap].
type Found = Bootstrap

// Deprecated: Use [SyncWith].
type Hail = SyncWith
