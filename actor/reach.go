package actor

import "strings"

// Reach says under which condition other nodes may address a local id. The transport checks it for
// each incoming message; see [System.Reach].
type Reach uint8

const (
	// ReachNone: the id is reserved, or belongs to an anonymous actor of another incarnation. Other
	// nodes cannot reach it.
	ReachNone Reach = iota
	// ReachNamed: the program chose the name, so it can be guessed. It must be exposed to be
	// reached.
	ReachNamed
	// ReachKnown: knowing the id is enough. This covers askers, anonymous actors (whose ids have
	// random bits), their descendants, and ids that a service handles ([System.HandlePrefix]).
	ReachKnown
)

// Reach classifies an id that another node names. It does not check that the actor exists.
func (s *System) Reach(id string) Reach {
	bare, _, _ := CutUID(id)
	switch {
	case strings.HasPrefix(bare, askPrefix), s.prefixes.find(bare) != nil, s.isAnonymous(bare):
		return ReachKnown
	case strings.HasPrefix(bare, "$"), isInternal(bare):
		return ReachNone
	}
	return ReachNamed
}

// SetExposed exposes a name to other nodes in addition to the transport's list, or revokes that. It
// is for services whose actors come and go. Any goroutine may call it.
func (s *System) SetExposed(name string, exposed bool) {
	if exposed {
		s.exposed.Store(name, nil)
	} else {
		s.exposed.Delete(name)
	}
}

// Exposed reports what [System.SetExposed] has set for a name.
func (s *System) Exposed(name string) bool {
	_, ok := s.exposed.Load(name)
	return ok
}

// isAnonymous reports whether a part of the path has this incarnation's anonymous prefix. It does
// not check that the id exists, since an existing one cannot be guessed.
func (s *System) isAnonymous(id string) bool {
	return strings.HasPrefix(id, s.anonPrefix) || strings.Contains(id, "/"+s.anonPrefix)
}
