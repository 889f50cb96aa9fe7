package entities

import (
	"fmt"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/health"
)

// protocolNeeds holds the protocol versions for lack of which work was last refused.
type protocolNeeds struct {
	durable, typed, jobs atomic.Uint32
	job                  atomic.Pointer[string] // the name of a job that waits; set before jobs
}

// lacksProtocol reports whether a call to a durable behavior must be refused because a protocol version
// is not finalized. It records the refusal for the operator.
func (rt *Runtime) lacksProtocol(version uint32) bool {
	if rt.backend.Protocol() >= version {
		return false
	}
	rt.neededProtocol.durable.Store(version)
	return true
}

// typedLacksProtocol is like lacksProtocol, for a turn of a typed entity or a job.
func (rt *Runtime) typedLacksProtocol(key shardstate.Key, version uint32) bool {
	switch needs := &rt.neededProtocol; {
	case rt.backend.Protocol() >= version:
		return false
	case rt.host.kind(key.Kind).IsJob(key.ID):
		needs.job.Store(new(key.ID))
		needs.jobs.Store(version)
	default:
		needs.typed.Store(version)
	}
	return true
}

func (rt *Runtime) protocolFindings() []health.Finding {
	needs, finalized := &rt.neededProtocol, rt.backend.Protocol()
	all := health.Unfinalized("durable entities", needs.durable.Load(), finalized)
	all = append(all, health.Unfinalized("typed entities", needs.typed.Load(), finalized)...)
	if version := needs.jobs.Load(); version > finalized {
		text := fmt.Sprintf("jobs, such as %s, wait until protocol version %d is finalized", *needs.job.Load(), version)
		all = append(all, health.Finding{Condition: health.NotFinalized, Text: text, Remedy: health.FinalizeRemedy})
	}
	return all
}
