package replica

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

func TestLargeEntriesBypassTheCache(t *testing.T) {
	c := cache{limit: 64 << 20}
	small, large := &ringpb.Entry{Value: []byte("x")}, &ringpb.Entry{Value: make([]byte, 900_000)}
	c.put("small", small)
	c.put("255", small)
	for i := range 256 {
		c.put(fmt.Sprint(i), large)
		c.evict()
	}
	if n := len(c.young) + len(c.old); n != 1 || c.get("small") != small {
		t.Errorf("got %d cached entries, want only the small one", n)
	}
}
