package entities

import "github.com/pando-go/pando/clusterd/internal/health"

// lacksProtocol reports whether a call must be refused because a protocol version is not finalized.
// It records the refusal for the operator.
func (rt *Runtime) lacksProtocol(version uint32) bool {
	if rt.backend.Protocol() >= version {
		return false
	}
	rt.neededProtocol.Store(version)
	return true
}

func (rt *Runtime) protocolFindings() []health.Finding {
	return health.Unfinalized("durable entities", rt.neededProtocol.Load(), rt.backend.Protocol())
}
