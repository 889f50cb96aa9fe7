package ring

import (
	"fmt"
	"slices"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/seedjoin/member"
)

// A member with one of these keys in its metadata has the setting Existing, of this package or of package durable.
const (
	existingKey        = serviceName + ".existing"
	durableExistingKey = "durable.existing"
)

// whyNotCreate says why the members of the view must not create a ring, or returns "". A ring in memory is
// created again after every full restart, so nothing holds it back.
func (s *service) whyNotCreate() string {
	if s.machine.ID() != 0 || !slices.ContainsFunc(s.view.Members, func(m replica.Member) bool { return !replica.InMemory(m.Store) }) {
		return ""
	}
	forbids := func(p member.Pair) bool { return p.Key == existingKey || p.Key == durableExistingKey }
	for m := range s.Members(s.active) {
		if slices.ContainsFunc(m.Info.Meta, forbids) {
			return fmt.Sprintf("no member is known to have data, and %s forbids a new ring with Existing (PANDO_EXISTING): "+
				"start a node that has the data, or restore a backup; unset it only for a first start", m.Address)
		}
	}
	if s.cfg.Expect == 1 {
		return ""
	}
	return s.Node.ServiceHandle().AwaitedSeeds(s.active.Members)
}
