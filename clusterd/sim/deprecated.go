package sim

import "github.com/pando-go/pando/clusterd/internal/core"

// Deprecated: Use [LeaseStress].
func Siege(seed uint64) Script { return LeaseStress(seed) }

// Deprecated: Use [ExternalLeaseStress].
func SiegeOfLease(seed uint64) Script { return ExternalLeaseStress(seed) }

// Deprecated: Use [Sim.WhyNotCalm].
func (s *Sim) Amiss() string { return s.WhyNotCalm() }

// Deprecated: Use [Sim.SetSeeds].
func (s *Sim) Spell(seeds ...string) { s.SetSeeds(seeds...) }

// Deprecated: Use [Sim.MeasurePackets].
func (s *Sim) Weigh(size func(*core.Packet) int) { s.MeasurePackets(size) }
