package banktest

import (
	"bytes"
	"fmt"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Each shard of TestRoutine has ballast: large entities that never change. They make the shard slow to copy,
// and larger than the log that an absent node misses. A disk recognizes a copy of the shard by their rows.
const ballastRows, ballastRowBytes = 6, 128 << 10

var (
	blobs   = entity.Define[wrapperspb.BytesValue]("blob")
	putBlob = entity.NewCommand[*wrapperspb.BytesValue](blobs, "put")
	ballast = bytes.Repeat([]byte{'b'}, ballastRowBytes)
)

func blobHandler() entity.Handler {
	return putBlob.Handle(func(c *entity.Context[wrapperspb.BytesValue], blob *wrapperspb.BytesValue) error {
		c.State.Value = blob.Value
		return nil
	})
}

// idIn returns an id that belongs to a shard.
func idIn(shard int, name string) string {
	return "{" + typed.ShardEntity(shard, routineShards) + "}" + name
}

func (r *routine) storeBallast() {
	for i := range routineShards * ballastRows {
		if err := putBlob.Call(r.T.Context(), r.caller(0), idIn(i%routineShards, fmt.Sprint(i)), wrapperspb.Bytes(ballast)); err != nil {
			r.fatalf("store the ballast: %v", err)
		}
	}
	for shard := range uint32(routineShards) {
		r.await("the disks have the ballast", func() bool { return len(r.disks.holders(shard)) == replicas })
	}
}

func (r *routine) checkBallast() {
	intact := 0
	for e, err := range blobs.List(r.T.Context(), r.caller(0)) {
		if err != nil {
			r.fatalf("list the ballast: %v", err)
		}
		if bytes.Equal(e.State.Value, ballast) {
			intact++
		}
	}
	if want := routineShards * ballastRows; intact != want {
		r.fatalf("%d entities of the ballast are intact, want %d", intact, want)
	}
}
