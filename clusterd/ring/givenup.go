package ring

import (
	"strconv"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/seedjoin"
)

// After Node.Yield a node may be in a cluster that has another ring. It then takes no part in either,
// and leaves its store as it is. Where the cluster has the same ring or none, it goes on. The node has
// joined as if it had no data, though, and tells of its ring only after a restart.

// noteOtherRing notes which stores of a view have another ring than the one that was given up here.
func (s *service) noteOtherRing(v clusterd.ViewActive) {
	if s.machine.ID() == 0 || !s.Node.DataGivenUp() {
		return
	}
	own := seedjoin.Stores(serviceName + "=" + strconv.FormatUint(s.machine.ID(), 16))
	s.otherRing = nil
	told := false // whether a member tells of any ring
	for m, store := range s.Members(v) {
		for _, p := range m.Info.Meta {
			if p.Key != core.StoresKey {
				continue
			}
			kept := seedjoin.Stores(p.Value)
			told = told || kept.With(own) == kept
			if own.Differ(kept) != "" {
				s.givenUp, s.otherRing = true, append(s.otherRing, store)
			}
		}
	}
	if !told && !s.givenUp {
		s.Log.Warn("the other members are not told which data is kept here", "error",
			"the ring goes on after Node.Yield, but a node with another ring could join and take its place: restart one node of the ring")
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
