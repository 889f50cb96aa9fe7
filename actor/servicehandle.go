package actor

// ServiceHandle is the part of a system's API on which the transport and the cluster's services are built.
// Applications do not use it, and it may change in any release. A handle is a small value that stays valid for
// the life of its system.
type ServiceHandle struct{ sys *System }

// ServiceHandle returns the system's API for Pando's own packages.
func (s *System) ServiceHandle() ServiceHandle { return ServiceHandle{s} }
