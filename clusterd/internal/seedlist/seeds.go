package seedlist

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/seedjoin/member"
)

// Seeds holds a node's current seeds, whether listed or discovered. It is safe for concurrent use.
type Seeds struct {
	// Expect and FoundAlone are the settings of clusterd.Config.
	Expect     int
	FoundAlone bool

	mu    sync.Mutex
	seeds []seed
}

type seed struct{ listed, advertised string }

// Update replaces the seeds with pairs of a listed address and the address that its process advertises.
func (s *Seeds) Update(seeds iter.Seq2[string, string]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seeds = s.seeds[:0]
	for listed, advertised := range seeds {
		s.seeds = append(s.seeds, seed{listed, advertised})
	}
}

// Awaited says why the members of a view must not create a store on disks, or returns "". They must include
// every seed. No time limit applies, because an absent seed may have the data.
func (s *Seeds) Awaited(members []engine.Member) string {
	if s == nil || s.FoundAlone {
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
	case len(up) < s.Expect:
		return fmt.Sprintf("a first start needs the %d nodes that discovery expects, because one may have data: start the other %d", s.Expect, s.Expect-len(up))
	case len(s.seeds) == 0 && s.Expect > 0:
		return "a first start needs every seed, and discovery has not returned them yet"
	}
	return ""
}
