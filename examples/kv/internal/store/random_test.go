package store_test

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/kv/internal/kvtest"
	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/internal/resp/resptest"
	"github.com/pando-go/pando/examples/kv/internal/store"
)

// TestEveryCommandRepliesOnce: whatever a command is given, and whatever its keys hold, it has one
// reply, and an error changes nothing.
func TestEveryCommandRepliesOnce(t *testing.T) {
	list := store.Commands()
	slices.SortFunc(list, func(a, b *store.Command) int { return strings.Compare(a.Name, b.Name) })
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 3))
		s := store.New(seed)
		for range 200 {
			c := list[r.IntN(len(list))]
			args := kvtest.Args(r, c.Name, c.Arity, c.First, c.Last, c.Step)
			w := resp.Writer{V3: seed%2 == 1}
			change := s.Do(1000, args, &w)
			if !resptest.IsOne(w.Buf) {
				t.Errorf("seed %d: %s: got %q, want one reply", seed, bytes.Join(args, []byte(" ")), w.Buf)
			}
			if w.Buf[0] == '-' && change != nil {
				t.Errorf("seed %d: %s: got %q, and a change: %q", seed, bytes.Join(args, []byte(" ")), w.Buf, change)
			}
		}
	}
}
