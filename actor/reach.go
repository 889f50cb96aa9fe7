package actor

import "strings"

// Reach says what another node needs to know of a local id to address it. Whoever
// connects nodes asks this for each message that comes in; see [System.Reach].
type Reach uint8

const (
	// ReachNone: the id is reserved, or that of an anonymous actor of another
	// incarnation. Nobody is to be reached at it from outside.
	ReachNone Reach = iota
	// ReachNamed: somebody chose the name, so anybody can guess it. It must be
	// exposed to be reached.
	ReachNamed
	// ReachKnown: whoever knows the id was given it. That is an asker, an actor
	// whose anonymous id holds bits drawn at random, what it spawned below itself,
	// or an id that a service answers for ([System.HandlePrefix]).
	ReachKnown
)

// Reach classifies an id that another node names. It does not tell whether
// somebody is there.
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

// SetExposed lets other nodes reach a chosen name beside those that the transport exposes, or
// takes that back. It is for services whose actors come and go. Any goroutine may call it.
func (s *System) SetExposed(name string, exposed bool) {
	if exposed {
		s.exposed.Store(name, nil)
	} else {
		s.exposed.Delete(name)
	}
}

// Exposed tells what [System.SetExposed] has set for a name.
func (s *System) Exposed(name string) bool {
	_, ok := s.exposed.Load(name)
	return ok
}

// isAnonymous reports whether a part of the path has this incarnation's anonymous prefix. It does
// not check that the id exists, since an existing one cannot be guessed.
func (s *System) isAnonymous(id string) bool {
	return strings.HasPrefix(id, s.anonPrefix) || strings.Contains(id, "/"+s.anonPrefix)
}
