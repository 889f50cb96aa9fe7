//go:build purego

package remote

import pa "github.com/asynkron/protoactor-go/actor"

// sendInPlace declines every message, because encoding in place needs the codec that the purego
// tag excludes. The caller then encodes the message first and adds it to a batch.
func (*peer) sendInPlace(*pa.PID, any) *userQueue { return nil }
