package ring

import (
	"strconv"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin"
)

// After Node.Yield a node may be in a cluster that has another ring. It then takes no part in either,
// and leaves its store as it is. Where the cluster has the same ring or none, it goes on. The node has
// joined as if it had no data, so it tells of its ring again, which keeps nodes with another one out.

// GivenUp has the views of the other cluster decide whether the ring goes on.
func (s *service) GivenUp(keepsData func(service, id string) error) {
	s.do(func(time.Time) { s.yielded, s.keepsData, s.reportedID = true, keepsData, 0 })
}

// noteOtherRing notes which stores of a view have another ring than the one that was given up here.
// The ring goes on if none has in the first view that has this node. The views before that one may be
// older than the other ring.
func (s *service) noteOtherRing(v clusterd.ViewActive) {
	if !s.yielded {
		return
	}
	own := seedjoin.Stores(serviceName + "=" + strconv.FormatUint(s.machine.ID(), 16))
	s.otherRing = nil
	member := false
	for m, store := range s.Members(v) {
		member = member || store == s.store
		for _, p := range m.Info.Meta {
			if p.Key == core.StoresKey && s.machine.ID() != 0 && own.Differ(seedjoin.Stores(p.Value)) != "" {
				s.givenUp, s.otherRing = true, append(s.otherRing, store)
			}
		}
	}
	s.yielded = s.givenUp || !member
}

// sendIdentityToOtherRing makes the stores of the other ring exclude this one. It skips stores
// without a ring, which would adopt the identity.
func (s *service) sendIdentityToOtherRing() {
	if now := s.Now(); !now.Before(s.nextTickAt) {
		s.nextTickAt = now.Add(time.Second)
		for _, store := range s.otherRing {
			s.Send(s.addresses[store], s.machine.HandshakeFor(store))
		}
	}
}
