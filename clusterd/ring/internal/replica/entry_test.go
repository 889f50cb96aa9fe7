package replica

import (
	"math/rand/v2"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestJoinConvergesInAnyOrder: copies that were given the same entries in any order, and then each other's, have
// the same.
func TestJoinConvergesInAnyOrder(t *testing.T) {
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

// TestJoinOfTimedVersions: in any order, exactly the writes after the last deletion remain.
func TestJoinOfTimedVersions(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for run := range 5000 {
		var replicas [3]*ringpb.Entry
		var want, got byte // a set of writes
		for i := range 8 {
			at := rng.IntN(3)
			held, e := replicas[at], &ringpb.Entry{Key: []byte("k"), Time: int64(10 * (i + 1)), Deleted: rng.IntN(4) == 0}
			if want |= 1 << i; e.Deleted {
				want = 0
			} else {
				v, older := &ringpb.Version{Id: uint64(i), Value: []byte{1 << i}}, CurrentVersions(held.GetSiblings())
				e.Siblings = &ringpb.Siblings{DeletedAt: held.GetSiblings().GetDeletedAt(), Versions: []*ringpb.Version{v}}
				if held.GetDeleted() {
					e.Siblings.DeletedAt = held.Time
				}
				for _, o := range older {
					v.Value[0] |= o.Value[0]
				}
				for _, o := range held.GetSiblings().GetVersions() {
					v.Includes = append(v.Includes, o.Id)
				}
				RecordWrite(v, &ringpb.Version{Value: []byte{1 << i}, Since: e.Time}, older, e.Siblings.DeletedAt)
			}
			replicas[at] = join(join(held, e, 0), replicas[rng.IntN(3)], 0)
		}
		for i := range 18 { // two rounds of anti-entropy between all pairs
			replicas[i%3] = join(replicas[i%3], replicas[i/3%3], 0)
		}
		for _, v := range CurrentVersions(replicas[0].Siblings) {
			got |= v.Value[0]
		}
		if got != want || !proto.Equal(replicas[0], replicas[1]) || !proto.Equal(replicas[0], replicas[2]) {
			t.Fatalf("run %d: got writes %b, want %b; the replicas have %v", run, got, want, replicas)
		}
	}
}
