package clusterd

import (
	"context"
	"fmt"
	"iter"
	"net"
	"slices"
	"strings"
	"sync"

	"github.com/pando-go/pando/seedjoin/member"
)

// Seeds returns Config.Seeds, which a node with discovery does not have. The caller must not modify them.
func (h ServiceHandle) Seeds() []string { return h.node.cfg.Seeds }

// HostLookup returns the function that resolves a host name as a dial of this node would. It is nil in a
// simulated network without DNS.
func (h ServiceHandle) HostLookup() func(ctx context.Context, host string) error {
	if harness := &h.node.cfg.Harness; harness.Dial != nil {
		return harness.Lookup
	}
	return func(ctx context.Context, host string) error {
		_, err := net.DefaultResolver.LookupIPAddr(ctx, host)
		return err
	}
}

// knownSeeds holds a node's current seeds, whether listed or discovered. It is safe for concurrent use.
type knownSeeds struct {
	mu    sync.Mutex
	seeds []knownSeed
}

type knownSeed struct{ listed, advertised string }

// update replaces the seeds with pairs of a listed address and the address that its process advertises.
func (s *knownSeeds) update(seeds iter.Seq2[string, string]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seeds = s.seeds[:0]
	for listed, advertised := range seeds {
		s.seeds = append(s.seeds, knownSeed{listed, advertised})
	}
}

// AwaitedSeeds says why the members of a view must not create a store on disks, or returns "". They must include
// every seed. No time limit applies, because an absent seed may have the data. It is safe for concurrent use.
func (h ServiceHandle) AwaitedSeeds(members []Member) string {
	s, cfg := &h.node.seeds, &h.node.cfg
	if cfg.FoundAlone {
		return ""
	}
	var up, absent []string
	for _, m := range members {
		if m.Status == member.Up {
			up = append(up, m.Address)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, seed := range s.seeds {
		if !slices.Contains(up, seed.listed) && !slices.Contains(up, seed.advertised) {
			absent = append(absent, seed.listed)
		}
	}
	switch {
	case len(absent) > 0:
		return "a first start needs every seed, because one may have data: start " + strings.Join(absent, ", ") + ", or correct the list of seeds"
	case len(up) < cfg.Expect:
		return fmt.Sprintf("a first start needs the %d nodes that discovery expects, because one may have data: start the other %d", cfg.Expect, cfg.Expect-len(up))
	case len(s.seeds) == 0 && cfg.Expect > 0:
		return "a first start needs every seed, and discovery has not returned them yet"
	}
	return ""
}
