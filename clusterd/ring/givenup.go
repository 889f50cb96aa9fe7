package ring

import (
	"slices"
	"strconv"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/seedjoin"
)

// After Node.Yield a node may be in a cluster that has another ring. It then takes no part in either,
// and leaves its store as it is. Where the cluster has the same ring or none, it goes on.

// noteOtherRing notes which stores of a view have another ring than the one that was given up here.
func (s *service) noteOtherRing(v clusterd.ViewActive) {
	if s.machine.ID() == 0 || !s.Node.DataGivenUp() {
		return
	}
	own := seedjoin.Stores(serviceName + "=" + strconv.FormatUint(s.machine.ID(), 16))
	s.otherRing = nil
	for m, store := range s.Members(v) {
		if slices.ContainsFunc(m.Info.Meta, func(p member.Pair) bool {
			return p.Key == core.StoresKey && own.Differ(seedjoin.Stores(p.Value)) != ""
		}) {
			s.givenUp, s.otherRing = true, append(s.otherRing, store)
		}
	}
}

// standAside has the stores of the other ring leave this one out. A store without a ring is not told:
// it would take over the identity.
func (s *service) standAside() (wait time.Duration) {
	if now := s.Now(); !now.Before(s.due) {
		s.due = now.Add(time.Second)
		for _, store := range s.otherRing {
			s.Send(s.addresses[store], s.machine.Introduce(store))
		}
	}
	if s.leaving {
		s.leaving = false
		s.Node.Drained(serviceName)
	}
	s.publish()
	return s.due.Sub(s.Now())
}
