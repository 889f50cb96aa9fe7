package replica

import (
	"math/rand/v2"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestJoin: copies that were given the same entries in any order, and then each other's, have
// the same.
func TestJoin(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for run := range 20_000 {
		var all []*ringpb.Entry
		for i := range 2 + rng.IntN(4) {
			e := &ringpb.Entry{Key: []byte("k"), Time: 1 + rng.Int64N(5), Node: uint64(i)}
			switch {
			case rng.IntN(3) == 0:
				e.Deleted = true
			case run%2 == 0:
				e.Value = []byte{byte(rng.IntN(2))}
			default:
				v := &ringpb.Version{Id: uint64(i), Expires: rng.Int64N(4)}
				e.Expires, e.WrittenAt = v.Expires, rng.Int64N(e.Time)
				for id := range i {
					if rng.IntN(3) == 0 {
						v.Includes = append(v.Includes, uint64(id))
					}
				}
				e.Siblings = &ringpb.Siblings{DeletedAt: rng.Int64N(e.Time), Versions: []*ringpb.Version{v}}
			}
			all = append(all, e)
		}
		var copies [3]*ringpb.Entry
		for c := range copies {
			for _, i := range rng.Perm(len(all)) {
				copies[c] = join(copies[c], all[i], 0)
			}
		}
		for range 3 {
			for c := range copies {
				copies[c] = join(copies[c], copies[(c+1)%3], 0)
			}
		}
		for _, other := range copies[1:] {
			if !proto.Equal(copies[0], other) {
				t.Fatalf("run %d: from %v\none copy has %v\nanother one  %v", run, all, copies[0], other)
			}
		}
	}
}
